// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.workload;

import io.roster.bench.convergence.ChurnRequests.Place;
import io.roster.bench.load.BenchClient;
import io.roster.bench.load.ClientGroup;
import io.roster.bench.load.RequestSequence;
import io.roster.bench.load.RequestStats;
import io.roster.bench.result.Figure;
import io.roster.bench.result.Measurement;
import io.roster.bench.result.Round;
import io.roster.bench.wire.Lifetime;
import io.roster.bench.wire.ListUpdate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The rounds of {@link ChurnWorkload} on the ceiling server. A recorded push does not say when its change was due,
 * so each subscriber has a queue of these times. All changes are registrations, and there are no lists to check.
 */
final class ReplayedChurnTrial implements Trial {
    private final MeasuredServer server;
    private final ClientGroup group;
    private final ClientGroup subscribing;
    private final List<BenchClient> publishers;
    private final List<List<Place>> places;
    private final double rate;
    private final double seconds;
    private final SplittableRandom random;

    /** The queues of the subscribers of each service. Only the queues change during a round. */
    private final Map<String, List<Queue<Long>>> dueTimes = new HashMap<>();

    private final AtomicInteger unseen = new AtomicInteger();
    private volatile CountDownLatch allSeen = new CountDownLatch(1);
    private volatile RequestStats seen;

    ReplayedChurnTrial(
            MeasuredServer server,
            ClientGroup group,
            ClientGroup subscribing,
            List<BenchClient> publishers,
            List<List<Place>> places,
            double rate,
            double seconds,
            long seed) {
        this.server = server;
        this.group = group;
        this.subscribing = subscribing;
        this.publishers = publishers.subList(0, places.size());
        this.places = places;
        this.rate = rate;
        this.seconds = seconds;
        this.random = new SplittableRandom(seed);
        this.seen = new RequestStats(group.wire());
    }

    /** Connects the subscribers, and distributes the subscriptions evenly over them. */
    Trial subscribe(List<String> services, int streams, int subscribersEach) {
        List<BenchClient> clients = subscribing.connect(streams, Lifetime.CONNECTION);
        List<RequestSequence> sequences = new ArrayList<>();
        for (int stream = 0; stream < streams; stream++) {
            Queue<Long> due = new ConcurrentLinkedQueue<>();
            clients.get(stream).setPushListener((client, message) -> onPush(client, message, due));
            List<byte[]> requests = new ArrayList<>();
            for (int i = stream; i < services.size() * subscribersEach; i += streams) {
                String service = services.get(i / subscribersEach);
                dueTimes.computeIfAbsent(service, name -> new ArrayList<>()).add(due);
                requests.add(group.wire().subscribe(service));
            }
            sequences.add(RequestSequence.of(requests));
        }
        subscribing.runClosedLoop(clients, sequences, 1, new RequestStats(group.wire()));
        return this;
    }

    @Override
    public Round run() {
        RequestStats answers = new RequestStats(group.wire());
        seen = new RequestStats(group.wire());
        allSeen = new CountDownLatch(1);
        // The round itself counts until its last change is sent.
        unseen.set(1);
        long untilNs = System.nanoTime() + (long) (seconds * 1e9);
        List<RequestSequence> sequences = places.stream()
                .map(owned -> changes(owned, random.split(), untilNs))
                .toList();
        Measurement measurement = server.measurement(group);
        measurement.runWithPauses(() -> group.runOpenLoop(publishers, sequences, rate, answers));
        countDown();
        subscribing.await(allSeen, "the last pushes");
        return measurement.round(seen, answers.succeeded()).with(Figure.CHANGES_SEEN, (double) seen.succeeded());
    }

    private RequestSequence changes(List<Place> owned, SplittableRandom chance, long untilNs) {
        return dueNs -> {
            if (dueNs - untilNs >= 0) {
                return null;
            }
            Place place = owned.get(chance.nextInt(owned.size()));
            List<Queue<Long>> subscribers = dueTimes.getOrDefault(place.service(), List.of());
            unseen.addAndGet(subscribers.size());
            subscribers.forEach(each -> each.add(dueNs));
            return group.wire().register(place.service(), place.address(), "t" + dueNs);
        };
    }

    private void onPush(BenchClient client, byte[] message, Queue<Long> due) {
        ListUpdate update = group.wire().decodeList(message);
        int changes = update == null ? 0 : changesIn(update, due);
        for (int i = 0; i < changes; i++) {
            seen.forLoopOf(client.transport()).recordEvent(System.nanoTime() - due.remove());
            countDown();
        }
    }

    /** A protocol without diffs pushes full lists. Such a list stands for all changes so far, which favours the ceiling. */
    private int changesIn(ListUpdate update, Queue<Long> due) {
        if (!group.wire().hasDiffs()) {
            return due.size();
        }
        return update.isFull() ? 0 : update.upserted().size();
    }

    private void countDown() {
        if (unseen.decrementAndGet() == 0) {
            allSeen.countDown();
        }
    }

    @Override
    public void close() {
        subscribing.close();
        group.close();
    }
}
