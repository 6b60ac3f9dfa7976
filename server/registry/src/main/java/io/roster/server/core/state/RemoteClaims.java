// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.client.Client;
import io.roster.server.client.ClientIdentity;
import io.roster.server.client.ConnectionBasedClient;
import io.roster.server.client.RemoteClient;
import io.roster.server.client.RemoteClients;
import io.roster.server.core.command.ClaimKey;
import io.roster.server.core.command.ClientAction;
import io.roster.server.core.command.RegistrationRequest;
import io.roster.server.core.command.RemoteChange;
import io.roster.server.core.command.RemoteClaim;
import io.roster.server.core.command.Tombstone;
import io.roster.server.core.command.TrafficRecord;
import io.roster.server.core.listener.ClaimListener;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.Lease;
import io.roster.server.core.model.Limits;
import io.roster.server.core.model.MigrationMarks;
import io.roster.server.core.model.StampClock;
import io.roster.server.core.model.TrafficRules;
import io.roster.server.loop.EventLoop;
import io.roster.server.loop.RisingClock;
import io.roster.server.outcome.RegistryException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The claims of one shard that belong to clients of other servers of the cluster. A client that sends heartbeats may
 * register the same instance with several servers: its newest claim replaces the others. Confined to the shard's
 * loop.
 */
final class RemoteClaims {

    private final EventLoop loop;
    private final RisingClock clock;
    private final Limits limits;
    private final Claims claims;
    private final Tombstones tombstones;

    /** Null if the server belongs to no cluster. */
    private @Nullable ClaimListener listener;

    /** Whether there has ever been a claim of another server. */
    private boolean isUsed;

    RemoteClaims(EventLoop loop, RisingClock clock, Limits limits, Claims claims) {
        this.loop = loop;
        this.clock = clock;
        this.limits = limits;
        this.claims = claims;
        this.tombstones = new Tombstones(loop);
    }

    void listen(ClaimListener next) {
        listener = next;
    }

    Tombstones tombstones() {
        return tombstones;
    }

    /** Applies changes of another server's registrations. */
    void apply(ServiceState service, RemoteChange change) {
        RemoteClients home = change.home();
        isUsed = true;
        if (change.isWhole()) {
            service.forEachClaim(claim -> {
                if (claim.isOf(home)
                        && !change.claims().containsKey(claim.instance().key())) {
                    remove(claim);
                }
            });
        }
        change.claims().forEach((key, wanted) -> {
            if (wanted.size() == 1
                    && !wanted.get(0).isOverdue()
                    && service.claims(key).isEmpty()
                    && !isDeregistered(service, wanted.get(0))) {
                // Most registrations of a server that has just connected.
                add(service, home, wanted.get(0), null);
                return;
            }
            Map<String, Registration> present = new HashMap<>(2);
            for (Registration claim : service.claims(key)) {
                if (claim.isOf(home)) {
                    present.put(claim.client().id(), claim);
                }
            }
            for (RemoteClaim claim : wanted) {
                register(service, home, claim, present.remove(claim.client().id()));
            }
            Set<String> elsewhere = change.moved().get(key);
            for (Registration ended : present.values()) {
                if (elsewhere != null && isAwaited(service, ended, elsewhere)) {
                    keep(service, ended, change.waiting());
                } else {
                    remove(ended);
                }
            }
        });
        change.tombstones().forEach(tombstone -> apply(service, tombstone));
    }

    /** Removes the claims that a deregistration has ended, whichever server has them. */
    private void apply(ServiceState service, Tombstone tombstone) {
        claims.stamps().see(tombstone.stamp());
        // Members repeat their tombstones. A client that was connected at first keeps its later grace periods.
        if (tombstones.add(service.name(), tombstone)) {
            removeMissing(service, tombstone);
        }
        InstanceKey key = tombstone.claim().key();
        for (Registration claim : service.claims(key)) {
            String named = tombstone.claim().clientId();
            boolean isNamed = named.equals(Tombstone.ABANDONED)
                    ? claim.isAbandoned()
                    : claim.client().id().equals(named);
            if (isNamed && !claim.isAfter(tombstone)) {
                removeFor(tombstone, claim);
                sendTombstones(service, key);
            }
        }
    }

    /** See {@link Tombstone#endsMissing}. */
    private void removeMissing(ServiceState service, Tombstone tombstone) {
        if (!tombstone.endsMissing()) {
            return;
        }
        for (Registration older : AddressClaims.olderThan(service, tombstone)) {
            if (older.isMissing()) {
                remove(older);
            } else if (older.isOwn()) {
                // Another member may not know yet that the client has returned, and has removed its replica.
                sendTombstones(service, older.instance().key());
            }
        }
    }

