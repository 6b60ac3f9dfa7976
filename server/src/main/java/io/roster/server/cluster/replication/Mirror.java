// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import io.roster.proto.cluster.v1.ClaimChanges;
import io.roster.proto.cluster.v1.FormerClaims;
import io.roster.proto.cluster.v1.Mark;
import io.roster.proto.cluster.v1.ServiceClaims;
import io.roster.server.client.ClientRegistration;
import io.roster.server.client.RemoteClient;
import io.roster.server.client.RemoteClients;
import io.roster.server.client.SliceDigests;
import io.roster.server.core.command.RemoteChange;
import io.roster.server.core.command.RemoteClaim;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.Registration;
import io.roster.server.core.state.Registry;
import io.roster.server.loop.EventLoop;
import io.roster.server.outcome.Futures;
import io.roster.server.storage.format.StoredMapper;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** What this server knows of the registrations of one run of another member. Confined to the loop of its link. */
final class Mirror {

    private final Registry registry;
    private final RemoteClients clients;
    private final Supplier<RemoteClients> moved;
    private final long epoch;

    /** The services whose whole lists were received since the last copy began. */
    private final Set<ServiceName> copied = new HashSet<>();

    /**
     * The instances that were received by themselves since then. The member has no registrations any more of which neither the
     * service nor the instance was received.
     */
    private final Map<ServiceName, Set<InstanceKey>> changed = new HashMap<>();

    /** The beginnings of long lists, by part. */
    private final Map<Integer, Map<InstanceKey, List<RemoteClaim>>> incomplete = new HashMap<>();

    private int parts;
    private int missingParts;
    private boolean isComplete;

    /** The number of the present copy: each new connection begins one. */
    private int copy;

    /**
     * @param moved owns the registrations of clients that have left the member for another one, until those registrations
     *     arrive
     */
    Mirror(Registry registry, RemoteClients clients, Supplier<RemoteClients> moved, long epoch) {
        this.moved = moved;
        this.registry = registry;
        this.clients = clients;
        this.epoch = epoch;
    }

    long epoch() {
        return epoch;
    }

    RemoteClients clients() {
        return clients;
    }

    /** The member will send all its registrations. */
    void beginCopy(int parts) {
        copied.clear();
        changed.clear();
        incomplete.clear();
        this.parts = parts;
        missingParts = parts;
        isComplete = false;
        copy++;
    }

    /**
     * Replaces all registrations by those that another member has, or a file.
     *
     * @param loop the loop of the link
     * @throws IllegalArgumentException if they are malformed
     */
    void replace(List<FormerClaims> all, EventLoop loop) {
        beginCopy(1);
        all.forEach(part -> part.getServicesList().forEach(service -> apply(0, service, () -> {})));
        completePart(loop, () -> {});
    }

    /** Whether the copy is complete. */
    boolean isComplete() {
        return isComplete;
    }

    /**
     * Applies a message.
     *
     * @param part the part that has sent it
     * @param applied asks for the next message; runs once, on any thread, when readers can see the effect. If the next
     *     message continues the list, it runs at once.
     */
    void apply(int part, ClaimChanges message, Runnable applied) {
        if (message.getServicesCount() == 0) {
            applied.run();
            return;
        }
        Runnable serviceIsDone = Futures.afterCalls(message.getServicesCount(), applied);
        message.getServicesList().forEach(service -> apply(part, service, serviceIsDone));
    }

    private void apply(int part, ServiceClaims message, Runnable applied) {
        ServiceName service = StoredMapper.name(message.getService());
        Map<InstanceKey, List<RemoteClaim>> claims = ClaimMapper.claims(message);
        Map<InstanceKey, List<RemoteClaim>> before = incomplete.remove(part);
        if (before != null) {
            before.putAll(claims);
            claims = before;
        }
        if (message.getMore()) {
            incomplete.put(part, claims);
            applied.run();
            return;
        }
        if (!isComplete() && message.getWhole()) {
            copied.add(service);
        } else if (!isComplete()) {
            changed.computeIfAbsent(service, unused -> new HashSet<>()).addAll(claims.keySet());
        }
        RemoteChange change = new RemoteChange(
                clients,
                claims,
                message.getWhole(),
                ClaimMapper.moved(message),
                moved.get(),
                ClaimMapper.tombstones(message));
        registry.applyRemote(service, change, outcome -> applied.run());
    }

    /**
     * A part has sent everything.
     *
     * @param loop the loop of the link
     * @param complete runs there when the copies of all parts are complete and visible
     */
    void completePart(EventLoop loop, Runnable complete) {
        if (--missingParts > 0) {
            return;
        }
        int ofCopy = copy;
        Runnable shardIsDone =
                Futures.afterCalls(registry.shards().size(), () -> loop.execute(() -> finishCopy(ofCopy, complete)));
        // The first task comes after all earlier messages were applied, the second one after their lists were
        // published.
        registry.shards()
                .forEach(shard -> shard.loop().execute(() -> shard.loop().execute(shardIsDone)));
    }

    /**
     * Waits until everything is visible that a part has sent before a mark.
     *
     * @param loop the loop of the link
     * @param done called there with the difference between the digest of the part and what is known here; empty if the mark has
     *     no digest or the copy is not complete
     */
    void apply(int part, Mark mark, EventLoop loop, Consumer<OptionalLong> done) {
        boolean isCompared = isComplete && mark.hasDigest();
        AtomicLong difference = new AtomicLong(isCompared ? mark.getDigest() : 0);
        Runnable shardIsDone = Futures.afterCalls(
                registry.shards().size(),
                () -> loop.run(
                        () -> done.accept(isCompared ? OptionalLong.of(difference.get()) : OptionalLong.empty())));
        for (int i = 0; i < registry.shards().size(); i++) {
            int shard = i;
            EventLoop of = registry.shards().get(i).loop();
            // The first task comes after all earlier changes and before all later ones, the second one after the lists
            // were
            // published.
            of.run(() -> {
                if (isCompared) {
                    difference.addAndGet(-digest(part, shard));
                }
                of.execute(shardIsDone);
            });
        }
    }

    /** The sum over the slices that a part of the member and a shard of this server have in common. */
    private long digest(int part, int shard) {
        long sum = 0;
        for (int slice = part; slice < SliceDigests.SLICES; slice += parts) {
            if (slice % registry.shards().size() == shard) {
                sum += clients.digests().get(slice);
            }
        }
        return sum;
    }

    private void finishCopy(int ofCopy, Runnable complete) {
        if (ofCopy != copy) {
            return;
        }
        Map<ServiceName, Map<InstanceKey, List<RemoteClaim>>> ended = new HashMap<>();
        for (RemoteClient client : clients.all()) {
            for (ClientRegistration registration : client.registrations()) {
                if (registration instanceof Registration claim && !wasReceived(claim)) {
                    ended.computeIfAbsent(claim.service(), unused -> new HashMap<>())
                            .put(claim.instance().key(), List.of());
                }
            }
        }
        copied.clear();
        changed.clear();
        isComplete = true;
        ended.forEach((service, keys) ->
                registry.applyRemote(service, new RemoteChange(clients, keys, false), outcome -> {}));
        complete.run();
    }

    private boolean wasReceived(Registration claim) {
        return copied.contains(claim.service())
                || changed.getOrDefault(claim.service(), Set.of())
                        .contains(claim.instance().key());
    }
}
