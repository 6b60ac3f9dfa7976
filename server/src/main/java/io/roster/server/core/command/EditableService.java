// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.command;

import io.roster.server.client.Client;
import io.roster.server.client.CloseReason;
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
public interface EditableService extends DurablePart {

    /** Registers instances: all of them or, if one is refused, none. */
    void register(List<RegistrationRequest> requests);

    /** Replaces all registrations of the client in this service; the lease is null if a stream keeps them alive. */
    void replace(Client client, List<Instance> instances, @Nullable Lease lease);

    /** Removes registrations: all of them or, if one does not exist (NOT_FOUND), none. */
    void deregister(List<ClaimKey> claims);

    /** Removes all registrations of the client in this service; NOT_FOUND if there are none. */
    void deregisterAll(Client client);

    /** Removes the registrations of the client that have a lower session number. */
    void deregisterBefore(Client client, int sessionNumber);

    /**
     * Renews the lease of one registration; NOT_FOUND if it does not exist.
     *
     * @param successor see {@link RecordHeartbeat}
     * @return how often its heartbeats must come
     */
    HeartbeatLimits recordHeartbeat(ClaimKey claim, @Nullable Supplier<? extends Client> successor);

    /** Removes the registrations of a closed client. If the client was lost, self-preservation may hold this back. */
    void release(Client client, List<InstanceKey> keys, CloseReason reason);

    /** Gives registrations of a client of another server to the same client of this server. Never refused. */
    void adopt(Client former, Client successor, List<InstanceKey> keys);

    /** Makes a change of durable data visible that is on disk already. Never refused. */
    void applyDurable(DurableChange change);

    /** Applies changes of another server's registrations. Never refused. */
    void applyRemote(RemoteChange change);

    /** Renews or removes a registration on behalf of its client; see {@link ApplyClientReport}. */
    void applyReport(ClaimKey claim, long stamp, boolean isRemoved);

    /** Lets time pass for the overrides: those whose instance was removed long enough ago end. */
    void expireOverrides(long elapsedMs);

    /** Decides on the removals that self-preservation holds back; NOT_FOUND if it holds none. */
    void resolveHeldRemovals(HeldRemovalsDecision decision);

    /** Records whether the health check of an instance fails; NOT_FOUND if it is not registered. */
    void setCheckResult(ClaimKey claim, boolean isFailing);

    /** Decides on an instance whose client is lost; see {@link ResolveSuspicion}. */
    void resolveSuspicion(ClaimKey claim, ResolveSuspicion.Finding finding);

    /** Lets a policy decide on each registration with a lease, by the time since its last heartbeat. */
    void checkHeartbeats(HealthCheckPolicy policy);

    /** Treats each instance that is held back for missing heartbeats as if it had just sent one. */
    void forgiveSilence();

    /** Lets time pass for self-preservation: removals that were held back long enough take place. */
    void expireHeldRemovals(long elapsedMs);
}
