// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import io.roster.proto.cluster.v1.Beacon;
import io.roster.proto.cluster.v1.FeedMessage;
import io.roster.proto.cluster.v1.Mark;
import io.roster.proto.cluster.v1.UnconfirmedServices;
import io.roster.proto.storage.v1.StoredServiceName;
import io.roster.server.client.SliceDigests;
import io.roster.server.core.listener.ClaimListener;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.Registry;
import io.roster.server.core.state.RegistryShard;
import io.roster.server.loop.EventLoop;
import io.roster.server.loop.RisingClock;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Sends what the clients of this server have registered in the services of one shard to its followers, the other
 * members. Confined to the shard's loop.
 */
final class Feed implements ClaimListener {

    /** More changes are sent to each follower as it reads them, so that they need no memory. */
    private static final int MAX_SHARED_CHANGES = 5_000;

    /**
     * Changes that follow each other more quickly are sent together: under load, each message costs more than the changes
     * in it.
     */
    private static final long PAUSE_MS = 1;

    /** After a message with so many changes, the pause is twice as long. */
    private static final int BUSY_CHANGES = 4;

    /** How often the followers receive a beacon and are asked how far behind they are. */
    private static final long MARK_MS = 1_000;

    private static final int MARKS_PER_DIGEST = 5;

    private final Registry registry;
    private final int part;
    private final RegistryShard shard;

    private final Supplier<Beacon> beacon;
    private final RisingClock clock;

    /** By the name of the member. */
    private final Map<String, Follower> followers = new LinkedHashMap<>();

    /** The changes that no follower has received yet, and their number. */
    private final Map<ServiceName, Set<InstanceKey>> changed = new LinkedHashMap<>();

    private int changes;
    private long nextSendingMs;
    private boolean isSendingPlanned;

    private long lastMark;
    private long lastQuestion;

    /** Whether a mark must follow the present changes, and whether it needs a digest. */
    private boolean isMarkDue;

    private boolean isDigestDue;
    private final Confirmations confirmations = new Confirmations();

    /** Written by the loop. */
    private volatile Map<String, Follower.Progress> progress = Map.of();

    /**
     * @param part the number of the shard
     * @param beacon the present state of this server
     */
    Feed(Registry registry, int part, Supplier<Beacon> beacon) {

        this.beacon = beacon;
        this.clock = registry.clock().rising();
        this.registry = registry;
        this.part = part;
        this.shard = registry.shards().get(part);
    }

    /** Starts to listen for changes and to send beacons. */
    void start() {
        shard.loop().run(() -> shard.listen(this));
        AtomicInteger marks = new AtomicInteger();
        shard.loop().every(MARK_MS, () -> {
            shard.tombstones().trim();
            sendBeacons();
            isMarkDue = true;
            isDigestDue |= marks.incrementAndGet() % MARKS_PER_DIGEST == 0;
            markIfDue();
            confirmations.endLate(
                    shard.loop().nowMs(),
                    mark -> followers.entrySet().stream()
                            .filter(follower -> follower.getValue().applied() < mark)
                            .map(Map.Entry::getKey)
                            .collect(Collectors.joining(", ")));
            Map<String, Follower.Progress> next = new HashMap<>();
            followers.forEach((member, follower) -> next.put(member, follower.progress()));
            progress = Map.copyOf(next);
        });
    }

    /** How far behind a member is. Any thread. */
    Follower.Progress progress(String member) {
        return progress.getOrDefault(member, Follower.Progress.UNKNOWN);
    }

    /**
     * Waits until all changes until now are visible on the connected members.
     *
     * @param done called on the shard's loop, with null or with the reason why they are not
     */
    void confirm(Consumer<@Nullable String> done) {
        assert shard.loop().inLoop();
        confirmations.add(lastMark + 1, shard.loop().nowMs(), done);
        if (!isMarkDue) {
            isMarkDue = true;
            shard.loop().execute(this::markIfDue);
        }
    }

    /** Sends a question after all changes until now; see {@link SubscriberQuestions}. */
    CompletableFuture<List<StoredServiceName>> ask(List<String> members, UnconfirmedServices.Builder question) {
        sendChanges();
        FeedMessage message = FeedMessage.newBuilder()
                .setUnconfirmed(question.setNumber(++lastQuestion))
                .build();
        return EventLoop.concatenate(members.stream()
                .map(followers::get)
                .map(follower -> follower != null && follower.isUpToDate()
                        ? follower.ask(message)
                        : CompletableFuture.completedFuture(question.getServicesList()))
                .toList());
    }

