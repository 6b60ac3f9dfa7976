// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import io.roster.proto.cluster.v1.FeedComplete;
import io.roster.proto.cluster.v1.FeedMessage;
import io.roster.proto.cluster.v1.Mark;
import io.roster.proto.cluster.v1.UnconfirmedServices;
import io.roster.proto.storage.v1.StoredServiceName;
import io.roster.server.cluster.member.MemberView;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.RegistryShard;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The registrations of one shard that another member has not received yet. It keeps only the keys of the changed
 * instances: a slow member gets each of them once, with its latest registrations. Confined to the shard's loop.
 */
public final class Follower {

    /** If more instances of a service have changed, the whole service is sent. */
    private static final int MAX_CHANGES_PER_SERVICE = 10_000;

    /** The memory for the unsent changes of one member, in all shards together. Their instances may have ended. */
    static final long MEMBER_BYTES = Runtime.getRuntime().maxMemory() / 16;

    /** The least part of one shard: enough for the largest changes of two services. */
    private static final long MIN_BYTES = 4 << 20;

    /** The memory of a key or a service in {@link #changed}, without the service's name; by estimate. */
    static final int ENTRY_BYTES = 200;

    /** A member that has answered within this time works. It is asked every second. */
    private static final long WORKS_MS = 2_500;

    /** A member that works answers a question within this time. */
    private static final long ANSWER_MS = 100;

    /** Stands for all instances of a service. */
    private static final Set<InstanceKey> WHOLE = Set.of();

    private final RegistryShard shard;
    private final Stream stream;
    private final long epoch;
    private final Map<ServiceName, Set<InstanceKey>> changed = new LinkedHashMap<>();

    private long changedBytes;

    /** Above this, the follower must start anew. The tombstones with which it starts always fit. */
    private long maxBytes = Long.MAX_VALUE;

    /** The services that existed when the follower came and were not sent yet. */
    private final Deque<ServiceName> initial;

    /** The service that is being sent as a whole, and what is left of it. */
    private @Nullable ServiceName current;

    private Iterator<InstanceKey> rest = Set.<InstanceKey>of().iterator();
    private boolean isComplete;
    private boolean isEnded;

    /** The number of the latest mark, of the latest one that was sent, and of the latest one that was answered. */
    private long lastMark;

    private long sentMark;
    private long applied;

    /** The latest request of {@link #catchUp}, and the latest one that was answered. */
    private long requested;

    private long caughtUp;

    /** The mark whose answer is awaited to measure the lag, or 0. */
    private long measured;

    private long measuredSinceMs;
    private final LagWindow lags = new LagWindow();
    private long answeredMs;

    /** The questions without an answer, by their numbers. */
    private final Map<Long, CompletableFuture<List<StoredServiceName>>> asked = new HashMap<>();

    /** The way to the follower. */
    public interface Stream {

        boolean isReady();

        void send(FeedMessage message);

        void end(String reason);
    }

    /**
     * @param epoch the epoch of the member
     * @param shards how many shards this server has
     */
    Follower(RegistryShard shard, Stream stream, long epoch, int shards) {
        this.epoch = epoch;
        this.answeredMs = shard.loop().nowMs();
        this.shard = shard;
        this.stream = stream;
        this.initial = new ArrayDeque<>(shard.serviceNames());
        shard.tombstones().forEach(this::add);
        this.maxBytes = changedBytes + Math.max(MIN_BYTES, MEMBER_BYTES / shards);
    }

    /** Whether it has received everything until now and reads on. */
    boolean isUpToDate() {
        return isComplete && !isEnded && current == null && changed.isEmpty() && stream.isReady();
    }

    /** Whether another run of the member works, so that two servers have the same name. */
    boolean contradicts(Follower other) {
        return epoch != other.epoch && !isEnded && works(WORKS_MS);
    }

    /** Whether it has answered within this time. */
    boolean works(long withinMs) {
        return shard.loop().nowMs() - answeredMs < withinMs;
    }

    /** Whether it has received everything that existed when it came. */
    boolean isComplete() {
        return isComplete && !isEnded;
    }

    /** Sends a mark, or only its number later if the follower is not up to date. */
    void mark(Mark mark) {
        lastMark = mark.getNumber();
        if (measured == 0) {
            measured = lastMark;
            measuredSinceMs = shard.loop().nowMs();
        }
        if (isUpToDate()) {
            sentMark = lastMark;
            stream.send(FeedMessage.newBuilder().setMark(mark).build());
        }
    }

    /** Sends a question about subscribers. Without an answer in time, all its services count as behind. */
    CompletableFuture<List<StoredServiceName>> ask(FeedMessage question) {
        CompletableFuture<List<StoredServiceName>> answer = new CompletableFuture<>();
        asked.put(question.getUnconfirmed().getNumber(), answer);
        shard.loop().after(ANSWER_MS, () -> onAnswer(question.getUnconfirmed()));
        stream.send(question);
        return answer;
    }

    void onAnswer(UnconfirmedServices behind) {
        CompletableFuture<List<StoredServiceName>> answer = asked.remove(behind.getNumber());
        if (answer != null) {
            answer.complete(behind.getServicesList());
        }
    }

