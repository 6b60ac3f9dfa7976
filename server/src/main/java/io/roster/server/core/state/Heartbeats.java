// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.client.Reconnects;
import io.roster.server.core.command.HealthCheckPolicy;
import io.roster.server.core.command.HealthDecision;
import io.roster.server.core.model.Lease;
import io.roster.server.loop.EventLoop;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks the leases of one shard's registrations. Confined to the shard's loop. */
final class Heartbeats {

    private static final Logger log = LoggerFactory.getLogger(Heartbeats.class);

    private final EventLoop loop;
    private final Claims claims;
    private final SelfPreservation selfPreservation;

    /** The services that have a registration with a lease, and perhaps some that had one. */
    private final LeasedServices services = new LeasedServices();

    /** Heartbeats missing before this moment do not count: the server could not receive them. */
    private long receivingSinceMs;

    private Reconnects reconnects = new Reconnects();

    Heartbeats(EventLoop loop, Claims claims, SelfPreservation selfPreservation) {
        this.loop = loop;
        this.claims = claims;
        this.selfPreservation = selfPreservation;
        this.receivingSinceMs = loop.nowMs();
    }

    /** Sets when leases do not time out. */
    void awaitReconnects(Reconnects ofServer) {
        reconnects = ofServer;
    }

    boolean isInMinority() {
        return reconnects.isInMinority();
    }

    LeasedServices services() {
        return services;
    }

    /** Whether a health check would find every heartbeat of a service in time. Known without a look at its registrations. */
    boolean isInTime(LeasedServices.Cursor leased, long nowMs) {
        return leased.isInTime(nowMs, receivingSinceMs);
    }

    /** Looks at each registration: whether a heartbeat is missing, or something else must be decided. */
    boolean needsCheck(LeasedServices.Cursor leased) {
        ServiceState service = leased.service();
        long dueMs = service.instances().least(this::dueMs);
        if (!service.hasLeases() || dueMs <= loop.nowMs()) {
            services.forget(service);
            return true;
        }
        Lease shared = service.instances().commonLease();
        leased.learn(dueMs, shared, shared == null ? 0 : service.instances().least(Heartbeats::timeoutMs));
        return false;
    }

    /** The moment before which a health check has nothing to decide. Heartbeats can only move it further. */
    private long dueMs(Registration claim) {
        if (claim.lease() != null && (claim.isTimedOut() || claim.isHeld() || claim.suspicion() != Suspicion.NONE)) {
            return Long.MIN_VALUE;
        }
        long timeoutMs = timeoutMs(claim);
        return timeoutMs == Long.MAX_VALUE
                ? Long.MAX_VALUE
                : Math.max(claim.lastHeartbeatMs(), receivingSinceMs) + timeoutMs;
    }

    /** The time without a heartbeat after which a health check must decide on a registration. */
    private static long timeoutMs(Registration claim) {
        return claim.lease() == null ? Long.MAX_VALUE : claim.limits().shortestMs();
    }

    /** The server could not receive heartbeats until now. */
    void restart() {
        receivingSinceMs = loop.nowMs();
    }

    /** Lets a policy decide on each registration of a service that has a lease. */
    void check(ServiceState service, HealthCheckPolicy policy) {
        if (service.hasLeases()) {
            boolean isChecked = service.settings().healthChecked();
            service.forEachClaim(claim -> check(claim, isChecked, policy));
        } else {
            services.remove(service);
        }
    }

    private void check(Registration claim, boolean isChecked, HealthCheckPolicy policy) {
        Lease lease = claim.lease();
        if (lease == null || (claim.isReconnecting() && reconnects.areExpected())) {
            return;
        }
        long heartbeatMs = claim.lastHeartbeatMs();
        long silenceMs = loop.nowMs() - Math.max(heartbeatMs, receivingSinceMs);
        HealthDecision decision = isChecked ? policy.decide(claim.limits(), silenceMs) : HealthDecision.KEEP;
        if (decision == HealthDecision.KEEP && claim.isHeld()) {
            claim.state().markTimedOut(claim, false);
        }
        if (decision == HealthDecision.KEEP || (decision == HealthDecision.MARK_UNHEALTHY && claim.isTimedOut())) {
            return;
        }
        lease.lapse();
        if (claim.lastHeartbeatMs() != heartbeatMs) {
            return;
        }
        boolean mayBeatElsewhere = isInMinority() || reconnects.isMemberSilent();
        if (mayBeatElsewhere && claim.suspicion() == Suspicion.ALIVE) {
            // Each check looks for a crash again.
            claim.suspicion(Suspicion.NONE);
        }
        claim.hasOverdueLease |= isInMinority();
        if ((decision == HealthDecision.REMOVE && !mayBeatElsewhere) || !isAsked(claim)) {
            lose(claim, decision, silenceMs);
        }
    }

    /** Whether a connection shows if the program still runs, or has shown that it does. */
    private boolean isAsked(Registration claim) {
        if (claim.suspicion() == Suspicion.NONE && selfPreservation.asks(claim)) {
            claim.suspicion(Suspicion.ASKED);
        }
        return claim.suspicion() == Suspicion.ASKED || claim.suspicion() == Suspicion.ALIVE;
    }

    /** The server has connected to an instance whose heartbeats are missing. */
    void resolve(Registration claim, Finding finding) {
        if (claim.suspicion() != Suspicion.ASKED) {
            return;
        }
        switch (finding) {
            case ALIVE -> claim.suspicion(Suspicion.ALIVE);
            case UNKNOWN -> {
                claim.suspicion(Suspicion.NO_ANSWER);
                lose(claim, HealthDecision.MARK_UNHEALTHY, loop.nowMs() - claim.lastHeartbeatMs());
            }
            case ENDED -> {
                log.info(
                        "instance {} of {} is removed: it sends no heartbeats and does not accept connections",
                        claim.instance().key(),
                        claim.service());
                claims.deregister(claim, RemovalReason.CRASHED);
            }
        }
    }

    private void lose(Registration claim, HealthDecision decision, long silenceMs) {
        if (isInMinority() || selfPreservation.holdsBack(claim, decision)) {
            return;
        }
        log.info(
                "instance {} of {} is {}: no heartbeat for {} ms",
                claim.instance().key(),
                claim.service(),
                decision == HealthDecision.REMOVE ? "removed" : "unhealthy",
                silenceMs);
        if (decision == HealthDecision.REMOVE) {
            claims.removeLost(claim, RemovalReason.EXPIRED);
        } else {
            claim.state().markTimedOut(claim, true);
        }
    }
}
