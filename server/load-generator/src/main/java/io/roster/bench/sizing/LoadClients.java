// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.sizing;

import com.google.common.util.concurrent.Uninterruptibles;
import io.roster.bench.convergence.CheckedSubscribers;
import io.roster.bench.convergence.ChurnRequests;
import io.roster.bench.convergence.ChurnRequests.Place;
import io.roster.bench.convergence.ExpectedLists;
import io.roster.bench.convergence.PropagationTimer;
import io.roster.bench.convergence.Violations;
import io.roster.bench.load.BenchClient;
import io.roster.bench.load.ClientGroup;
import io.roster.bench.load.PushListener;
import io.roster.bench.load.RequestSequence;
import io.roster.bench.load.RequestStats;
import io.roster.bench.sizing.Outcome.Failure;
import io.roster.bench.sizing.Outcome.Failure.Kind;
import io.roster.bench.wire.Lifetime;
import io.roster.bench.wire.Listed;
import io.roster.bench.wire.WireProtocol;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The clients of a load test, with their instances and their lists. Used by one thread. */
final class LoadClients implements AutoCloseable {

    /** So many more clients may be under way when the server rejects one. */
    static final int CONNECTING_AT_ONCE = 16;

    /** A server that needs longer for one client's registrations and subscriptions is overloaded. */
    private static final long CONNECT_TIMEOUT_MS = 30_000;

    private static final long LEAVE_TIMEOUT_MS = 20_000;
    private static final long POLL_MS = 100;

    private final Load load;
    private final ClientGroup group;
    private final WireProtocol wire;
    private final ExpectedLists expected = new ExpectedLists();
    private final PropagationTimer propagation;
    private final CheckedSubscribers subscribers;
    private final List<Provider> providers = new ArrayList<>();
    private final AtomicInteger connected = new AtomicInteger();
    private final SplittableRandom random = new SplittableRandom(1);

    /** @param gone which of its instances are deregistered; confined to the client's loop */
    @SuppressWarnings("ArrayRecordComponent") // ChurnRequests changes it.
    private record Provider(BenchClient client, List<Place> places, boolean[] gone) {}

    LoadClients(Load load, ClientGroup group) {
        this.load = load;
        this.group = group;
        this.wire = group.wire();
        Violations violations = new Violations();
        this.propagation = new PropagationTimer(wire, expected, violations, PropagationTimer.Observer.NONE);
        this.subscribers = new CheckedSubscribers(group, violations);
    }

    /** How many have registered and subscribed. */
    int connected() {
        return connected.get();
    }

    /** Lets the clients connect, register and subscribe, until all have or one fails. Returns the failure, or null. */
    @Nullable
    Failure connect(double perSecond, BooleanSupplier isStopped) throws InterruptedException {
        Semaphore places = new Semaphore(CONNECTING_AT_ONCE);
        long startNs = System.nanoTime();
        // The last turns only wait for the clients that are under way.
        for (int number = 0; number < load.clients() + CONNECTING_AT_ONCE && !isStopped.getAsBoolean(); number++) {
            TimeUnit.NANOSECONDS.sleep(startNs + (long) (number * 1e9 / perSecond) - System.nanoTime());
            boolean hasPlace = false;
            for (long waitedMs = 0; !hasPlace && !isStopped.getAsBoolean(); waitedMs += POLL_MS) {
                hasPlace = places.tryAcquire(POLL_MS, TimeUnit.MILLISECONDS);
                String failure = group.failure();
                if (failure != null) {
                    return new Failure(
                            Kind.CLIENT_REJECTED,
                            "A client failed after " + connected + " had connected (" + failure + ").",
                            0);
                }
                if (waitedMs >= CONNECT_TIMEOUT_MS) {
                    return new Failure(
                            Kind.LATE,
                            "A client got no response after " + connected + " had connected.",
                            CONNECT_TIMEOUT_MS);
                }
            }
            if (hasPlace && number < load.clients()) {
                start(number, places::release);
            }
        }
        return null;
    }

    private void start(int number, Runnable done) {
        BenchClient client = group.open();
        List<Place> places = load.placesOf(number);
        providers.add(new Provider(client, places, new boolean[places.size()]));
        List<byte[]> requests = new ArrayList<>(List.of(wire.hello(Lifetime.CONNECTION)));
        for (Place place : places) {
            expected.put(place.service(), Listed.of(place.address(), "1"));
            requests.add(wire.register(place.service(), place.address(), "1"));
        }
        requests.addAll(subscribers.add(client, load.subscriptionsOf(number), propagation.listenerFor(client)));
        sendInTurn(client, requests.iterator(), done);
    }

    private void sendInTurn(BenchClient client, Iterator<byte[]> requests, Runnable done) {
        if (group.failure() != null) {
            return;
        }
        if (requests.hasNext()) {
            group.request(client, requests.next(), () -> sendInTurn(client, requests, done));
        } else {
            connected.incrementAndGet();
            done.run();
        }
    }

    /** Starts to change instances at a fixed rate. The latch is released when the last change is acknowledged. */
    CountDownLatch startChanges(
            double perSecond, long untilNs, AtomicBoolean isEnded, RequestStats replies, RequestStats pushes) {
        propagation.recordInto(pushes);
        List<RequestSequence> sequences = new ArrayList<>();
        for (Provider each : providers) {
            RequestSequence changes =
                    new ChurnRequests(wire, expected, each.places(), each.gone(), random.split(), untilNs);
            sequences.add(dueNs -> isEnded.get() ? null : changes.next(dueNs));
        }
        return group.startOpenLoop(providers.stream().map(Provider::client).toList(), sequences, perSecond, replies);
    }

    /** Waits until all subscribers have all changes. Describes the first wrong list or update; null if there is none. */
    @Nullable
    String wrongList(long timeoutMs) {
        subscribers.awaitExpectedLists(expected, timeoutMs);
        return propagation.violations().first().stream().findFirst().orElse(null);
    }

    /** The clients deregister first. Otherwise the server would take their end for a fault, and keep their instances. */
    @Override
    public void close() {
        CountDownLatch answered = new CountDownLatch(
                providers.stream().mapToInt(each -> each.places().size()).sum());
        for (Provider each : providers) {
            each.client().setPushListener(PushListener.NONE);
            each.client()
                    .execute(() -> each.places()
                            .forEach(place -> each.client()
                                    .requestOrQueue(
                                            wire.deregister(place.service(), place.address()),
                                            System.nanoTime(),
                                            (client, sentNs, reply) -> answered.countDown())));
        }
        // A client that has lost its connection gets no reply, so the wait ends when the replies do.
        long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(LEAVE_TIMEOUT_MS);
        long missing;
        do {
            missing = answered.getCount();
        } while (!Uninterruptibles.awaitUninterruptibly(answered, 3, TimeUnit.SECONDS)
                && (group.failure() == null || answered.getCount() < missing)
                && System.nanoTime() - deadlineNs < 0);
        group.close();
    }
}
