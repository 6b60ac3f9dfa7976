// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.push;

import io.roster.server.client.Client;
import io.roster.server.core.listener.SnapshotListener;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.ServiceSnapshot;
import io.roster.server.core.model.View;
import io.roster.server.core.state.Registry;
import io.roster.server.loop.DelayHistogram;
import io.roster.server.loop.EventLoop;
import io.roster.server.loop.RisingClock;
import io.roster.server.outcome.RegistryException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Pushes changed lists to the streams of one loop. It subscribes to a service once, whatever the number of subscribed
 * streams.
 *
 * <p>Thread: its loop, except for {@link #onSnapshot} and {@link #mute}, which any thread may call. Lists that arrive
 * from other loops are merged: only the newest list of each service is kept.
 */
public final class Fanout implements SnapshotListener {

    private static final Logger log = LoggerFactory.getLogger(Fanout.class);

    /** Subscriptions served in one slice when startup grace ends. */
    private static final int SLICE = 500;

    /** Subscriptions tested in one slice of a scan. */
    private static final int SCAN_SLICE = 4_000;

    /**
     * The work in one slice of a push, counted in small messages: about a millisecond. Then the loop serves other
     * clients.
     */
    private static final int PUSH_SLICE = 64;

    /** The number of bytes that take as long to write as one small message. */
    private static final int BYTES_PER_MESSAGE = 8_192;

    private final Registry registry;
    private final EventLoop loop;
    private final LostSubscribers lost;
    private final Deliveries deliveries;

    /** Other threads only call {@link #isConfirmed} and {@link #unavailableServices}. */
    private final Map<ServiceName, ServiceFeed> feeds = new ConcurrentHashMap<>();

    private final ConcurrentMap<ServiceName, ServiceSnapshot> arrived = new ConcurrentHashMap<>();
    private final AtomicBoolean isDrainPosted = new AtomicBoolean();
    private final AtomicLong subscriptions = new AtomicLong();
    private final SlowConsumers slowConsumers = new SlowConsumers();
    private final Map<PushProtocol, DelayHistogram> delays = new EnumMap<>(PushProtocol.class);
    private volatile boolean muted;

    /** Listens instead of this object while a feed has no explicit subscription. */
    private final SnapshotListener implicit = new SnapshotListener() {
        @Override
        public void onSnapshot(ServiceSnapshot snapshot) {
            Fanout.this.onSnapshot(snapshot);
        }

        @Override
        public boolean isImplicit() {
            return true;
        }
    };

    Fanout(Registry registry, EventLoop loop, LostSubscribers lost, Deliveries deliveries) {
        this.deliveries = deliveries;
        this.registry = registry;
        this.loop = loop;
        this.lost = lost;
        for (PushProtocol protocol : PushProtocol.values()) {
            delays.put(protocol, new DelayHistogram());
        }
    }

    public EventLoop loop() {
        return loop;
    }

    /** Creates the outbox of a stream on this loop. */
    public Outbox open(Client client, Encoder encoder, OutboundStream stream) {
        assert loop.inLoop();
        return new Outbox(this, registry.limits().subscriptionsPerClient(), client, encoder, stream);
    }

    /** How long changes of lists took until they were written to the subscribers of a protocol. */
    public DelayHistogram delays(PushProtocol protocol) {
        return Objects.requireNonNull(delays.get(protocol));
    }

    /** Tracks and disconnects the slow consumers of this loop. */
    public SlowConsumers slowConsumers() {
        return slowConsumers;
    }

    @Override
    public void onSnapshot(ServiceSnapshot snapshot) {
        if (loop.inLoop()) {
            push(snapshot);
            return;
        }
        arrived.merge(snapshot.service(), snapshot, (a, b) -> a.revision() > b.revision() ? a : b);
        if (isDrainPosted.compareAndSet(false, true)) {
            loop.execute(this::drain);
        }
    }

    /** Stops all pushes: when the server stops, subscribers must not see the lists shrink. */
    public void mute() {
        muted = true;
    }

    boolean isMuted() {
        return muted;
    }

    /** Sends the full list to the subscribers that have kept a list from an earlier run. Any thread. */
    void onListsComplete() {
        loop.execute(() -> pushToKeeping(feeds.values().stream(), SubscriptionState::dropEarlierList));
    }

    /** Tells the subscribers that keep an earlier list of a removal that no diff names. Any thread. */
    void onUnlistedRemoval(ServiceName service) {
        loop.execute(() -> pushToKeeping(Stream.ofNullable(feeds.get(service)), SubscriptionState::resend));
    }

    private void pushToKeeping(Stream<ServiceFeed> of, Consumer<SubscriptionState> before) {
        loop.forEachInSlices(
                of.flatMap(feed -> feed.subscriptions().stream())
                        .filter(SubscriptionState::keepsEarlierList)
                        .toList()
                        .iterator(),
                SLICE,
                subscription -> {
                    if (!muted) {
                        before.accept(subscription);
                        subscription.outbox().push(subscription);
                    }
                },
                () -> {});
    }

    /** How many subscriptions the streams of this loop have. Any thread. */
    public long subscriptionCount() {
        return subscriptions.get();
    }

    /** Determines the zones of the subscribers again, for the services with zone-aware routing. Any thread. */
    void updateZones() {
        loop.execute(() -> loop.forEachInSlices(
                feeds.values().stream()
                        .filter(feed -> feed.latest().sameZone() > 0)
                        .flatMap(feed -> feed.subscriptions().stream())
                        .map(SubscriptionState::outbox)
                        .distinct()
                        .toList()
                        .iterator(),
                SLICE,
                outbox -> {
                    if (!muted) {
                        outbox.updateZone();
                    }
                },
                () -> {}));
    }

    /** Whether a subscriber of a service confirms the lists that it receives, and pushes are not muted. Any thread. */
    boolean isConfirmed(ServiceName service) {
        ServiceFeed feed = feeds.get(service);
        return feed != null && feed.isConfirmed() && !muted;
    }

    /** This loop's part of {@link Fanouts#unavailableServices}. Any thread. */
    Stream<ServiceName> unavailableServices() {
        return feeds.values().stream()
                .filter(feed -> feed.isUnavailable(registry.snapshot(feed.service())))
                .map(ServiceFeed::service)
                .filter(service -> !registry.isUnregisteredDubboInterface(service));
    }

    /** The clock that provides the timestamps of the lists. Any thread. */
    public RisingClock clock() {
        return registry.clock().rising();
    }

    public Registry registry() {
        return registry;
    }

    Deliveries deliveries() {
        return deliveries;
    }

    LostSubscribers lost() {
        return lost;
    }

    /** The present subscriptions to a service on this loop. */
    List<SubscriptionState> subscriptions(ServiceName service) {
        assert loop.inLoop();
        ServiceFeed feed = feeds.get(service);
        return feed == null ? List.of() : feed.subscriptions();
    }

    /** Describes the subscriptions to a service on this loop. */
    public List<SubscriptionView> subscriptionsTo(ServiceName service) {
        return subscriptions(service).stream().map(SubscriptionView::of).toList();
    }

    /** The subscriptions of a client on this loop. */
    List<SubscriptionView> subscriptionsOf(Client client) {
        assert loop.inLoop();
        return feeds.values().stream()
                .flatMap(feed -> feed.subscriptions().stream())
                .filter(subscription -> subscription.outbox().client() == client)
                .map(SubscriptionView::of)
                .toList();
    }

    /** Collects the subscriptions on this loop that match a filter, in slices. Any thread. */
    CompletableFuture<List<SubscriptionView>> select(BiPredicate<Client, ServiceName> filter) {
        CompletableFuture<List<SubscriptionView>> done = new CompletableFuture<>();
        List<SubscriptionView> found = new ArrayList<>();
        loop.execute(() -> loop.inSlices(
                feeds.values().iterator(),
                SCAN_SLICE,
                0,
                feed -> {
                    feed.subscriptions().stream()
                            .filter(each -> filter.test(each.outbox().client(), feed.service()))
                            .forEach(each -> found.add(SubscriptionView.of(each)));
                    return 1 + feed.subscriptions().size();
                },
                () -> done.complete(found)));
        return done;
    }

    /** One subscription of each client that has any in a namespace. */
    List<SubscriptionView> subscribersIn(String namespace) {
        assert loop.inLoop();
        Map<Client, SubscriptionState> first = new HashMap<>();
        for (ServiceFeed feed : feeds.values()) {
            if (feed.service().namespace().equals(namespace)) {
                feed.subscriptions()
                        .forEach(each -> first.putIfAbsent(each.outbox().client(), each));
            }
        }
        return first.values().stream().map(SubscriptionView::of).toList();
    }

    private void drain() {
        isDrainPosted.set(false);
        for (ServiceName service : arrived.keySet()) {
            ServiceSnapshot snapshot = arrived.remove(service);
            if (snapshot != null) {
                push(snapshot);
            }
        }
    }

    private void push(ServiceSnapshot snapshot) {
        ServiceFeed feed = feeds.get(snapshot.service());
        if (feed == null || !feed.update(snapshot) || muted) {
            return;
        }
        push(feed);
    }

    /** Pushes the newest list to each subscriber, in slices. If the list changes meanwhile, another round follows. */
    private void push(ServiceFeed feed) {
        if (feed.isPushing) {
            feed.isPushDue = true;
            return;
        }
        feed.isPushing = true;
        if (feed.subscriptions().size() > PUSH_SLICE) {
            // The response to the client that made the change is written first.
            loop.after(0, () -> pushInSlices(feed));
        } else {
            pushInSlices(feed);
        }
    }

    private void pushInSlices(ServiceFeed feed) {
        feed.isPushDue = false;
        // A copy: a stream that breaks while it is written to removes its subscriptions.
        loop.inSlices(
                new ArrayList<>(feed.subscriptions()).iterator(),
                PUSH_SLICE,
                0,
                each -> muted ? 0 : pushSafely(each),
                () -> {
                    feed.isPushing = false;
                    if (feed.isPushDue) {
                        push(feed);
                    }
                });
    }

    /** The failure of one stream must not keep the others from getting the list. */
    private static int pushSafely(SubscriptionState subscription) {
        int bytes = 0;
        try {
            bytes = subscription.outbox().push(subscription);
        } catch (RuntimeException | Error failure) {
            log.error("push to {} failed", subscription.outbox().client(), failure);
        }
        return subscription.pushCost() + bytes / BYTES_PER_MESSAGE;
    }

    /**
     * Counts a new subscription to a service, and returns the service's feed. The first one subscribes this loop to the
     * registry.
     *
     * @throws RegistryException RESOURCE_EXHAUSTED if there are too many services, or different views of this one;
     *     NOT_FOUND if an implicit subscription has no service
     */
    ServiceFeed join(ServiceName service, View view, SubscriptionKind kind, Client client) {
        assert loop.inLoop();
        boolean isExplicit = kind == SubscriptionKind.EXPLICIT;
        if (!isExplicit
                && !registry.exists(service)
                && !registry.lists().states().isIncomplete()) {
            throw RegistryException.notFound("the service " + service + " does not exist in its namespace");
        }
        ServiceFeed feed = feeds.get(service);
        if (feed == null) {
            ServiceSnapshot list = registry.snapshot(service);
            feed = new ServiceFeed(list, new FeedCharges(registry, list.service(), client.principal()));
            if (isExplicit) {
                feed.charges.onFirstExplicit(client.usage());
            }
            try {
                registry.subscribe(service, isExplicit ? this : implicit, client.principal());
            } catch (RegistryException refusal) {
                feed.charges.onLastExplicit();
                throw refusal;
            }
            feeds.put(feed.service(), feed);
            feed.charges.count(1);
        } else {
            feed.checkRoom(view, kind, client);
            if (isExplicit && feed.explicit == 0) {
                feed.charges.onFirstExplicit(client.usage());
                replaceListener(service, implicit, this);
            }
            push(registry.snapshot(service));
        }
        feed.explicit += isExplicit ? 1 : 0;
        subscriptions.incrementAndGet();
        return feed;
    }

    /** Removes a subscription from its feed. */
    void leave(SubscriptionState subscription) {
        assert loop.inLoop();
        ServiceFeed feed = subscription.feed();
        deliveries.end(subscription, loop.wallClockMs());
        feed.remove(subscription);
        subscriptions.decrementAndGet();
        boolean wasLastExplicit = subscription.kind() == SubscriptionKind.EXPLICIT && --feed.explicit == 0;
        if (wasLastExplicit) {
            feed.charges.onLastExplicit();
        }
        if (feed.subscriptions().isEmpty()) {
            feeds.remove(feed.service());
            feed.charges.count(-1);
            registry.unsubscribe(feed.service(), wasLastExplicit ? this : implicit);
        } else if (wasLastExplicit) {
            replaceListener(feed.service(), this, implicit);
        }
    }

    /** In this order, so that the service stays held and no list is missed. */
    private void replaceListener(ServiceName service, SnapshotListener before, SnapshotListener next) {
        registry.listen(service, next);
        registry.unsubscribe(service, before);
    }
}
