// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.source;

import io.roster.server.config.ConfigKey;
import io.roster.server.core.model.ClusterSettings;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.Namespace;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.ServiceSettings;
import io.roster.server.migration.source.ClientReader.Remote;
import io.roster.server.migration.source.ConfigReader.Version;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Every change that a migration can make in a source registry. Threads and errors are as in {@link SourceReader}. */
public interface SourceWriter {

    /** Creates a namespace, or changes it. */
    void put(Namespace namespace) throws IOException;

    /** Sets the protection threshold, metadata and selector of a service that exists. */
    void configure(ServiceName service, ServiceSettings settings) throws IOException;

    /** Changes one of the clusters that {@link SourceReader#details} has shown. */
    void configure(ServiceName service, String cluster, ClusterSettings settings) throws IOException;

    /** Registers an instance for its own address, so that it outlives this connection. */
    void register(ServiceName service, Instance instance) throws IOException;

    void deregister(ServiceName service, Instance instance) throws IOException;

    /** Sends a heartbeat; false if the instance must be registered again. */
    boolean renew(ServiceName service, InstanceKey key) throws IOException;

    /** Sets the weight and metadata of an instance as an operator would, and whether it is enabled. */
    void override(ServiceName service, Instance instance) throws IOException;

    /** Changes a part of the override of an ephemeral instance, which the source shows with these values now. */
    void edit(ServiceName service, Instance shown, OverrideEdit edit) throws IOException;

    /**
     * Publishes a version of a configuration or, with null, removes it.
     *
     * @param replaced what was read; rejected if another change has come since then
     */
    void write(ConfigKey key, String gray, @Nullable Version version, @Nullable Version replaced) throws IOException;

    /** The same writer without the write log, for a write that replaces what must not be saved. */
    default SourceWriter unlogged() {
        return this;
    }

    /** Asks a client to connect to the main port of another server. */
    void redirect(Remote client, String address) throws IOException;
}
