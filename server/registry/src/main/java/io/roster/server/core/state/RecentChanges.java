// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.core.model.BatchDelta;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.ServiceFacts;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.ServiceSettings;
import io.roster.server.core.model.Zones;
import io.roster.server.loop.EventLoop;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The last changes of each service of a shard, for operators. Their memory is limited: services that have not changed for a
 * long time are forgotten first. This runs with every registration, so it does little and reads nothing that is seldom in
 * the cache of the CPU. Confined to the shard's loop, except for {@link #has}.
 */
final class RecentChanges {

    /** Changes of one service; a power of two. */
    static final int PER_SERVICE = 32;

    /** Changes of the facts of one service. Replacing an instance takes two to four. */
    private static final int FACTS_PER_SERVICE = 128;

    /** Older ones are dropped so many at a time, because reading them misses the processor's cache. */
    private static final int FACTS_DROPPED = 16;

    /** The memory for the changes of one shard: in a large heap about 70,000 of instances with little metadata. */
    static final long MAX_BYTES = Math.min(32L << 20, Runtime.getRuntime().maxMemory() / 200);

    /** Services that are looked at with each change to find what can be forgotten, so that no change takes long. */
    private static final int MAX_SEARCHED = 100;

    /** Changes that are copied in one slice of the loop's work. */
    private static final int COPY_SLICE = 10_000;

    private final long maxBytes;

    /** Includes services that have ended. */
    private final Map<ServiceName, Changes> services = new ConcurrentHashMap<>();

    /**
     * All services. The first is forgotten next, unless it has changed since it came into the queue: then it becomes the
     * last.
     */
    private final Deque<Changes> queue = new ArrayDeque<>();

    private long bytes;

    /** Changes of services without an entry are known from this time on. */
    private long knownSinceMs;

    /** Whether the server accepts clients. What it restores before is no change. */
    private boolean isStarted;

    private long startMs;

    /** The time of the newest change of facts that was dropped. */
    private long forgottenMs;

    /** The changes of one service. */
    static final class Changes {

        private static final @Nullable ListChange[] FORGOTTEN = new ListChange[0];

        private final ServiceName service;
        private @Nullable ListChange[] ring = new ListChange[2];
        private int added;
        private long knownSinceMs;

        /** The changes of the facts, the oldest first. Weights follow from time, so their steps take no room here. */
        private FactChange[] facts = new FactChange[2];

        private int factCount;
        private long factsKnownSinceMs;
        private long factBytes;

        /** The memory of the changes of the list. */
        private int bytes;

        /** Whether there was a change since it came into the queue. */
        private boolean isInUse;

        Changes(ServiceName service, long knownSinceMs) {
            this.service = service;
            this.knownSinceMs = knownSinceMs;
            this.factsKnownSinceMs = knownSinceMs;
        }

        /** Gives the memory back: the service still refers to this object. */
        private void forget() {
            ring = FORGOTTEN;
            facts = new FactChange[0];
            factCount = 0;
        }

        private boolean isForgotten() {
            return ring == FORGOTTEN;
        }

        /** Adds a change and returns how many bytes more are used. */
        private int add(ListChange change) {
            if (added == ring.length && added < PER_SERVICE) {
                @Nullable ListChange[] longer = new ListChange[2 * added];
                System.arraycopy(ring, 0, longer, 0, added);
                ring = longer;
            }
            // The replaced change counts with the average size, so that it need not be read.
            int more = change.bytes() - (added < ring.length ? 0 : bytes / ring.length);
            ring[added++ & (ring.length - 1)] = change;
            bytes += more;
            return more;
        }

        /** Adds a change of the facts and returns how many bytes more are used. */
        private long add(FactChange change) {
            long more = change.bytes();
            if (factCount == FACTS_PER_SERVICE + FACTS_DROPPED) {
                // As in the ring, the dropped changes count with the average size.
                more -= factBytes * FACTS_DROPPED / factCount;
                factsKnownSinceMs = facts[FACTS_DROPPED - 1].atMs();
                factCount = FACTS_PER_SERVICE;
                System.arraycopy(facts, FACTS_DROPPED, facts, 0, factCount);
            } else if (factCount == facts.length) {
                facts = Arrays.copyOf(facts, Math.min(2 * factCount, FACTS_PER_SERVICE + FACTS_DROPPED));
            }
            facts[factCount++] = change;
            factBytes += more;
            return more;
        }

