// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.registry;

import io.roster.server.client.Client;
import io.roster.server.core.command.ClaimKey;
import io.roster.server.core.command.EphemeralCommand.DeregisterAll;
import io.roster.server.core.command.EphemeralCommand.DeregisterInstances;
import io.roster.server.core.command.EphemeralCommand.RegisterInstances;
import io.roster.server.core.command.RegistrationRequest;
import io.roster.server.core.command.RegistryCommand;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.ServiceName;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The registrations of one stream. They are kept alive by the stream itself ({@link OwnedByStream}) or by its
 * heartbeats ({@link LeasedRegistrations}). Confined to the stream's loop.
 */
sealed interface StreamRegistrations permits StreamRegistrations.OwnedByStream, LeasedRegistrations {

    /**
     * The command that registers instances.
     *
     * @param isRepeated see {@link RegistrationRequest}
     *
     * @throws io.roster.server.outcome.RegistryException if a limit does not allow it
     */
    RegisterInstances register(ServiceName service, List<Instance> instances, boolean isRepeated);

    /** The command has been applied. */
    void onRegistered(ServiceName service, List<Instance> instances);

    /**
     * The command that removes instances. An empty list of keys means all that this stream has registered in the
     * service.
     */
    RegistryCommand<@Nullable Void> deregister(ServiceName service, List<InstanceKey> keys);

    /** The command has been applied. */
    void onDeregistered(ServiceName service, List<InstanceKey> keys);

    /**
     * The client has sent a heartbeat for all its registrations.
     *
     * @param done gets the instances that are no longer registered
     */
    void heartbeat(Consumer<List<Missing>> done);

    /** The stream has ended. */
    default void end() {}

    /** An instance that got a heartbeat but is not registered. */
    record Missing(ServiceName service, InstanceKey key) {}

    /** Registrations that live as long as the stream. */
    record OwnedByStream(Client client) implements StreamRegistrations {

        @Override
        public RegisterInstances register(ServiceName service, List<Instance> instances, boolean isRepeated) {
            List<RegistrationRequest> requests = new ArrayList<>(instances.size());
            instances.forEach(instance -> requests.add(new RegistrationRequest(client, instance, null, isRepeated, 0)));
            return new RegisterInstances(service, requests);
        }

        @Override
        public void onRegistered(ServiceName service, List<Instance> instances) {}

        @Override
        public RegistryCommand<@Nullable Void> deregister(ServiceName service, List<InstanceKey> keys) {
            if (keys.isEmpty()) {
                return new DeregisterAll(service, client);
            }
            List<ClaimKey> claims = new ArrayList<>(keys.size());
            keys.forEach(key -> claims.add(new ClaimKey(client.id(), key)));
            return new DeregisterInstances(service, claims);
        }

        @Override
        public void onDeregistered(ServiceName service, List<InstanceKey> keys) {}

        @Override
        public void heartbeat(Consumer<List<Missing>> done) {
            done.accept(List.of());
        }
    }
}