    /** The server that has a deregistered claim may have no other way to learn of it. */
    private void sendTombstones(ServiceState service, InstanceKey key) {
        if (listener != null) {
            listener.onChange(service.name(), key);
        }
    }

    private boolean isDeregistered(ServiceState service, RemoteClaim claim) {
        String named =
                claim.isAbandoned() ? Tombstone.ABANDONED : claim.client().id();
        Tombstone tombstone = tombstones.find(service.name(), claim.instance().key(), named);
        return (tombstone != null && !claim.isAfter(tombstone)) || isEndedAsMissing(service, claim);
    }

    /** Whether a server sends the claim of a missing client only because it has not learned of a deregistration yet. */
    private boolean isEndedAsMissing(ServiceState service, RemoteClaim claim) {
        return claim.isMissing()
                && tombstones.of(service.name(), claim.instance().key()).stream()
                        .anyMatch(each -> each.endsIfMissing(claim.client().id(), claim.stamp()));
    }

    /** Refuses registrations if their client has sent something about the same instances on a later stream to another server. */
    void refuseIfLate(ServiceState service, List<RegistrationRequest> requests) {
        if (!isUsed) {
            return;
        }
        for (RegistrationRequest request : requests) {
            if (request.client() instanceof ConnectionBasedClient client && client.sessionNumber() != 0) {
                InstanceKey key = request.instance().key();
                refuseIfLate(client, service.findRemote(client.id(), key));
                refuseIfLate(client, tombstones.find(service.name(), key, client.id()));
            }
        }
    }

    private static void refuseIfLate(ConnectionBasedClient client, @Nullable ClientAction known) {
        if (known != null && known.sessionNumber() > client.sessionNumber()) {
            client.onSeenElsewhere(known.sessionNumber());
            throw RegistryException.unavailable(
                    "client " + client.id() + " has moved to another server; connect again");
        }
    }

    /**
     * Whether the registration of a client that has moved to another server has not arrived from there. Some clients have another
     * id there: then it is awaited only if nobody else has registered the instance.
     *
     * @param elsewhere the clients that other servers have for the instance
     */
    private static boolean isAwaited(ServiceState service, Registration ended, Set<String> elsewhere) {
        boolean isLast = true;
        for (Registration other : service.claims(ended.instance().key())) {
            if (other != ended && !other.isOrphan()) {
                isLast = false;
                if (other.client().id().equals(ended.client().id())) {
                    return false;
                }
            }
        }
        return isLast || elsewhere.contains(ended.client().id());
    }

    /** Gives a claim to an owner that stays until the client's registration with its new server arrives. */
    private void keep(ServiceState service, Registration moved, RemoteClients owner) {
        Client former = moved.client();
        RemoteClaim claim = new RemoteClaim(
                ClientIdentity.of(former, moved.isLeased()),
                moved.instance(),
                moved.sessionNumber(),
                moved.stamp(),
                moved.isTimedOut(),
                moved.isFailing(),
                /* isOverdue= */ false,
                /* isAbandoned= */ false,
                moved.traffic());
        add(service, owner, claim, moved);
        if (former instanceof RemoteClient remote) {
            remote.home().removeIfIdle(remote, loop.nowMs());
        }
    }

    private void register(ServiceState service, RemoteClients home, RemoteClaim remote, @Nullable Registration former) {
        Instance instance = remote.instance();
        if (former != null
                && former.stamp() == remote.stamp()
                && former.sessionNumber() == remote.sessionNumber()
                && former.instance().equals(instance)) {
            if (former.isTimedOut() != remote.isTimedOut()) {
                service.markTimedOut(former, remote.isTimedOut());
            }
            if (former.isFailing() != remote.isFailing()) {
                service.markFailing(former, remote.isFailing());
            }
            if (remote.traffic() != null) {
                service.setTraffic(former, remote.traffic());
            }
            home.update((RemoteClient) former.client(), remote.client(), loop.nowMs());
            service.onClientUpdated(former);
            removeReplaced(former);
            return;
        }
        if (remote.isOverdue() && former == null) {
            // This server has seen its client end or move, which the sender is about to learn.
            endOutrankedStream(service, remote);
            return;
        }
        boolean isDeregistered = isDeregistered(service, remote);
        if (isDeregistered) {
            sendTombstones(service, instance.key());
        }
        if (isDeregistered || (!remote.client().isLeased() && hasNewer(service, remote, former))) {
            claims.stamps().see(remote.stamp());
            // The other server will learn from the newer one that its client has moved.
            if (former != null) {
                remove(former);
            }
            return;
        }
        removeReplaced(add(service, home, remote, former));
    }