    /** Answers a request to catch up after all changes until now have been sent. */
    void catchUp(long request) {
        requested = Math.max(requested, request);
        flush();
    }

    /** The follower has applied everything before a mark. */
    void onApplied(long mark) {
        applied = Math.max(applied, mark);
        answeredMs = shard.loop().nowMs();
        if (measured != 0 && applied >= measured) {
            lags.add(shard.loop().nowMs() - measuredSinceMs);
            measured = 0;
        }
    }

    /** The latest mark before which it has applied everything. */
    long applied() {
        return applied;
    }

    Progress progress() {
        long waitingMs = measured == 0 ? 0 : shard.loop().nowMs() - measuredSinceMs;
        return new Progress(lags.lag(waitingMs), changed.size() + initial.size());
    }

    /**
     * How far behind a follower is.
     *
     * @param lag how long a change takes until it is visible there
     * @param services how many services have changes that were not sent
     */
    record Progress(MemberView.Lag lag, int services) {

        static final Progress UNKNOWN = new Progress(MemberView.Lag.NONE, 0);

        /** The worse of both delays, and all services. */
        Progress and(Progress other) {
            return new Progress(lag.and(other.lag), services + other.services);
        }
    }

    /** Sends what has changed to a follower that is up to date. */
    void send(List<FeedMessage> changes) {
        changes.forEach(stream::send);
    }

    /** Keeps changes until the follower reads. */
    void add(Map<ServiceName, Set<InstanceKey>> changes) {
        changes.forEach((service, keys) -> keys.forEach(key -> add(service, key)));
    }

    private void add(ServiceName service, InstanceKey key) {
        if (isEnded) {
            return;
        }
        Set<InstanceKey> keys = changed.get(service);
        if (keys == null) {
            keys = new HashSet<>(2);
            changed.put(service, keys);
            changedBytes += bytesOf(service);
        }
        if (keys != WHOLE && keys.add(key)) {
            changedBytes += ENTRY_BYTES;
        }

        if (keys.size() > MAX_CHANGES_PER_SERVICE) {
            changed.put(service, WHOLE);
            changedBytes -= (long) ENTRY_BYTES * keys.size();
        }
        if (changedBytes > maxBytes) {
            end("too many instances have changed since the last message");
        }
    }

    private static int bytesOf(ServiceName service) {
        return ENTRY_BYTES + Character.BYTES * service.length();
    }

    /** Ends the call; the member will open another one. */
    void end(String reason) {
        if (!isEnded) {
            isEnded = true;
            changed.clear();
            // Not at once: the caller may be changing a service.
            shard.loop().execute(() -> stream.end(reason));
        }
    }

    void sendIfReady(FeedMessage message) {
        if (!isEnded && stream.isReady()) {
            stream.send(message);
        }
    }

    /** Sends what is left, as long as the follower reads. */
    void flush() {
        while (!isEnded && stream.isReady()) {
            FeedMessage next = next();
            if (next == null) {
                return;
            }
            stream.send(next);
        }
    }

    private @Nullable FeedMessage next() {
        ServiceName service = current;
        if (service != null) {
            return nextOfWhole(service);
        }
        if (!changed.isEmpty()) {
            return nextChanges();
        }
        if (!initial.isEmpty()) {
            return whole(initial.remove());
        }
        if (!isComplete) {
            isComplete = true;
            return FeedMessage.newBuilder()
                    .setComplete(FeedComplete.getDefaultInstance())
                    .build();
        }
        if (caughtUp < requested) {
            caughtUp = requested;
            return FeedMessage.newBuilder().setCaughtUp(requested).build();
        }
        if (sentMark < lastMark) {
            sentMark = lastMark;
            return FeedMessage.newBuilder()
                    .setMark(Mark.newBuilder().setNumber(lastMark))
                    .build();
        }
        return null;
    }

    private FeedMessage nextChanges() {
        ChangesMessage message = new ChangesMessage(shard);
        Iterator<Map.Entry<ServiceName, Set<InstanceKey>>> services =
                changed.entrySet().iterator();
        while (services.hasNext() && !message.isFull()) {
            Map.Entry<ServiceName, Set<InstanceKey>> next = services.next();
            if (next.getValue() == WHOLE) {
                if (!message.isEmpty()) {
                    break;
                }
                services.remove();
                changedBytes -= bytesOf(next.getKey());
                return whole(next.getKey());
            }
            int before = next.getValue().size();
            message.add(next.getKey(), next.getValue().iterator(), true);
            changedBytes -= (long) ENTRY_BYTES * (before - next.getValue().size());
            if (next.getValue().isEmpty()) {
                services.remove();
                changedBytes -= bytesOf(next.getKey());
            }
        }
        return message.build();
    }

    private FeedMessage whole(ServiceName service) {
        current = service;
        rest = shard.ownKeys(service).iterator();
        return nextOfWhole(service);
    }

    private FeedMessage nextOfWhole(ServiceName service) {
        ChangesMessage message = new ChangesMessage(shard);
        message.addWhole(service, rest);
        if (!rest.hasNext()) {
            current = null;
        }
        return message.build();
    }
}
