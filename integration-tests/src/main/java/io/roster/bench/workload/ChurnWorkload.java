// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.workload;

import io.roster.bench.convergence.CheckedSubscribers;
import io.roster.bench.convergence.ChurnRequests.Place;
import io.roster.bench.convergence.ExpectedLists;
import io.roster.bench.convergence.PropagationTimer;
import io.roster.bench.convergence.Violations;
import io.roster.bench.load.BenchClient;
import io.roster.bench.load.BenchException;
import io.roster.bench.load.ClientGroup;
import io.roster.bench.load.RequestSequence;
import io.roster.bench.load.RequestStats;
import io.roster.bench.stall.SlowPushes;
import io.roster.bench.wire.Address;
import io.roster.bench.wire.Lifetime;
import io.roster.bench.wire.Listed;
import io.roster.bench.wire.WireProtocol;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Changes many services at a fixed rate. Measures the time from when a change was due until each subscriber sees it,
 * and checks at the end of each round that every subscriber has the correct list.
 */
final class ChurnWorkload implements Workload {

    private static final int STREAMS = 100;
    private static final int INSTANCES = 10;
    private static final int DEPTH = 16;
    private static final double SECONDS = 5;
    private static final double WARMUP_S = 15;

    @Override
    public String name() {
        return "churn";
    }

    @Override
    public boolean hasPushes() {
        return true;
    }

    /** With diffs, long enough that the server pushes them while they are recorded, and not full lists. */
    @Override
    public int recordedListLength(Plan plan, WireProtocol wire) {
        return wire.hasDiffs() ? 100 : plan.instances(INSTANCES);
    }

    /** Only {@code peers} adds the ceiling server, because full lists can be timed only with one subscription a stream. */
    @Override
    public boolean hasCeiling() {
        return false;
    }

    /**
     * Fifteen seconds. Both processes compile during their first ten: on two processors the compilers compete with
     * the event loops, and one change in a hundred takes 50 to 300 ms.
     */
    @Override
    public int warmup(Plan plan) {
        return (int) Math.ceil(WARMUP_S / plan.seconds(SECONDS));
    }

    @Override
    public Trial prepare(MeasuredServer server, Plan plan) {
        return prepare(server, plan, SECONDS);
    }

    /**
     * Prepares the rounds.
     *
     * @param defaultSeconds the length of a round if the command line gives none
     */
    static Trial prepare(MeasuredServer server, Plan plan, double defaultSeconds) {
        ClientGroup group = server.newClientGroup();
        int services = plan.services(200);
        int instances = plan.instances(INSTANCES);
        int subscribersEach = plan.subscribers(10);
        List<BenchClient> publishers = group.connect(plan.clients(100), Lifetime.CONNECTION);
        ExpectedLists expected = new ExpectedLists();
        List<List<Place>> places = places(publishers.size(), services, instances);
        publish(group, publishers, places, expected);
        ClientGroup subscribing = server.newSubscriberGroup(group, plan.share(1));
        List<String> names =
                IntStream.range(0, services).mapToObj(Names::service).toList();
        int streams = Math.max(plan.streams(STREAMS), subscribersEach);
        int rate = plan.rate(group.wire().hasDiffs() ? 5_000 : 500);
        double seconds = plan.seconds(defaultSeconds);
        if (server.isCeiling()) {
            return new ReplayedChurnTrial(server, group, subscribing, publishers, places, rate, seconds, plan.seed())
                    .subscribe(names, streams, subscribersEach);
        }
        Violations violations = new Violations();
        SlowPushes slowPushes = slowPushes(server, plan);
        PropagationTimer propagation = new PropagationTimer(
                group.wire(),
                expected,
                violations,
                slowPushes == null ? PropagationTimer.Observer.NONE : slowPushes::onPush);
        CheckedSubscribers subscribers = CheckedSubscribers.connect(
                subscribing, names, streams, subscribersEach, violations, propagation::listenerFor);
        QuietPeriod.awaitFirstPushes(group.wire());
        return new ChurnTrial(
                server,
                group,
                subscribing,
                publishers,
                places,
                expected,
                subscribers,
                propagation,
                slowPushes,
                rate,
                seconds,
                plan.seed());
    }

    private static @Nullable SlowPushes slowPushes(MeasuredServer server, Plan plan) {
        Path file = plan.slowPushes();
        return file == null ? null : new SlowPushes(file, server.pid(), plan.warmup(new ChurnWorkload().warmup(plan)));
    }

    private static List<List<Place>> places(int publishers, int services, int instances) {
        List<List<Place>> places = new ArrayList<>();
        for (int i = 0; i < publishers; i++) {
            places.add(new ArrayList<>());
        }
        for (int i = 0; i < services * instances; i++) {
            places.get(i % publishers).add(new Place(Names.service(i / instances), Address.of(i)));
        }
        places.removeIf(List::isEmpty);
        return places;
    }

    private static void publish(
            ClientGroup group, List<BenchClient> publishers, List<List<Place>> places, ExpectedLists expected) {
        List<RequestSequence> sequences = new ArrayList<>();
        for (List<Place> owned : places) {
            List<byte[]> requests = new ArrayList<>();
            for (Place place : owned) {
                Listed instance = Listed.of(place.address(), Names.version(0));
                expected.put(place.service(), instance);
                requests.add(group.wire().register(place.service(), place.address(), instance.version()));
            }
            sequences.add(RequestSequence.of(requests));
        }
        RequestStats stats = new RequestStats(group.wire());
        group.runClosedLoop(publishers.subList(0, sequences.size()), sequences, DEPTH, stats);
        if (stats.refused() > 0) {
            throw new BenchException(stats.refused() + " registrations were refused");
        }
    }
}
