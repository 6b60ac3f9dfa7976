// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.client.RemoteClient;
import io.roster.server.core.command.HealthDecision;
import io.roster.server.core.command.HeldRemovalsDecision;
import io.roster.server.core.model.SelfPreservationLimits;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.report.HeldRemovals;
import io.roster.server.core.report.RemovalReason;
import io.roster.server.outcome.RegistryException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds removals back when a service would lose too many instances at once, because a network fault is then more likely
 * than the failure of all of them. An instance whose removal is held back stays listed until its client returns,
 * another client registers it, the window has passed, or an operator decides. Confined to the shard's loop.
 */
final class SelfPreservation {

    private static final Logger log = LoggerFactory.getLogger(SelfPreservation.class);

    private final SelfPreservationLimits limits;
    private final RegistryCounters counters;
    private final Claims claims;

    /** The services that have lost an instance recently. */
    private final Set<ServiceState> services = new LinkedHashSet<>();

    SelfPreservation(SelfPreservationLimits limits, RegistryCounters counters, Claims claims) {
        this.limits = limits;
        this.counters = counters;
        this.claims = claims;
    }

    /** The services that have lost an instance recently. */
    Set<ServiceState> services() {
        return services;
    }

    /**
     * Whether a registration must stay as it is although its client is lost. Called before it is removed or marked
     * unhealthy.
     *
     * @param decision what is about to happen: MARK_UNHEALTHY or REMOVE
     */
    boolean holdsBack(Registration claim, HealthDecision decision) {
        ServiceState service = claim.state();
        if (!claim.isHeld() && (limits.isOff() || !service.isLastAlive(claim, decision))) {
            return false;
        }
        RecentRemovals removals = service.recentRemovals();
        if (removals == null) {
            if (service.instances().size() < limits.minInstances()) {
                return false;
            }
            removals = new RecentRemovals(counters, limits.windowMs(), service.countAlive());
            service.recentRemovals(removals);
            services.add(service);
        }
        if (mayRemove(removals, claim)) {
            return false;
        }
        if (!claim.isHeld()) {
            announce(service, removals);
            service.holdRemoval(claim, removals);
        }
        return true;
    }

    /** Whether one more instance may go. */
    private boolean mayRemove(RecentRemovals removals, Registration claim) {
        if (removals.isRemovalConfirmed()) {
            return true;
        }
        if (removals.isKeptByOperator() && claim.isHeld()) {
            return false;
        }
        return removals.before() < limits.minInstances()
                || removals.listed() - 1 >= (1 - limits.share()) * removals.expected();
    }

    private void announce(ServiceState service, RecentRemovals removals) {
        if (!removals.isAnnounced) {
            removals.isAnnounced = true;
            removals.removedLater = 0;
            counters.selfPreservationActivations.incrementAndGet();
            log.warn(
                    "self-preservation of {} begins: of {} instances, {} are still alive, so further"
                            + " evictions are suspended. Unless the lost instances return or an operator decides,"
                            + " they are evicted gradually within {} ms",
                    service.name(),
                    Math.round(removals.expected()),
                    removals.alive(),
                    limits.windowMs());
        }
    }

    /**
     * Treats registrations that are held back for missing heartbeats as alive: the server could not receive heartbeats.
     */
    static void forgiveSilence(ServiceState service) {
        for (Registration claim : held(service)) {
            if (claim.lease() != null) {
                service.markTimedOut(claim, false);
            }
        }
    }

    /** Time has passed: fewer instances are expected, so some removals that were held back may take place. */
    void pass(ServiceState service, long elapsedMs) {
        RecentRemovals removals = service.recentRemovals();
        if (removals == null) {
            return;
        }
        assert removals.alive() == service.countAlive() : service.name();
        removals.pass(elapsedMs);
        removeWhatMayGo(service, removals);
        if (removals.isAnnounced && !removals.isHolding()) {
            removals.isAnnounced = false;
            log.warn(
                    "self-preservation of {} ends: instances alive: {}, suspended evictions carried out: {}",
                    service.name(),
                    removals.alive(),
                    removals.removedLater);
        }
        if (removals.isOver()) {
            forget(service);
        }
    }

    private void removeWhatMayGo(ServiceState service, RecentRemovals removals) {
        for (Registration claim : removals.held()) {
            if (!mayRemove(removals, claim)) {
                return;
            }
            // A registration with a lease may still get a heartbeat: the next health check decides.
            if (claim.lease() == null) {
                removals.removedLater++;
                claims.removeLost(claim, RemovalReason.LOST);
            } else if (removals.isRemovalConfirmed()) {
                service.markTimedOut(claim, true);
            }
        }
    }

    /** Drops the recent losses of a service. */
    void forget(ServiceState service) {
        services.remove(service);
        service.recentRemovals(null);
    }

    /**
     * Applies an operator's decision.
     *
     * @throws RegistryException NOT_FOUND if no removal is held back
     */
    void resolve(@Nullable ServiceState service, ServiceName name, HeldRemovalsDecision decision) {
        RecentRemovals removals = service == null ? null : service.recentRemovals();
        if (service == null || removals == null || !removals.isHolding()) {
            throw RegistryException.notFound("service " + name + " has no suspended evictions");
        }
        log.info("an operator decided on the suspended evictions ({}) of {}: {}", removals.heldCount(), name, decision);
        removals.decide(decision);
        removeWhatMayGo(service, removals);
    }

    /** What is held back, by service. */
    List<HeldRemovals> views() {
        List<HeldRemovals> views = new ArrayList<>();
        for (ServiceState service : services) {
            RecentRemovals removals = service.recentRemovals();
            if (removals != null && removals.isHolding()) {
                views.add(new HeldRemovals(
                        service.name(),
                        (int) Math.ceil(removals.expected()),
                        removals.alive(),
                        removals.heldCount(),
                        (int) removals.held().stream()
                                .filter(claim -> claim.client() instanceof RemoteClient)
                                .count(),
                        removals.isKeptByOperator()));
            }
        }
        return views;
    }

    private static List<Registration> held(ServiceState service) {
        RecentRemovals removals = service.recentRemovals();
        return removals == null ? List.of() : removals.held();
    }
}
