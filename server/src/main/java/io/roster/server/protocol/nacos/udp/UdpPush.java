// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.udp;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import io.roster.server.client.Client;
import io.roster.server.client.ClientInfo;
import io.roster.server.client.ClientManager;
import io.roster.server.core.model.Budget;
import io.roster.server.core.model.Limits;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.ServiceSnapshot;
import io.roster.server.core.model.View;
import io.roster.server.core.state.AddressClients;
import io.roster.server.core.state.Registry;
import io.roster.server.loop.EventLoop;
import io.roster.server.outcome.RegistryException;
import io.roster.server.protocol.nacos.model.Switches;
import io.roster.server.push.AwaitedPolls;
import io.roster.server.push.CachedLists;
import io.roster.server.push.Fanout;
import io.roster.server.push.Fanouts;
import io.roster.server.push.Outbox;
import io.roster.server.push.PolledServices;
import io.roster.server.push.Propagation;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Pushes lists by UDP to clients of the Nacos 1.x protocol, which subscribe by polling a list. The server
 * sends datagrams only to the address that the request's connection comes from. If it used the {@code clientIP} in the
 * request, an attacker could make it send traffic to a third party.
 *
 * <p>Thread: any for {@link #subscribe}, {@link #reauthorize} and {@link #close}; the rest is confined to one push loop. The
 * socket is opened for the first subscriber.
 */
public final class UdpPush implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(UdpPush.class);

    /** Clients poll again when the cache time has passed. The next request must arrive within this time after that. */
    private static final long GRACE_MS = 5_000;

    /** A client that runs acknowledges a datagram within this time. */
    private static final long PROMPT_ACK_MS = 1_500;

    private static final long TICK_MS = 500;

    /** The memory of a subscription, by estimate. The registry charges for its client and its list. */
    private static final long SUBSCRIPTION_BYTES = 800;

    /** The memory of a datagram that is not acknowledged yet. Subscribers that select no clusters share theirs. */
    private static final long DATAGRAM_BYTES = 10_000;

    private final Fanout fanout;
    private final PolledServices polled;
    private final AwaitedPolls awaited;
    private final Propagation propagation;
    private final CachedLists unsubscribed;
    private final LongAdder rejected;
    private final EventLoop loop;
    private final InetSocketAddress source;
    private final int maxSubscriptions;
    private final Budget memory;
    private final Limits limits;
    private final Switches switches;

    /** The id of the last datagram. JavaScript clients can represent the numbers exactly. */
    private final AtomicLong serial = new AtomicLong(System.currentTimeMillis());

    private final Map<Target, UdpSubscription> subscriptions = new HashMap<>();
    private final SetMultimap<UdpSocket.Receipt, UdpSubscription> expected = HashMultimap.create();
    private @Nullable UdpSocket socket;

    /** Runs while there are subscriptions. */
    private EventLoop.@Nullable Timer ticks;

    /**
     * The address and the list of a subscription.
     *
     * @param clusters the clusters as the client wrote them
     */
    public record Target(InetAddress address, int port, ServiceName service, String clusters, View view) {}

    /**
     * What a poll has returned, and to whom.
     *
     * @param revision the revision of the list
     * @param isEmpty whether the list had no instances, after which the client backs off
     * @param readable the services that the caller may read, by its present permissions
     */
    public record Poll(long revision, boolean isEmpty, Predicate<ServiceName> readable) {}

    /**
     * @param source the address to send from
     * @param maxSubscriptions the most subscriptions. Further clients get no pushes and only poll, as do those for
     *     which the budget of the heap has no room.
     */
    public UdpPush(
            Registry registry,
            Fanouts fanouts,
            PolledServices polled,
            AwaitedPolls awaited,
            Propagation propagation,
            Switches switches,
            InetSocketAddress source,
            int maxSubscriptions) {
        this.memory = registry.budgets().heap();
        this.fanout = fanouts.all().get(0);
        this.polled = polled;
        this.awaited = awaited;
        this.propagation = propagation;
        this.loop = fanout.loop();
        this.unsubscribed = new CachedLists(registry, "Nacos 1.x clients without a subscription");
        this.rejected = fanouts.rejectedPolls();
        this.limits = registry.limits();
        this.switches = switches;
        this.source = source;
        this.maxSubscriptions = maxSubscriptions;
        propagation.addCaches(unsubscribed::expiryOf);
    }

    /**
     * Pushes each list that is newer than that of the poll. The subscription ends when the client stops polling.
     *
     * <p>If a client has got a push since its last poll, it discards the response to this one ({@code refreshOnly} in
     * {@code HostReactor}, Nacos 1.4). So one that may have lost its subscription meanwhile also gets this list as a push.
     *
     * @param info the description of the client for operators
     * @param list the whole list of the service, read before the response was made
     */
    public void subscribe(Target target, ClientManager clients, ClientInfo info, Poll poll, ServiceSnapshot list) {
        Supplier<Client> client = () -> AddressClients.of(
                clients, target.service(), target.address().getHostAddress(), target.port(), info, loop.nowMs());
        boolean isQueued = loop.offer(() -> {
            if (!subscribe(target, client, info.principal(), poll)) {
                onUnsubscribedPoll(list);
            }
        });
        if (!isQueued) {
            // The loop is overloaded. The client subscribes again with its next poll.
            rejected.increment();
            onUnsubscribedPoll(list);
        }
    }

    /** The client gets no push, so drains wait for its next poll. */
    private void onUnsubscribedPoll(ServiceSnapshot list) {
        unsubscribed.onResponse(list, switches.cacheMs());
    }

    /** Returns whether the client has a subscription now. */
    private boolean subscribe(Target target, Supplier<Client> client, String principal, Poll poll) {
        // The permission may have ended since the request was authorized.
        if (!poll.readable().test(target.service())) {
            return false;
        }
        polled.onPoll(target.service(), switches.cacheMs());
        UdpSubscription present = subscriptions.get(target);
        try {
            if (present == null) {
                start(target, client, poll, reserve(target, principal));
            } else {
                present.renew(loop.nowMs(), poll);
                // So that the client is not removed as idle.
                Client unused = client.get();
            }
            return true;
        } catch (RegistryException full) {
            log.debug("{} is not subscribed: {}", target, full.getMessage());
            rejected.increment();
            return false;
        }
    }

    /** Reserves the memory of a subscription, and throws RESOURCE_EXHAUSTED if a limit does not allow another one. */
    private Budget.Reservation reserve(Target target, String principal) {
        if (subscriptions.size() >= maxSubscriptions) {
            throw RegistryException.exhausted("UDP subscriptions", maxSubscriptions, "raise max-udp-subscribers");
        }
        Budget.Reservation reserved = memory.reservation(principal);
        reserved.add(SUBSCRIPTION_BYTES
                + 2 * Budget.bytes(target.clusters())
                + (target.clusters().isEmpty() ? 0 : DATAGRAM_BYTES));
        return reserved;
    }

    private void start(Target target, Supplier<Client> client, Poll poll, Budget.Reservation reserved) {
        InetSocketAddress address = new InetSocketAddress(target.address(), target.port());
        UdpSubscription subscription = new UdpSubscription(this, address, loop.nowMs(), poll, reserved);
        UdpEncoder encoder = new UdpEncoder(
                target.clusters(),
                target.view().healthyOnly(),
                switches.cacheMs(),
                limits,
                serial::incrementAndGet,
                fanout.clock());
        boolean mayHaveMissedPushes = awaited.isFirstInterval() || propagation.isInDoubt(target.service());
        try {
            subscription.start(
                    fanout.open(client.get(), encoder, subscription),
                    target.service(),
                    View.of(target.view().clusters(), false),
                    mayHaveMissedPushes ? Outbox.HAVE_NOTHING : poll.revision());
        } catch (RegistryException full) {
            subscription.end();
            throw full;
        }
        subscriptions.put(target, subscription);
        if (ticks == null) {
            ticks = loop.every(TICK_MS, this::tick);
        }
    }

    /** Ends the subscriptions whose last poll would be rejected for its permissions now. */
    public void reauthorize() {
        loop.execute(() -> endIf(
                (target, subscription) -> !subscription.lastPoll().readable().test(target.service())));
    }

    boolean isEnabled() {
        return switches.isPushEnabled();
    }

    long nowMs() {
        return loop.nowMs();
    }

    /** Sends a datagram. If the socket buffer is full, the datagram is lost and repeated later. */
    void send(InetSocketAddress address, byte[] bytes) {
        try {
            open().send(address, bytes);
        } catch (IOException failure) {
            log.debug("datagram to {} not sent: {}", address, failure.toString());
        }
    }

    private UdpSocket open() throws IOException {
        UdpSocket present = socket;
        if (present == null) {
            present = UdpSocket.open(source, loop, this::onReceipt);
            socket = present;
        }
        return present;
    }

    /** The acknowledgements that subscriptions wait for. Several subscriptions of a client may share a datagram. */
    SetMultimap<UdpSocket.Receipt, UdpSubscription> expected() {
        return expected;
    }

    private void onReceipt(UdpSocket.Receipt receipt) {
        expected.removeAll(receipt).forEach(UdpSubscription::acknowledged);
    }

    private void tick() {
        if (socket != null) {
            socket.catchUp();
        }
        long nowMs = loop.nowMs();
        endIf((target, subscription) -> isGone(subscription, nowMs));
        subscriptions.values().forEach(subscription -> subscription.repeatIfLost(nowMs));
        if (subscriptions.isEmpty() && ticks != null) {
            ticks.cancel();
            ticks = null;
        }
    }

    /**
     * After an empty list, a client backs off, so a missing poll says little. A missing acknowledgement then ends the
     * subscription, or drains would wait a minute for a client that has stopped.
     */
    private boolean isGone(UdpSubscription subscription, long nowMs) {
        long lateMs = nowMs - subscription.polledAtMs() - GRACE_MS;
        boolean isBackingOff = subscription.lastPoll().isEmpty()
                && lateMs <= PolledServices.BACKOFF_MS
                && subscription.unconfirmedForMs(nowMs) < PROMPT_ACK_MS;
        return lateMs > switches.cacheMs() && !isBackingOff;
    }

    private void endIf(BiPredicate<Target, UdpSubscription> hasEnded) {
        for (Map.Entry<Target, UdpSubscription> entry : new ArrayList<>(subscriptions.entrySet())) {
            if (hasEnded.test(entry.getKey(), entry.getValue())) {
                subscriptions.remove(entry.getKey());
                entry.getValue().end();
            }
        }
    }

    @Override
    public void close() {
        loop.execute(() -> {
            if (ticks != null) {
                ticks.cancel();
            }
            if (socket != null) {
                socket.close();
            }
        });
    }
}
