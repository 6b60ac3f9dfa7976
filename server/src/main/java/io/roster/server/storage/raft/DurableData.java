// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import io.roster.server.config.ConfigState;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.InstanceOverride;
import io.roster.server.core.model.Namespace;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.ServiceSettings;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The durable data as a {@link LogListener} reads it. Each command of the log changes it in place. Thread: any. */
public interface DurableData {

    /**
     * A service in the metadata view, in which drains are overrides. Immutable.
     *
     * @param instances the persistent ones, as they were registered
     */
    record ShownService(
            ServiceSettings settings,
            Map<InstanceKey, Instance> instances,
            Map<InstanceKey, InstanceOverride> overrides) {}

    /** A digest of everything that readers see. The same commands lead to the same one on all servers. */
    long digest();

    ConfigState configs();

    List<Namespace> namespaces();

    @Nullable
    Namespace namespace(String id);

    Set<ServiceName> serviceNames();

    ShownService service(ServiceName name);
}