        /** Keeps only the newest changes that fit into so many bytes, and returns how many bytes more are used. */
        private long shrink(long maxBytes) {
            long before = bytes + factBytes;
            shrinkList(maxBytes / 2);
            shrinkFacts(maxBytes / 2);
            return bytes + factBytes - before;
        }

        private void shrinkList(long maxBytes) {
            ServiceHistory all = copy();
            List<ListChange> changes = all.changes();
            int kept = 0;
            long keptBytes = 0;
            while (kept < changes.size() && keptBytes + changes.get(kept).bytes() <= maxBytes) {
                keptBytes += changes.get(kept++).bytes();
            }

            knownSinceMs = kept < changes.size()
                    ? Math.max(all.knownSinceMs(), changes.get(kept).atMs())
                    : all.knownSinceMs();
            ring = new ListChange[2];
            added = 0;
            bytes = 0;
            for (int i = kept - 1; i >= 0; i--) {
                add(changes.get(i));
            }
        }

        private void shrinkFacts(long maxBytes) {
            int first = factCount;
            factBytes = 0;
            while (first > 0 && factBytes + facts[first - 1].bytes() <= maxBytes) {
                factBytes += facts[--first].bytes();
            }

            if (first > 0) {
                factsKnownSinceMs = facts[first - 1].atMs();
                facts = Arrays.copyOfRange(facts, first, Math.max(factCount, first + 2));
                factCount -= first;
            }
        }

        private List<FactChange> facts() {
            return Arrays.asList(facts).subList(0, factCount);
        }

        private boolean has(Predicate<InstanceKey> key) {
            return newestFirst().stream().map(ListChange::key).anyMatch(key)
                    || facts().stream()
                            .anyMatch(change -> change instanceof FactChange.OfInstance one
                                    && (key.test(one.key())
                                            || (one.before() != null
                                                    && one.before().otherKeys().stream()
                                                            .anyMatch(key))));
        }

        private ServiceHistory copy() {
            List<ListChange> changes = newestFirst();
            boolean isComplete = added <= ring.length;
            return new ServiceHistory(
                    service,
                    List.copyOf(changes),
                    isComplete ? knownSinceMs : Math.max(knownSinceMs, oldestMs(changes)));
        }

        private static long oldestMs(List<ListChange> newestFirst) {
            return newestFirst.get(newestFirst.size() - 1).atMs();
        }

        /** The changes that are known; none after they were forgotten. */
        List<ListChange> newestFirst() {
            List<ListChange> changes = new ArrayList<>();
            for (int i = added - 1; i >= Math.max(0, added - ring.length); i--) {
                ListChange change = ring[i & (ring.length - 1)];
                if (change != null) {
                    changes.add(change);
                }
            }
            return changes;
        }
    }

    /**
     * @param startMs the wall clock at the start of the server
     */
    RecentChanges(long maxBytes, long startMs) {
        this.maxBytes = maxBytes;
        this.knownSinceMs = startMs;
    }

    /**
     * The server accepts clients from now on. What happened between the last saved change and the start is not known.
     *
     * @param nowMs the system clock, which lists are published with
     * @param loopMs the wall clock of the loop, which changes of facts have
     */
    void start(long nowMs, long loopMs) {
        isStarted = true;
        startMs = loopMs;
        knownSinceMs = nowMs;
        services.values().forEach(changes -> changes.knownSinceMs = nowMs);
    }

    /** Adds what an earlier run of the server has saved. */
    void restore(ServiceHistory saved) {
        Changes changes = changesOf(saved.service());
        for (int i = saved.changes().size() - 1; i >= 0; i--) {
            bytes += changes.add(saved.changes().get(i));
        }
        makeRoom(changes);
    }

    /** Copies the changes of all services, in slices. */
    void copy(EventLoop loop, Consumer<List<ServiceHistory>> done) {
        List<ServiceHistory> copies = new ArrayList<>();
        // In this order, so that the same ones are forgotten first after a restart.
        loop.inSlices(
                List.copyOf(queue).iterator(),
                COPY_SLICE,
                changes -> {
                    if (!changes.isForgotten() && changes.added > 0) {
                        copies.add(changes.copy());
                    }
                    return 1 + changes.ring.length;
                },
                () -> done.accept(copies));
    }

