// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.udp;

import io.roster.server.client.Client;
import io.roster.server.client.ClientInfo;
import io.roster.server.client.ClientManager;
import io.roster.server.core.model.Budget;
import io.roster.server.core.model.Limits;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.View;
import io.roster.server.core.state.AddressClients;
import io.roster.server.loop.EventLoop;
import io.roster.server.outcome.RegistryException;
import io.roster.server.protocol.nacos.model.JsonReader;
import io.roster.server.protocol.nacos.model.Switches;
import io.roster.server.push.AwaitedPolls;
import io.roster.server.push.Fanout;
import io.roster.server.push.Fanouts;
import io.roster.server.push.Outbox;
import io.roster.server.push.PolledServices;
import io.roster.server.push.Propagation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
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

    /** A client that runs acknowledges a datagram within this time, which includes the tick that reads the response. */
    private static final long PROMPT_ACK_MS = 1_500;

    private static final long TICK_MS = 500;

    /** Acknowledgements read in one tick. Further ones stay in the socket buffer; at worst a datagram is repeated. */
    private static final int ACKS_PER_TICK = 1_000;

    private static final int MAX_ACK_BYTES = 512;

    /** The memory of a subscription, by estimate. */
    private static final long SUBSCRIPTION_BYTES = 1_500;

    /** The memory of a datagram that is not acknowledged yet. Subscribers that select no clusters share theirs. */
    private static final long DATAGRAM_BYTES = 10_000;

    private final Fanout fanout;
    private final PolledServices polled;
    private final AwaitedPolls awaited;
    private final Propagation propagation;
    private final EventLoop loop;
    private final InetSocketAddress source;
    private final int maxSubscriptions;
    private final Budget memory;
    private final Limits limits;
    private final Switches switches;

    /** The id of the last datagram. JavaScript clients can represent the numbers exactly. */
    private final AtomicLong serial = new AtomicLong(System.currentTimeMillis());

    private final Map<Target, UdpSubscription> subscriptions = new HashMap<>();
    private final ByteBuffer incoming = ByteBuffer.allocate(MAX_ACK_BYTES);
    private @Nullable DatagramChannel channel;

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
     * @param maxSubscriptions the most subscriptions; further clients get no pushes and only poll
     * @param memory the limits for their memory, with the same effect
     */
    public UdpPush(
            Fanouts fanouts,
            PolledServices polled,
            AwaitedPolls awaited,
            Propagation propagation,
            Limits limits,
            Switches switches,
            InetSocketAddress source,
            int maxSubscriptions,
            Budget memory) {
        this.memory = memory;
        this.fanout = fanouts.all().get(0);
        this.polled = polled;
        this.awaited = awaited;
        this.propagation = propagation;
        this.loop = fanout.loop();
        this.limits = limits;
        this.switches = switches;
        this.source = source;
        this.maxSubscriptions = maxSubscriptions;
    }

    /**
     * Pushes each list that is newer than that of the poll. The subscription ends when the client stops polling.
     *
     * <p>If a client has got a push since its last poll, it discards the response to this one ({@code refreshOnly} in
     * {@code HostReactor}, Nacos 1.4). So one that may have lost its subscription meanwhile also gets this list as a push.
     *
     * @param info the description of the client for operators
     */
    public void subscribe(Target target, ClientManager clients, ClientInfo info, Poll poll) {
        Client client = AddressClients.of(
                clients, target.service(), target.address().getHostAddress(), target.port(), info, loop.nowMs());
        // An overloaded loop drops the subscription; the client subscribes again with its next poll.
        boolean unused = loop.offer(() -> subscribe(target, client, info.principal(), poll));
    }

    private void subscribe(Target target, Client client, String principal, Poll poll) {
        // The permission may have ended since the request was authorized.
        if (!poll.readable().test(target.service())) {
            return;
        }
        polled.onPoll(target.service(), switches.cacheMs());
        UdpSubscription present = subscriptions.get(target);
        if (present != null) {
            present.renew(loop.nowMs(), poll);
            return;
        }
        if (subscriptions.size() >= maxSubscriptions) {
            log.debug("{} is not subscribed: max-udp-subscribers {} reached", target, maxSubscriptions);
            return;
        }
        Budget.Reservation reserved = memory.reservation(principal);
        try {
            reserved.add(SUBSCRIPTION_BYTES
                    + 2 * Budget.bytes(target.clusters())
                    + (target.clusters().isEmpty() ? 0 : DATAGRAM_BYTES));
        } catch (RegistryException full) {
            log.debug("{} is not subscribed: {}", target, full.getMessage());
            return;
        }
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
        subscription.start(
                fanout.open(client, encoder, subscription),
                target.service(),
                View.of(target.view().clusters(), false),
                mayHaveMissedPushes ? Outbox.HAVE_NOTHING : poll.revision());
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
            open().send(ByteBuffer.wrap(bytes), address);
        } catch (IOException failure) {
            log.debug("datagram to {} not sent: {}", address, failure.toString());
        }
    }

    private DatagramChannel open() throws IOException {
        DatagramChannel present = channel;
        if (present == null) {
            present = DatagramChannel.open();
            present.bind(source);
            present.configureBlocking(false);
            channel = present;
        }
        return present;
    }

    private void tick() {
        readAcks();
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

    private void readAcks() {
        DatagramChannel present = channel;
        if (present == null) {
            return;
        }
        try {
            for (int i = 0; i < ACKS_PER_TICK; i++) {
                incoming.clear();
                SocketAddress sender = present.receive(incoming);
                if (sender == null) {
                    return;
                }
                byte[] bytes = new byte[incoming.flip().remaining()];
                incoming.get(bytes);
                onAck(sender, bytes);
            }
        } catch (IOException failure) {
            log.debug("acknowledgements not received: {}", failure.toString());
        }
    }

    private void onAck(SocketAddress sender, byte[] bytes) {
        long[] id = new long[1];
        try {
            JsonReader.read(bytes, (name, json) -> {
                if (name.equals("lastRefTime")) {
                    id[0] = json.wholeNumber(0);
                } else {
                    json.skip();
                }
            });
        } catch (IOException unreadable) {
            log.debug("{} has sent an unreadable acknowledgement", sender);
            return;
        }
        subscriptions.values().stream()
                .filter(subscription -> subscription.isAckOf(sender, id[0]))
                .findAny()
                .ifPresent(UdpSubscription::acknowledged);
    }

    @Override
    public void close() {
        loop.execute(() -> {
            if (ticks != null) {
                ticks.cancel();
            }
            try {
                if (channel != null) {
                    channel.close();
                }
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        });
    }
}
