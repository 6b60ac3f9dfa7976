// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.client.Client;
import io.roster.server.client.ClientRegistration;
import io.roster.server.client.PrincipalUsage;
import io.roster.server.client.RemoteClient;
import io.roster.server.core.command.RegistrationRequest;
import io.roster.server.core.command.TrafficRecord;
import io.roster.server.core.model.HeartbeatLimits;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.Lease;
import io.roster.server.core.model.Limits;
import io.roster.server.core.model.MemoryLimits;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.StampClock;
import io.roster.server.core.report.RemovalReason;
import io.roster.server.loop.EventLoop;
import io.roster.server.loop.RisingClock;
import io.roster.server.outcome.RegistryException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds and removes the registrations of one shard. Each change is made in three places: the service's state, the list
 * of the client, and the counters. Confined to the shard's loop.
 */
final class Claims {

    private static final Logger log = LoggerFactory.getLogger(Claims.class);

    private final EventLoop loop;
    private final Limits limits;
    private final RegistryCounters counters;
    private final StampClock stamps;
    private final EurekaIds eurekaIds;
    private final RemovedInstances removed;

    private Consumer<Registration> savedEnded = claim -> {};

    Claims(
            EventLoop loop,
            RisingClock clock,
            Limits limits,
            RegistryCounters counters,
            EurekaIds eurekaIds,
            RemovedInstances removed,
            long epoch) {
        this.eurekaIds = eurekaIds;
        this.removed = removed;
        this.loop = loop;
        this.limits = limits;
        this.counters = counters;
        this.stamps = new StampClock(clock::nowMs, epoch);
    }

    void onSavedEnded(Consumer<Registration> listener) {
        savedEnded = listener;
    }

    /** Refuses requests that cannot all be accepted, before one of them takes effect. */
    void check(ServiceName name, @Nullable ServiceState service, List<RegistrationRequest> requests) {
        long mostBytes = MemoryLimits.of(name);
        for (RegistrationRequest request : requests) {
            mostBytes += MemoryLimits.of(request.instance());
        }
        boolean isNearLimit = false;
        for (RegistrationRequest request : requests) {
            Client client = request.client();
            isNearLimit |= client.registrationCount() + requests.size() > limits.instancesPerClient()
                    || client.registrationBytes() + mostBytes > limits.memory().clientBytes()
                    || isNearQuota(client.usage(), requests.size(), mostBytes);
        }
        if (isNearLimit) {
            checkExactly(name, service, requests);
        }
    }

    private boolean isNearQuota(@Nullable PrincipalUsage usage, int more, long bytes) {
        String owner = usage == null ? "" : usage.principal();
        return !counters.budgets.instances().fits(owner, more)
                || !counters.budgets.bytes().fits(owner, bytes)
                || (usage != null
                        && (usage.registrations() > usage.quota().registrations() - more
                                || usage.registrationBytes() > usage.quota().registrationBytes() - bytes));
    }

    /** Counts which of the requests are new registrations; only done when a limit is near. */
    private void checkExactly(ServiceName name, @Nullable ServiceState service, List<RegistrationRequest> requests) {
        Map<Client, Integer> newPerClient = new HashMap<>();
        Map<Client, Long> bytesPerClient = new HashMap<>();
        int newInAll = 0;
        long bytesInAll = service == null ? MemoryLimits.of(name) : 0;
        for (RegistrationRequest request : requests) {
            Client client = request.client();
            Registration former = service == null
                    ? null
                    : service.find(client.id(), request.instance().key());
            boolean isNew = former == null;
            newInAll += isNew ? 1 : 0;
            long more = MemoryLimits.of(request.instance()) - (former == null ? 0 : former.bytes());
            bytesInAll += more;
            checkBytes(
                    "registry-bytes-per-client",
                    limits.memory().clientBytes(),
                    client.registrationBytes(),
                    bytesPerClient.merge(client, more, Long::sum));
            checkQuota(client.usage(), newInAll, bytesInAll);
            // A client may register again what it has, even if a limit was lowered.
            counters.budgets.check(client.principal(), 0, newInAll, bytesInAll);
            int added = newPerClient.merge(client, isNew ? 1 : 0, Integer::sum);
            if (isNew && client.registrationCount() + added > limits.instancesPerClient()) {
                throw RegistryException.exhausted(
                        "instances-per-client", limits.instancesPerClient(), "deregister some, or raise the limit");
            }
        }
    }

    /** All requests of one command belong to one principal. */
    private static void checkQuota(@Nullable PrincipalUsage usage, int more, long bytes) {
        if (usage == null) {
            return;
        }
        if (more > 0 && usage.registrations() > usage.quota().registrations() - more) {
            throw RegistryException.exhausted(
                    "instances of " + usage.principal(), usage.quota().registrations(), "raise principal-share");
        }
        if (bytes > 0 && usage.registrationBytes() > usage.quota().registrationBytes() - bytes) {
            throw RegistryException.exhausted(
                    "registry bytes of " + usage.principal(),
                    usage.quota().registrationBytes(),
                    "raise principal-share");
        }
    }