    /** A service has published a list. */
    void add(ServiceState service, BatchDelta delta) {
        if (!isStarted || delta.size() == 0) {
            return;
        }
        Changes changes = changesOf(service);
        for (int i = Math.max(0, delta.size() - PER_SERVICE); i < delta.size(); i++) {
            bytes += changes.add(service.list().describe(delta.after(i), delta.before(i)));
        }
        if (delta.size() > PER_SERVICE) {
            changes.knownSinceMs = service.list().snapshot().publishedAtMs();
        }
        changes.isInUse = true;
        makeRoom(changes);
    }

    /** The facts of a service have changed, whether or not its list has. */
    void add(ServiceState service, FactChange change) {
        if (!isStarted) {
            return;
        }
        Changes changes = changesOf(service);
        long knownBeforeMs = changes.factsKnownSinceMs;
        bytes += changes.add(change);
        if (changes.factsKnownSinceMs != knownBeforeMs) {
            forgottenMs = Math.max(forgottenMs, changes.factsKnownSinceMs);
        }
        changes.isInUse = true;
        makeRoom(changes);
    }

    ServicePast.Level level(ServiceName name, @Nullable ServiceState service, Zones zones) {
        Changes changes = services.get(name);
        List<FactChange> all = new ArrayList<>(changes == null ? List.of() : changes.facts());
        long sinceMs = Math.max(startMs, changes == null ? knownSinceMs : changes.factsKnownSinceMs);
        if (service == null) {
            return new ServicePast.Level(
                    new ServiceFacts(name, ServiceSettings.DEFAULT, zones, List.of(), null), all, sinceMs);
        }
        // The present facts include the batch that has not ended yet.
        service.list().factChanges(service.list().snapshot().revision() + 1, all::add);
        return new ServicePast.Level(service.facts(), all, sinceMs);
    }

    /** Finds the services whose changes have such a key, in slices. */
    void search(EventLoop loop, Predicate<InstanceKey> key, Consumer<List<ServiceName>> done) {
        List<ServiceName> found = new ArrayList<>();
        loop.inSlices(
                List.copyOf(queue).iterator(),
                COPY_SLICE,
                changes -> {
                    if (changes.has(key)) {
                        found.add(changes.service);
                    }
                    return 1 + changes.ring.length + changes.factCount;
                },
                () -> done.accept(found));
    }

    Histories.Horizon horizon() {
        return new Histories.Horizon(startMs, forgottenMs);
    }

    /** One service can use half of the memory. Beyond that, it loses its own older changes. */
    private void makeRoom(Changes grown) {
        if (grown.bytes + grown.factBytes > maxBytes / 2) {
            long knownBeforeMs = grown.factsKnownSinceMs;
            bytes += grown.shrink(maxBytes / 3);
            if (grown.factsKnownSinceMs != knownBeforeMs) {
                forgottenMs = Math.max(forgottenMs, grown.factsKnownSinceMs);
            }
        }

        for (int i = 0; i < MAX_SEARCHED && bytes > maxBytes && queue.size() > 1; i++) {
            Changes oldest = queue.remove();
            if (oldest.isInUse) {
                oldest.isInUse = false;
                queue.add(oldest);
            } else {
                forget(oldest);
            }
        }
    }

    private Changes changesOf(ServiceState service) {
        Changes changes = service.history;
        if (changes == null || changes.isForgotten()) {
            changes = changesOf(service.name());
            service.history = changes;
        }
        return changes;
    }

    private Changes changesOf(ServiceName service) {
        return services.computeIfAbsent(service, name -> {
            Changes added = new Changes(name, knownSinceMs);
            queue.add(added);
            bytes += 2L * name.length();
            return added;
        });
    }

    private void forget(Changes changes) {
        services.remove(changes.service);
        bytes -= changes.bytes + changes.factBytes + 2L * changes.service.length();
        long lastMs = Math.max(
                changes.added == 0 ? 0 : changes.newestFirst().get(0).atMs(),
                changes.factCount == 0 ? 0 : changes.facts[changes.factCount - 1].atMs());
        knownSinceMs = Math.max(knownSinceMs, lastMs);
        forgottenMs = Math.max(forgottenMs, lastMs);
        changes.forget();
    }

    /** Whether changes of a service are known. Any thread. */
    boolean has(ServiceName service) {
        return services.containsKey(service);
    }

    ServiceHistory of(ServiceName service) {
        Changes changes = services.get(service);
        return changes == null ? new ServiceHistory(service, List.of(), knownSinceMs) : changes.copy();
    }
}
