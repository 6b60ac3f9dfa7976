// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.source;

import io.roster.server.config.ConfigKey;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.Namespace;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.ServiceSettings;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reads and follows a source registry. Thread: any but an event loop; each method may wait for the network. It throws an
 * IOException if the registry cannot be reached, and a RegistryException if it refuses. The values are not checked yet.
 */
public interface SourceReader extends AutoCloseable {

    /** Learns what may have changed. Any thread; must not block. */
    interface Listener {
        default void onService(ServiceName service) {}

        default void onConfig(ConfigKey key) {}

        /** A list has this {@code lastRefTime}, so the source's clients may ignore one with a lower time. */
        default void onListTime(long ms) {}
    }

    /**
     * The enabled instances of a service, copies included. An address may be in it twice.
     *
     * @param isProtected whether unhealthy instances are listed as healthy
     */
    record Listing(List<Instance> instances, boolean isProtected) {}

    /**
     * A service as operators see it.
     *
     * @param settings has each cluster that the registry shows, also with the default settings
     * @param instances with the disabled ones
     */
    record Details(ServiceSettings settings, List<Instance> instances) {}

    /** Its name and version. */
    String product();

    /** Does what following needs. Called five times in a second; after an IOException the connection is replaced. */
    void poll() throws IOException;

    List<Namespace> namespaces() throws IOException;

    Set<ServiceName> services(String namespace) throws IOException;

    /**
     * What clients get. The first call subscribes; later ones return the same object until the listener is called. An equal
     * new one means that the settings may have changed.
     */
    Listing follow(ServiceName service) throws IOException;

    void unfollow(ServiceName service) throws IOException;

    /** Null if the service does not exist. */
    @Nullable
    Details details(ServiceName service) throws IOException;

    /** Why it would refuse an instance that Roster accepts; null if it would not. */
    default @Nullable String objection(ServiceName service, Instance instance) {
        return null;
    }

    /** Whether a read has found persistent instances that it lists as ephemeral. All reads return their true kind. */
    default boolean mislabelsInstances(ServiceName service) {
        return false;
    }

    /** Whether an override outlasts a new registration of its instance. Nacos 1 changes the registration itself. */
    default boolean keepsOverrides() {
        return true;
    }

    /** Whether the label selector of a service narrows the lists of its consumers. Roster applies none. */
    default boolean appliesSelectors() {
        return false;
    }

    /** Whether it is known to have only one server, so that each request sees the one before it. */
    default boolean isStandalone() {
        return false;
    }

    /** Null if it has no configurations. */
    @Nullable
    ConfigReader configs();

    ClientReader clients();

    /** Null unless it is a Roster. */
    default @Nullable OtherSite site() {
        return null;
    }

    default ServerReader cluster() {
        return ServerReader.SINGLE;
    }

    @Override
    void close();
}