    /**
     * A client that does not number its streams may have got a lower number here than it had beyond a partition. It
     * must reconnect for a higher one, or the end of the overdue claim would remove its registration everywhere.
     */
    private static void endOutrankedStream(ServiceState service, RemoteClaim overdue) {
        Registration own =
                service.find(overdue.client().id(), overdue.instance().key());
        if (own != null && overdue.isAfter(own) && own.client() instanceof ConnectionBasedClient client) {
            client.onSeenElsewhere(overdue.sessionNumber());
        }
    }

    /** Adds a claim, or puts it in the place of another one. */
    private Registration add(
            ServiceState service, RemoteClients home, RemoteClaim remote, @Nullable Registration former) {
        claims.stamps().see(remote.stamp());
        Instance instance = remote.instance();
        Registration claim;
        do {
            // The client may end between both calls if its last registration has just ended.
            Client client = home.client(remote.client(), loop.nowMs());
            claim = new Registration(
                    service,
                    client,
                    instance,
                    null,
                    limits.heartbeatsOf(instance),
                    remote.sessionNumber(),
                    remote.stamp());
        } while (!claim.client().add(claim, claim.bytes()));
        home.update((RemoteClient) claim.client(), remote.client(), loop.nowMs());
        claim.timedOut(remote.isTimedOut());
        claim.failing(remote.isFailing());
        if (remote.traffic() != null) {
            claim.traffic(remote.traffic());
        } else if (TrafficRules.slowStartMs(service.settings(), instance) > 0
                && service.claims(instance.key()).isEmpty()) {
            // Its server does not know the rule yet, so it counts from the registration.
            claim.traffic(new TrafficRecord(StampClock.wallClockMs(remote.stamp(), clock.leadMs()), List.of()));
        }
        claims.replace(former, claim, claim.bytes());
        return claim;
    }

    /**
     * Gives a claim of another server's client to the same client of this server.
     *
     * @param lease see {@link Claims#adopt}
     * @return false if the client has ended
     */
    boolean adopt(Registration former, Client successor, @Nullable Lease lease) {
        Registration own = former.state().find(successor, former.instance().key());
        if (former.sessionNumber() > successor.sessionNumber()) {
            // The client has moved on since it connected to this server.
            return true;
        }
        if (own != null && own.isAfter(former)) {
            remove(former);
            return true;
        }
        Registration claim = claims.adopt(former, successor, lease);
        if (claim == null) {
            return false;
        }
        if (former.client() instanceof RemoteClient remote) {
            remote.home().removeIfIdle(remote, loop.nowMs());
        }
        removeReplaced(claim);
        return true;
    }

    /** Whether the client has registered the instance later, here or elsewhere. What the sender had before may be of an earlier run. */
    private static boolean hasNewer(ServiceState service, RemoteClaim remote, @Nullable Registration former) {
        return service.claims(remote.instance().key()).stream()
                .filter(claim -> claim != former && claim.isAfter(remote) && !claim.isOrphan())
                .anyMatch(claim -> claim.client().id().equals(remote.client().id()));
    }

    /** A client of this server has registered an instance: see {@link #removeReplaced(Registration)}. */
    void removeReplaced(ServiceState service, RegistrationRequest request) {
        Registration claim =
                isUsed ? service.find(request.client().id(), request.instance().key()) : null;
        if (claim != null) {
            removeReplaced(claim);
        }
    }

    /**
     * Removes the claims of the instance that a new one replaces: earlier ones of the same client with other servers, and older ones of
     * lost servers, whose clients have registered again. A claim of a lost server replaces nothing: it may have ended long ago.
     */
    private void removeReplaced(Registration claim) {
        if ((claim.older == null && claim.state().isNewest(claim)) || claim.isOrphan()) {
            return;
        }
        for (Registration other : claim.state().claims(claim.instance().key())) {
            if (other.client().id().equals(claim.client().id())) {
                // Only the server that has a lease knows whether heartbeats still renew it, so it removes its claim
                // itself.
                boolean staysThere = other.isLeased() && other.isElsewhere();
                // A server that has restarted has the same claims again.
                if (other != claim
                        && !staysThere
                        && (other.isOrphan() ? !other.isAfter(claim) : claim.isAfter(other))) {
                    removeFor(claim, other);
                }
            } else if (other.isOrphan() && claim.isNewerThan(other)) {
                remove(other);
            }
        }
    }

    /** Removes a claim because of what its client has done later. */
    private void removeFor(ClientAction later, Registration claim) {
        remove(claim);
        boolean isHere = later instanceof Registration next && !next.isRemote();
        if (!isHere && claim.isOwn()) {
            tombstones.addMove(claim.service(), claim.instance().key());
        }
        if (!isHere && claim.client() instanceof ConnectionBasedClient moved) {
            moved.onSeenElsewhere(later.sessionNumber());
        }
    }

