// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.workload;

import io.roster.bench.convergence.CheckedSubscribers;
import io.roster.bench.convergence.ChurnRequests;
import io.roster.bench.convergence.ChurnRequests.Place;
import io.roster.bench.convergence.ExpectedLists;
import io.roster.bench.convergence.PropagationTimer;
import io.roster.bench.convergence.Violations;
import io.roster.bench.load.BenchClient;
import io.roster.bench.load.BenchException;
import io.roster.bench.load.ClientGroup;
import io.roster.bench.load.RequestSequence;
import io.roster.bench.load.RequestStats;
import io.roster.bench.result.Figure;
import io.roster.bench.result.Measurement;
import io.roster.bench.result.Round;
import io.roster.bench.stall.SlowPushes;
import io.roster.bench.wire.ListUpdate;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;

/** Runs the rounds of {@link ChurnWorkload} on one server. */
final class ChurnTrial implements Trial {

    private static final long TIMEOUT_MS = 5_000;

    private final MeasuredServer server;
    private final ClientGroup group;
    private final ClientGroup subscribing;
    private final List<BenchClient> publishers;
    private final List<List<Place>> places;
    private final ExpectedLists expected;
    private final CheckedSubscribers subscribers;
    private final PropagationTimer propagation;
    private final @Nullable SlowPushes slowPushes;
    private final double rate;
    private final double seconds;
    private final SplittableRandom random;
    private final List<boolean[]> gone = new ArrayList<>();

    ChurnTrial(
            MeasuredServer server,
            ClientGroup group,
            ClientGroup subscribing,
            List<BenchClient> publishers,
            List<List<Place>> places,
            ExpectedLists expected,
            CheckedSubscribers subscribers,
            PropagationTimer propagation,
            @Nullable SlowPushes slowPushes,
            double rate,
            double seconds,
            long seed) {
        this.server = server;
        this.group = group;
        this.subscribing = subscribing;
        this.publishers = publishers.subList(0, places.size());
        this.places = places;
        this.expected = expected;
        this.subscribers = subscribers;
        this.propagation = propagation;
        this.slowPushes = slowPushes;
        this.rate = rate;
        this.seconds = seconds;
        this.random = new SplittableRandom(seed);
        places.forEach(owned -> gone.add(new boolean[owned.size()]));
    }

    @Override
    public Round run() {
        RequestStats answers = new RequestStats(group.wire());
        RequestStats seen = new RequestStats(group.wire());
        propagation.recordInto(seen);
        if (slowPushes != null) {
            slowPushes.onRound();
        }
        Measurement measurement = server.measurement(group);
        long untilNs = System.nanoTime() + (long) (seconds * 1e9);
        List<RequestSequence> sequences = new ArrayList<>();
        for (int i = 0; i < places.size(); i++) {
            sequences.add(
                    new ChurnRequests(group.wire(), expected, places.get(i), gone.get(i), random.split(), untilNs));
        }
        measurement.runWithPauses(() -> group.runOpenLoop(publishers, sequences, rate, answers));
        long stoppedNs = System.nanoTime();
        subscribers.awaitExpectedLists(expected, TIMEOUT_MS);
        double convergenceMs = (System.nanoTime() - stoppedNs) / 1e6;
        checkQueries();
        propagation.recordInto(new RequestStats(group.wire()));
        if (answers.refused() > 0) {
            throw new BenchException(answers.refused() + " changes were refused");
        }
        return measurement
                .round(seen, answers.succeeded())
                .with(Figure.TIME, convergenceMs)
                .with(Figure.CHANGES_SEEN, (double) seen.succeeded())
                .with(Figure.VIOLATIONS, (double) propagation.violations().count());
    }

    /** Compares the reply to a query of each service with the expected list. */
    private void checkQueries() {
        Violations violations = propagation.violations();
        CountDownLatch answered = new CountDownLatch(expected.services().size());
        for (String service : expected.services()) {
            BenchClient client = publishers.get(0);
            client.execute(() -> query(client, service, answered));
        }
        group.await(answered, "lists");
        violations.first().forEach(violation -> System.err.println("churn: " + violation));
    }

    private void query(BenchClient client, String service, CountDownLatch answered) {
        client.requestOrQueue(group.wire().query(service), System.nanoTime(), (requester, timedFromNs, reply) -> {
            ListUpdate list = group.wire().decodeList(reply);
            if (list == null || !expected.matches(service, list.upserted())) {
                propagation.violations().add(service + ": the reply to a query has a wrong list");
            }
            answered.countDown();
        });
    }

    @Override
    public void close() {
        subscribing.close();
        group.close();
        if (slowPushes != null) {
            slowPushes.close();
        }
    }
}
