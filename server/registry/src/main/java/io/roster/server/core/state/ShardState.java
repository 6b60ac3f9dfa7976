// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.core.model.AddressRules;
import io.roster.server.core.model.Limits;
import io.roster.server.core.model.ServiceName;
import io.roster.server.loop.EventLoop;
import io.roster.server.loop.RisingClock;

/** The mutable state of one shard: its services and the objects that track them. Confined to the shard's loop. */
final class ShardState {

    private final EventLoop loop;
    final ServiceDirectory services;
    private final EndedServices ended = new EndedServices();

    private final ChangeLogs logs;
    final Claims claims;
    final RemovedInstances removed;
    final RemoteClaims remoteClaims;
    final SelfPreservation selfPreservation;
    final Heartbeats heartbeats;
    final AddressCorrection addresses;
    private final RegistryCounters counters;

    ShardState(
            EventLoop loop,
            RisingClock clock,
            Limits limits,
            AddressRules rules,
            RegistryCounters counters,
            ServiceDirectory services,
            ChangeLogs logs,
            EurekaIds eurekaIds,
            RemovedInstances removed,
            long epoch) {

        this.loop = loop;

        this.counters = counters;
        this.services = services;
        this.logs = logs;
        this.removed = removed;

        this.claims = new Claims(loop, clock, limits, counters, eurekaIds, removed, epoch);
        this.remoteClaims = new RemoteClaims(loop, clock, limits, claims);
        this.selfPreservation = new SelfPreservation(limits.selfPreservation(), counters, claims);
        this.heartbeats = new Heartbeats(loop, claims, selfPreservation);
        this.addresses = new AddressCorrection(rules, claims, remoteClaims);
    }

    long nowMs() {
        return loop.nowMs();
    }

    /** Counts the memory of overrides and settings; that of registrations is counted by {@link Claims}. */
    void addBytes(long more) {
        counters.budgets.bytes().count("", more);
    }

    /** Forgets that a service has ended; returns whether it has ended by itself within the last minute. */
    boolean forgetEnded(ServiceName name) {
        return ended.remove(name, loop.nowMs());
    }

    /** Drops a service that is not used any more: no registration, setting, subscriber or unpublished change. */
    void dropIfUnused(ServiceState service) {
        if (service.exists() || service.list().isChanged()) {
            return;
        }
        if (service.listed) {
            ended.add(service.name(), loop.nowMs());
        }
        services.unlist(service);
        if (service.list().listeners().isEmpty() && services.drop(service)) {
            heartbeats.services().remove(service);
            selfPreservation.forget(service);
            logs.onDropped(service);
        }
    }
}