    /**
     * A client has deregistered an instance. Removes the claims on it that are left from lost servers; otherwise the
     * instance would stay listed.
     */
    private void removeOrphans(ServiceState service, InstanceKey key) {
        if (isUsed) {
            service.claims(key).stream().filter(Registration::isOrphan).forEach(this::remove);
        }
    }

    private void remove(Registration claim) {
        claims.deregister(claim);
        if (claim.client() instanceof RemoteClient remote) {
            remote.home().removeIfIdle(remote, loop.nowMs());
        }
    }

    /** A client has asked this server to remove a claim, which it may have registered with another one. */
    void deregister(Registration claim) {
        // A migration removes a copy when the application has registered here itself.
        end(claim, /* endsMissing= */ !MigrationMarks.isCopy(claim.instance()));
    }

    /** An address rule has listed the instance of a claim at another address. */
    void removeRelisted(Registration claim) {
        end(claim, /* endsMissing= */ false);
    }

    private void end(Registration claim, boolean endsMissing) {
        remove(claim);
        removeOrphans(claim.state(), claim.instance().key());
        int number = claim.client().sessionNumber();
        // The client may move to a server that still has the claim. Other clients cannot be taken over.
        if (endsMissing || claim.isLeased() || number > 0) {
            addTombstone(
                    claim.state(),
                    new Tombstone(keyOf(claim), number, StampClock.afterAllMoves(claim.stamp()), endsMissing));
        }
    }

    /**
     * Deregisters an instance for a client that has no claim on it. See {@link Tombstone#ABANDONED}. If only missing
     * clients keep the instance, their claims end too.
     */
    void deregisterAbandoned(ServiceState service, InstanceKey key) {
        deregisterAbandoned(service, key, claims.stamps().next(), AddressClaims.areAllMissing(service, key));
    }

    private void deregisterAbandoned(ServiceState service, InstanceKey key, long lastStamp, boolean endsMissing) {
        Tombstone tombstone = new Tombstone(new ClaimKey(Tombstone.ABANDONED, key), 0, lastStamp, endsMissing);
        service.claims(key).stream()
                .filter(claim -> claim.isAbandoned() && claim.stamp() <= lastStamp)
                .forEach(this::remove);
        removeMissing(service, tombstone);
        if (listener != null) {
            tombstones.add(service.name(), tombstone);
            sendTombstones(service, key);
        }
    }

    /** A claim was removed because its client has ended here. If another server has taken it over, it stays there. */
    void onReleased(Registration claim) {
        removeOrphans(claim.state(), claim.instance().key());
        removeAbandonedBefore(claim, older -> true);
        if (claim.client().sessionNumber() > 1) {
            addTombstone(
                    claim.state(),
                    new Tombstone(keyOf(claim), claim.sessionNumber(), claim.stamp(), /* endsMissing= */ false));
        }
    }

    /** A claim was removed because its client is missing. It may be reconnecting, so older claims with its values stay. */
    void onLost(Registration claim) {
        removeAbandonedBefore(claim, older -> !older.instance().equals(claim.instance()));
    }

    /**
     * A Nacos client leaves the claims of its earlier connections behind. When its last claim ends, consumers would get
     * those again, for example enabled although it has disabled the instance since.
     */
    private void removeAbandonedBefore(Registration ended, Predicate<Registration> isOutdated) {
        InstanceKey key = ended.instance().key();
        if (ended.state().claims(key).stream()
                .filter(other -> other.mayBeAbandoned() && ended.isNewerThan(other))
                .anyMatch(isOutdated)) {
            deregisterAbandoned(ended.state(), key, ended.stamp() - 1, /* endsMissing= */ false);
        }
    }

    private void addTombstone(ServiceState service, Tombstone tombstone) {
        if (listener == null) {
            removeMissing(service, tombstone);
        } else {
            apply(service, tombstone);
            sendTombstones(service, tombstone.claim().key());
        }
    }

    private static ClaimKey keyOf(Registration claim) {
        return new ClaimKey(claim.client().id(), claim.instance().key());
    }

    /** Applies a heartbeat that another server has received from a client of this server, or of a lost one. */
    void applyReport(ServiceState service, ClaimKey key) {
        for (Registration claim : service.claims(key.key())) {
            if (claim.client().id().equals(key.clientId()) && (!claim.isRemote() || claim.isOrphan())) {
                claims.recordHeartbeat(claim);
            }
        }
    }

    /** The claims that a client with heartbeats has with other servers. */
    List<Registration> of(ServiceState service, String clientId) {
        if (!isUsed) {
            return List.of();
        }
        List<Registration> found = new ArrayList<>();
        service.forEachClaim(claim -> {
            if (claim.isRemote() && claim.isLeased() && claim.client().id().equals(clientId)) {
                found.add(claim);
            }
        });
        return found;
    }
}