    private static void checkBytes(String limit, long most, long held, long more) {
        if (more > 0 && held + more > most) {
            throw RegistryException.exhausted(limit, most, "shorten the metadata, deregister some, or raise the limit");
        }
    }

    /**
     * Registers an instance. A request that equals the present registration only renews its lease, unless another client has
     * registered the instance since: then the request replaces that one, if it does not only repeat the registration.
     *
     * @return false if the client has ended; nothing was registered
     */
    boolean register(ServiceState service, RegistrationRequest request) {
        Client client = request.client();
        Instance instance = request.instance();
        Lease lease = request.lease();
        Registration former = service.find(client.id(), instance.key());
        if (former != null
                && former.lease() == lease
                && former.sessionNumber() == client.sessionNumber()
                && former.instance().equals(instance)
                && (request.isRepeated() || service.isNewest(former))) {
            recordHeartbeat(former);
            return true;
        }
        HeartbeatLimits heartbeats = lease == null ? limits.heartbeats() : limits.heartbeatsOf(instance);
        Registration claim = new Registration(
                service,
                client,
                instance,
                lease,
                heartbeats,
                client.sessionNumber(),
                stampFor(request, service, former));
        Registration checked = service.instances().newest(instance.key());
        // Only a passing check heals an instance. A client that reconnects may have another id.
        claim.failing(checked == null ? service.awaitFirstCheck(claim) : checked.isFailing());
        long bytes = claim.bytes();
        if (!client.add(claim, bytes)) {
            return false;
        }
        claim.isSaved = request.stamp() != 0;
        if (former != null && former.isSaved && former.instance().equals(instance)) {
            former.isSaved = false;
            claim.isSaved = true;
        }
        replace(former, claim, bytes);
        if ((former != null && former.isReconnecting()) || (claim.older != null && claim.older.isRemote())) {
            claim.onReconnect(loop.nowMs());
        }
        if (former == null) {
            counters.added.increment();
        }
        return true;
    }

    private long stampFor(RegistrationRequest request, ServiceState service, @Nullable Registration former) {
        Instance instance = request.instance();
        if (request.stamp() != 0) {
            stamps.see(request.stamp());
            return request.stamp();
        }
        if (request.isRepeated() && former != null && former.instance().equals(instance)) {
            return former.stamp();
        }
        Registration elsewhere =
                request.isRepeated() ? service.findRemote(request.client().id(), instance.key()) : null;
        return elsewhere != null && elsewhere.instance().equals(instance)
                ? stamps.moved(elsewhere.stamp())
                : stamps.next();
    }

    /**
     * Adds a registration in place of another one of the same client, if there is one.
     *
     * @param bytes the memory of the new one
     */
    void replace(@Nullable Registration former, Registration claim, long bytes) {
        eurekaIds.add(claim);
        EurekaIds.warnIfDisplaced(former, claim);
        if (former != null) {
            claim.succeed(former);
            remove(former);
        }
        claim.state().add(claim);
        setArrival(claim, former);
        eurekaIds.onChanged(claim);
        counters.budgets.instances().count("", 1);
        counters.budgets.bytes().count("", bytes);
        Registration older = claim.older;
        if (older != null) {
            older.onNewer(claim);
            EurekaIds.warnIfDisplaced(older, claim);
            if (older.isHeld()) {
                // Another client serves the address now: the registration that was held back is no longer needed.
                removeLost(older, RemovalReason.REPLACED);
            }
        }
    }

    /** An instance arrives once, however often it is registered again. What a server restores is no arrival. */
    private void setArrival(Registration claim, @Nullable Registration former) {
        Registration earlier = former != null ? former : claim.older;
        if (earlier != null) {
            claim.arrivedMs = earlier.arrivedMs;
        } else if (claim.arrivedMs == Registration.NOT_ARRIVED) {
            claim.arrivedMs = stamps.hasBegun() ? loop.nowMs() : Long.MIN_VALUE;
        }
        claim.state().lastArrivalMs = Math.max(claim.state().lastArrivalMs, claim.arrivedMs);
    }

