// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.client.EvictionRule;
import io.roster.server.client.EvictionRule.Cause;
import io.roster.server.client.EvictionRule.Kind;
import io.roster.server.client.EvictionRule.Missing;
import io.roster.server.client.EvictionRule.Ports;
import io.roster.server.client.EvictionRule.Reason;
import io.roster.server.client.EvictionRule.Verdict;
import io.roster.server.client.Situation;
import io.roster.server.core.command.HealthCheckPolicy;
import io.roster.server.core.command.HealthDecision;
import io.roster.server.core.model.Lease;
import io.roster.server.core.report.RemovalReason;
import io.roster.server.loop.EventLoop;
import java.util.Objects;
import java.util.function.Supplier;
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

    private EvictionRule rule = EvictionRule.DEFAULT;
    private Supplier<Situation> situation = () -> Situation.STARTING;
    private LeaseProbes probes = (claim, done) -> false;

    Heartbeats(EventLoop loop, Claims claims, SelfPreservation selfPreservation) {
        this.loop = loop;
        this.claims = claims;
        this.selfPreservation = selfPreservation;
        this.receivingSinceMs = loop.nowMs();
    }

    /** Sets what decides about missing heartbeats. The results of the probes must arrive on the loop. */
    void begin(EvictionRule ofServer, Supplier<Situation> present, LeaseProbes leaseProbes) {
        rule = ofServer;
        situation = present;
        probes = leaseProbes;
    }

    boolean isInMinority() {
        return situation.get().isInMinority();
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
        if (claim.lease() != null && (claim.isTimedOut() || claim.isHeld() || claim.leaseVerdict != null)) {
            return Long.MIN_VALUE;
        }
        long timeoutMs = timeoutMs(claim);
        return timeoutMs == Long.MAX_VALUE ? Long.MAX_VALUE : heardMs(claim) + timeoutMs;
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
        if (claim.lease() == null) {
            return;
        }
        long heardMs = heardMs(claim);
        long silenceMs = loop.nowMs() - heardMs;
        HealthDecision due = isChecked ? policy.decide(claim.limits(), silenceMs) : HealthDecision.KEEP;
        if (due == HealthDecision.KEEP) {
            claim.leaseVerdict = null;
            if (claim.isHeld()) {
                claim.state().markTimedOut(claim, false);
            }
            return;
        }
        claim.isProbed = claim.isProbed
                || probes.probe(claim, ports -> {
                    claim.isProbed = false;
                    if (claim.state().find(claim.client(), claim.instance().key()) == claim) {
                        apply(claim, due, ports, heardMs, silenceMs);
                    }
                });
        apply(claim, due, claim.isProbed ? Ports.ACCEPT : Ports.UNKNOWN, heardMs, silenceMs);
    }

    private long heardMs(Registration claim) {
        return Math.max(claim.lastHeartbeatMs(), receivingSinceMs);
    }

    /** Carries out what the checkers have found due, unless the rule keeps the instance or a heartbeat has arrived. */
    private void apply(Registration claim, HealthDecision due, Ports ports, long heardMs, long silenceMs) {
        Missing missing = new Missing(
                Kind.LEASE,
                claim.isAwaitingReturn() ? Cause.RESTORED : Cause.NO_HEARTBEAT,
                silenceMs,
                claim.limits().shortestMs(),
                claim.limits().deleteMs(),
                claim.leaseVerdict,
                /* isAfterPause= */ false,
                claim.isReconnecting(),
                /* isReplaced= */ false);
        Verdict verdict = rule.decide(situation.get(), missing, /* isMassDisconnect= */ false, ports, 0);
        if (verdict.reason().removes() || verdict.reason() == Reason.MINORITY) {
            Objects.requireNonNull(claim.lease()).lapse();
        }
        if (heardMs(claim) != heardMs) {
            return;
        }
        claim.leaseVerdict = claim.isTimedOut() ? null : verdict;
        claim.hasOverdueLease |= verdict.reason() == Reason.MINORITY;
        if (verdict.reason() == Reason.CRASHED) {
            log.info(
                    "instance {} of {} has crashed: it sends no heartbeats, and its port is closed",
                    claim.instance().key(),
                    claim.service());
            claims.removeCrashed(claim);
        } else if (verdict.reason() == Reason.EXPIRED && (due == HealthDecision.REMOVE || !claim.isTimedOut())) {
            lose(claim, due, silenceMs);
        }
    }

    private void lose(Registration claim, HealthDecision decision, long silenceMs) {
        if (selfPreservation.holdsBack(claim, decision)) {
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
