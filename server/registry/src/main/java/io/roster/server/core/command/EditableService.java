// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.command;

import io.roster.server.client.Client;
import io.roster.server.core.model.HeartbeatLimits;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.Lease;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The operations on one service that commands may use. All calls by one command take effect together: readers never see
 * a state in between. Confined to the loop that owns the service.
 */
public interface EditableService {

    /** Registers instances: all of them or, if one is refused, none. */
    void register(List<RegistrationRequest> requests);

    /** Replaces all registrations of the client in this service; the lease is null if a stream keeps them alive. */
    void replace(Client client, List<Instance> instances, @Nullable Lease lease);

    /** Removes the registrations of an instance that are left from ended connections; see {@link Tombstone}. */
    void deregisterAbandoned(Client client, InstanceKey sent);

    /** See {@link EphemeralCommand.DeregisterInstances}. */
    void deregister(List<ClaimKey> claims);

    /** See {@link EphemeralCommand.DeregisterAll}. */
    void deregisterAll(Client client, @Nullable InstanceKey address);

    /**
     * Renews the lease of one registration; NOT_FOUND if it does not exist.
     *
     * @param successor see {@link EphemeralCommand.RecordHeartbeat}
     * @return how often its heartbeats must come
     */
    HeartbeatLimits recordHeartbeat(ClaimKey claim, @Nullable Supplier<? extends Client> successor);

    /** Decides on the removals that self-preservation holds back; NOT_FOUND if it holds none. */
    void resolveHeldRemovals(HeldRemovalsDecision decision);
}