    /**
     * Gives a registration that a client has with another server to the same client of this server.
     *
     * @param lease the lease that heartbeats renew, or null if a stream keeps the registration
     * @return null if the client has ended; nothing has changed then
     */
    @Nullable
    Registration adopt(Registration former, Client client, @Nullable Lease lease) {
        Registration claim = new Registration(
                former.state(),
                client,
                former.instance(),
                lease,
                former.limits(),
                former.sessionNumber(),
                stamps.moved(former.stamp()));
        claim.failing(former.isFailing());
        client.inheritPorts(former.client().reachability().accepted());
        long bytes = claim.bytes();
        if (!client.add(claim, bytes)) {
            return null;
        }
        if (lease == null) {
            // With a lease, the heartbeat that has arrived completes the move.
            claim.onReconnect(loop.nowMs());
        }
        replace(former, claim, bytes);
        return claim;
    }

    /**
     * Lists a registration at another address. Its client, its lease, its health and its time in traffic stay. The caller
     * removes the former claim.
     *
     * @return false if the client has ended
     */
    boolean relist(Registration former, Instance listed) {
        ServiceState service = former.state();
        // A new stamp, so that no tombstone of an earlier change of the rule applies.
        Registration claim = new Registration(
                service,
                former.client(),
                listed,
                former.lease(),
                former.limits(),
                former.sessionNumber(),
                stamps.next());
        claim.copyHealth(former);
        claim.arrivedMs = former.arrivedMs;
        claim.traffic(new TrafficRecord(
                former.inTrafficSinceMs,
                Aliases.keys(former)
                        .filter(service.controls()::has)
                        .map(InstanceKey::ip)
                        .toList()));
        if (!claim.client().add(claim, claim.bytes())) {
            return false;
        }
        replace(service.find(claim.client(), listed.key()), claim, claim.bytes());
        return true;
    }

    StampClock stamps() {
        return stamps;
    }

    /** Renews the lease of a registration; one without a lease is left as it is. */
    void recordHeartbeat(Registration claim) {
        if (claim.client() instanceof RemoteClient remote) {
            remote.home().reportHeartbeat(claim);
            return;
        }
        Lease lease = claim.lease();
        if (lease == null) {
            return;
        }
        long nowMs = loop.nowMs();
        claim.renew(nowMs);
        claim.client().touch(nowMs);
        claim.leaseVerdict = null;
        if (claim.isHeld() || claim.hasOverdueLease) {
            // This also sends it again to the members that have ignored it.
            claim.hasOverdueLease = false;
            claim.state().markTimedOut(claim, false);
        } else if (claim.isTimedOut()) {
            claim.state().markTimedOut(claim, false);
            log.info(
                    "instance {} of {} sends heartbeats again", claim.instance().key(), claim.service());
        }
    }

    /** Removes a registration whose process has crashed, unless an operator has decided to keep it. */
    void removeCrashed(Registration claim) {
        RecentRemovals removals = claim.state().recentRemovals();
        if (!claim.isHeld() || removals == null || !removals.isKeptByOperator()) {
            deregister(claim, RemovalReason.CRASHED);
        }
    }

    /**
     * Removes a registration because its client or an operator wants it; self-preservation does not count it as lost.
     */
    void deregister(Registration claim) {
        deregister(claim, RemovalReason.DEREGISTERED);
    }

    /** The same for another reason. */
    void deregister(Registration claim, RemovalReason reason) {
        RecentRemovals removals = claim.state().recentRemovals();
        int before = removals == null ? 0 : removals.listed();
        removeLost(claim, reason);
        if (removals != null) {
            removals.expectFewer(before - removals.listed());
        }
    }

    /** Removes a registration. If its client still exists, the answer to its next heartbeat reports the removal. */
    void removeLost(Registration claim, RemovalReason reason) {
        Lease lease = claim.lease();
        if (!remove(claim)) {
            return;
        }
        if (lease != null) {
            lease.lapse();
        }
        claim.state().removedBecause(reason, claim);
        removed.add(claim.state().list().snapshot(), claim.instance().key());
        if (!claim.isRemote()) {
            counters.countRemoved(reason);
        }
    }

    private boolean remove(Registration claim) {
        boolean wasThere = claim.state().remove(claim);
        if (wasThere) {
            eurekaIds.onChanged(claim);
            eurekaIds.remove(claim);
            if (claim.isSaved) {
                savedEnded.accept(claim);
            }
            long bytes = claim.bytes();
            claim.client().remove(claim, bytes);
            counters.budgets.instances().count("", -1);
            counters.budgets.bytes().count("", -bytes);
        }
        return wasThere;
    }

    /**
     * A new list of the registrations of one of this server's clients in a service. Looks through those of the client
     * or of the service.
     */
    static List<Registration> of(Client client, ServiceState service) {
        if (client.registrationCount() > service.claimCount()) {
            return service.instances().of(client);
        }
        List<Registration> claims = new ArrayList<>();
        for (ClientRegistration registration : client.registrations()) {
            if (registration instanceof Registration claim && claim.state() == service) {
                claims.add(claim);
            }
        }
        return claims;
    }
}
