// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.convergence;

import com.google.common.collect.Lists;
import io.roster.bench.load.BenchClient;
import io.roster.bench.load.BenchException;
import io.roster.bench.load.ClientGroup;
import io.roster.bench.load.RequestSequence;
import io.roster.bench.load.RequestStats;
import io.roster.bench.wire.Lifetime;
import io.roster.bench.wire.ListUpdate;
import io.roster.bench.wire.WireProtocol;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Subscribers that keep a copy of every list they subscribe to and check each update. The lists of a subscriber are
 * confined to its loop.
 */
public final class CheckedSubscribers {

    private static final int DEPTH = 16;
    private static final long POLL_MS = 5;

    /** A loop reads no pushes while it compares lists, so it gets only a few subscribers at a time. */
    private static final int COMPARED_AT_ONCE = 20;

    private final ClientGroup group;
    private final WireProtocol wire;
    private final Violations violations;
    private final List<Subscriber> subscribers = new ArrayList<>();

    /** One subscriber. */
    private record Subscriber(BenchClient client, Map<String, SubscriberList> lists, ListChangeListener listener) {}

    public CheckedSubscribers(ClientGroup group, Violations violations) {
        this.group = group;
        this.wire = group.wire();
        this.violations = violations;
    }

    /**
     * Connects subscribers, distributes the subscriptions evenly over them and waits for the replies.
     *
     * @param subscribersEach the number of subscribers of each service
     * @param listener creates the listener of each client
     */
    public static CheckedSubscribers connect(
            ClientGroup group,
            List<String> services,
            int streams,
            int subscribersEach,
            Violations violations,
            Function<BenchClient, ListChangeListener> listener) {
        CheckedSubscribers created = new CheckedSubscribers(group, violations);
        List<BenchClient> clients = group.connect(streams, Lifetime.CONNECTION);
        List<RequestSequence> requests = new ArrayList<>();
        for (int stream = 0; stream < streams; stream++) {
            List<String> own = new ArrayList<>();
            for (int i = stream; i < services.size() * subscribersEach; i += streams) {
                own.add(services.get(i / subscribersEach));
            }
            BenchClient client = clients.get(stream);
            requests.add(RequestSequence.of(created.add(client, own, listener.apply(client))));
        }
        RequestStats stats = new RequestStats(group.wire());
        group.runClosedLoop(clients, requests, DEPTH, stats);
        if (stats.refused() > 0) {
            throw new BenchException(stats.refused() + " subscriptions were refused");
        }
        return created;
    }

    /** Makes a client a subscriber, and returns the requests that it must send for that. */
    public List<byte[]> add(BenchClient client, List<String> services, ListChangeListener listener) {
        Subscriber subscriber = new Subscriber(client, new HashMap<>(), listener);
        services.forEach(service -> subscriber.lists().put(service, new SubscriberList(service)));
        subscribers.add(subscriber);
        client.setPushListener((same, message) -> onPush(subscriber, message));
        return services.stream().map(wire::subscribe).toList();
    }

    private void onPush(Subscriber subscriber, byte[] message) {
        ListUpdate update = wire.decodeList(message);
        if (update != null) {
            SubscriberList list = subscriber.lists().get(update.service());
            if (list == null) {
                violations.add(update.service() + ": an update arrived without a subscription");
            } else {
                list.apply(update, subscriber.listener());
            }
        }
    }

    /**
     * Waits until every list equals the expected one. Each subscriber with another list after the timeout is a violation.
     *
     * @return whether all lists were equal
     */
    public boolean awaitExpectedLists(ExpectedLists expected, long timeoutMs) {
        long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        Map<Subscriber, String> wrong = mismatches(subscribers, expected);
        while (!wrong.isEmpty() && System.nanoTime() - deadlineNs < 0) {
            pause();
            wrong = mismatches(List.copyOf(wrong.keySet()), expected);
        }
        wrong.values().forEach(violations::add);
        return wrong.isEmpty();
    }

    /** The subscribers that have a wrong list, each with a description of one. */
    private Map<Subscriber, String> mismatches(List<Subscriber> compared, ExpectedLists expected) {
        Map<Subscriber, String> wrong = Collections.synchronizedMap(new IdentityHashMap<>());
        for (List<Subscriber> some : Lists.partition(compared, COMPARED_AT_ONCE)) {
            CountDownLatch checked = new CountDownLatch(some.size());
            for (Subscriber subscriber : some) {
                subscriber.client().execute(() -> {
                    subscriber.lists().forEach((service, list) -> {
                        if (!list.isInitialized() || !expected.matches(service, list.instances())) {
                            wrong.put(
                                    subscriber,
                                    service + ": client " + subscriber.client().number()
                                            + " has a wrong list at revision " + list.revision());
                        }
                    });
                    checked.countDown();
                });
            }
            group.await(checked, "the subscribers' lists");
        }
        return wrong;
    }

    private static void pause() {
        try {
            TimeUnit.MILLISECONDS.sleep(POLL_MS);
        } catch (InterruptedException interruption) {
            Thread.currentThread().interrupt();
            throw new BenchException("interrupted", interruption);
        }
    }
}
