// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.command;

import io.roster.server.client.Client;
import io.roster.server.core.model.HeartbeatLimits;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.Lease;
import io.roster.server.core.model.ServiceName;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A change to the ephemeral instances of a service. The loop that owns the service applies it at once.
 *
 * @param <T> what the command returns
 */
public sealed interface EphemeralCommand<T extends @Nullable Object> extends RegistryCommand<T> {

    /**
     * Applies the command.
     *
     * @throws io.roster.server.outcome.RegistryException if the command is rejected; nothing was changed
     */
    @Nullable
    T applyTo(EditableService target);

    /**
     * Registers instances: all of them or, if one is rejected, none. An instance that the same client has registered
     * under the same key is replaced. The keys of one client must be distinct.
     */
    record RegisterInstances(ServiceName service, List<RegistrationRequest> requests)
            implements EphemeralCommand<@Nullable Void> {

        @Override
        public @Nullable Void applyTo(EditableService target) {
            target.register(requests);
            return null;
        }
    }

    /**
     * Replaces all registrations of a client in a service. An empty list removes them.
     *
     * @param lease the lease that heartbeats renew, or null if the client's stream keeps the instances alive
     * @param deregistered an instance that the client deregisters, which it may have registered on an earlier
     *     connection
     */
    record ReplaceInstances(
            ServiceName service,
            Client client,
            List<Instance> instances,
            @Nullable Lease lease,
            @Nullable InstanceKey deregistered)
            implements EphemeralCommand<@Nullable Void> {

        /** Replaces the client's registrations without deregistering an instance of an earlier connection. */
        public ReplaceInstances(ServiceName service, Client client, List<Instance> instances, @Nullable Lease lease) {
            this(service, client, instances, lease, null);
        }

        /** Replaces registrations that the client's stream keeps alive. */
        public ReplaceInstances(ServiceName service, Client client, List<Instance> instances) {
            this(service, client, instances, null);
        }

        @Override
        public @Nullable Void applyTo(EditableService target) {
            target.replace(client, instances, lease);
            if (deregistered != null) {
                target.deregisterAbandoned(client, deregistered);
            }
            return null;
        }
    }

    /**
     * Removes registrations: all of them or, if one does not exist (NOT_FOUND), none. Older registrations of their addresses
     * end too if their clients are missing. A lease need not exist if only missing clients keep its instance, and
     * {@linkplain ClaimKey#isOfEarlierConnections earlier connections} need not exist at all.
     */
    record DeregisterInstances(ServiceName service, List<ClaimKey> claims) implements EphemeralCommand<@Nullable Void> {

        @Override
        public @Nullable Void applyTo(EditableService target) {
            target.deregister(claims);
            return null;
        }
    }

    /**
     * Removes all registrations of a client in a service; NOT_FOUND if there are none.
     *
     * @param address set if the client is an address. It then needs no registration if only missing clients keep this instance
     */
    record DeregisterAll(
            ServiceName service, Client client, @Nullable InstanceKey address)
            implements EphemeralCommand<@Nullable Void> {

        /** For a client with a stream. */
        public DeregisterAll(ServiceName service, Client client) {
            this(service, client, null);
        }

        @Override
        public @Nullable Void applyTo(EditableService target) {
            target.deregisterAll(client, address);
            return null;
        }
    }

    /**
     * Renews the lease of one registration; NOT_FOUND if it does not exist. Returns how often its heartbeats must come.
     *
     * @param successor creates the local client that takes the registration over if the member that owned it is lost;
     *     may throw a RegistryException. If it is null, the client must register the instance again in that case.
     */
    record RecordHeartbeat(
            ServiceName service, ClaimKey claim, @Nullable Supplier<? extends Client> successor)
            implements EphemeralCommand<HeartbeatLimits> {

        @Override
        public HeartbeatLimits applyTo(EditableService target) {
            return target.recordHeartbeat(claim, successor);
        }
    }

    /** Applies an operator's decision to the suspended evictions of a service; NOT_FOUND if there are none. */
    record ResolveHeldRemovals(ServiceName service, HeldRemovalsDecision decision)
            implements EphemeralCommand<@Nullable Void> {

        @Override
        public @Nullable Void applyTo(EditableService target) {
            target.resolveHeldRemovals(decision);
            return null;
        }
    }
}