    /** Sends a mark after all changes until now. */
    private void markIfDue() {
        if (!isMarkDue) {
            return;
        }
        sendChanges();
        Mark.Builder mark = Mark.newBuilder().setNumber(++lastMark);
        if (isDigestDue) {
            mark.setDigest(digest());
        }
        isMarkDue = false;
        isDigestDue = false;
        Mark sent = mark.build();
        List.copyOf(followers.values()).forEach(follower -> follower.mark(sent));
        endConfirmations();
    }

    private long digest() {
        long sum = 0;
        for (int slice = part;
                slice < SliceDigests.SLICES;
                slice += registry.shards().size()) {
            sum += registry.ownDigests().get(slice);
        }
        return sum;
    }

    /** A member has applied everything before a mark. */
    void onApplied(Follower follower, long mark) {
        follower.onApplied(mark);
        endConfirmations();
    }

    private void endConfirmations() {
        if (confirmations.isEmpty()) {
            return;
        }
        // A member that this server is connected to may not have connected back yet.
        Set<String> members = new HashSet<>(beacon.get().getConnectedList());
        followers.forEach((member, follower) -> {
            if (follower.isComplete() && follower.works(Link.SILENCE_MS)) {
                members.add(member);
            }
        });
        confirmations.end(members.stream()
                .map(followers::get)
                .mapToLong(follower -> follower == null ? 0 : follower.applied())
                .min()
                .orElse(lastMark));
    }

    void sendBeacons() {
        followers.values().forEach(this::sendBeacon);
    }

    /** Every member opens a call for each part; one of them is enough. */
    private void sendBeacon(Follower follower) {
        if (part == 0) {
            // The rest of a beacon may be half a second old.
            Beacon.Builder present = beacon.get().toBuilder()
                    .setClockMs(shard.loop().wallClockMs())
                    .setRisingClockMs(clock.announcedMs());
            follower.sendIfReady(FeedMessage.newBuilder().setBeacon(present).build());
        }
    }

    RegistryShard shard() {
        return shard;
    }

    /**
     * Sends everything to a member and then each change. An earlier call of the member ends.
     *
     * @return false if another server with the same name is connected
     */
    boolean add(String member, Follower follower) {
        assert shard.loop().inLoop();
        Follower earlier = followers.get(member);
        if (earlier != null && earlier.contradicts(follower)) {
            return false;
        }
        followers.put(member, follower);
        if (earlier != null) {
            earlier.end("the member has opened another call");
        }
        sendBeacon(follower);
        follower.flush();
        return true;
    }

    /** Answers a request of a member to catch up after it was sent all changes until now. */
    void catchUp(Follower follower, long request) {
        sendChanges();
        follower.catchUp(request);
    }

    void remove(String member, Follower follower) {
        assert shard.loop().inLoop();
        followers.remove(member, follower);
        endConfirmations();
    }

    @Override
    public void onChange(ServiceName service, InstanceKey key) {
        if (!followers.isEmpty()
                && changed.computeIfAbsent(service, unused -> new HashSet<>(2)).add(key)) {
            changes++;
        }
    }

    @Override
    public void onBatchEnd() {
        long waitMs = nextSendingMs - shard.loop().nowMs();
        if (waitMs <= 0) {
            sendChanges();
        } else if (!changed.isEmpty() && !isSendingPlanned) {
            isSendingPlanned = true;
            shard.loop().after(waitMs, () -> {
                isSendingPlanned = false;
                sendChanges();
            });
        }
    }

    /** Members that have everything else receive the same messages; the others receive the changes when they read. */
    private void sendChanges() {
        if (changed.isEmpty()) {
            return;
        }
        nextSendingMs = shard.loop().nowMs() + (changes >= BUSY_CHANGES ? 2 : 1) * PAUSE_MS;
        List<FeedMessage> messages = null;
        for (Follower follower : List.copyOf(followers.values())) {
            if (changes <= MAX_SHARED_CHANGES && follower.isUpToDate()) {
                messages = messages == null ? ChangesMessage.all(shard, changed) : messages;
                follower.send(messages);
            } else {
                follower.add(changed);
                follower.flush();
            }
        }
        changed.clear();
        changes = 0;
    }

    /** How far behind a member is in all parts. Any thread. */
    static Follower.Progress progress(List<Feed> feeds, String member) {
        return feeds.stream()
                .map(feed -> feed.progress(member))
                .reduce(Follower.Progress.UNKNOWN, Follower.Progress::and);
    }
}
