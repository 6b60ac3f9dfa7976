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
import io.roster.server.push.Fanout;
import io.roster.server.push.Fanouts;
import io.roster.server.push.Outbox;
import io.roster.server.push.ReturningSubscribers;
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
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Pushes lists by UDP to clients of the Nacos 1.x protocol, which subscribe by polling a list. The server
 * sends datagrams only to the address that the request's connection comes from. If it used the {@code clientIP} in the
 * request, an attacker could make it send traffic to a third party.
 *
 * <p>Thread: any for {@link #subscribe}, {@link #endAll} and {@link #close}; the rest is confined to one push loop. The
 * socket is opened for the first subscriber.
 */
public final class UdpPush implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(UdpPush.class);

    /** Clients poll again when the cache time has passed. The next request must arrive within this time after that. */
    private static final long GRACE_MS = 5_000;

    private static final long TICK_MS = 500;

    /** Acknowledgements read in one tick. Further ones stay in the socket buffer; at worst a datagram is repeated. */
    private static final int ACKS_PER_TICK = 1_000;

    private static final int MAX_ACK_BYTES = 512;

    /** The memory of a subscription, by estimate. */
    private static final long SUBSCRIPTION_BYTES = 1_500;

    /** The memory of a datagram that is not acknowledged yet. Subscribers that select no clusters share theirs. */
    private static final long DATAGRAM_BYTES = 10_000;

    private final Fanout fanout;
    private final ReturningSubscribers returning;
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
    private volatile EventLoop.@Nullable Timer ticks;

    /**
     * The address and the list of a subscription.
     *
     * @param clusters the clusters as the client wrote them
     */
    public record Target(InetAddress address, int port, ServiceName service, String clusters, View view) {}

    /**
     * @param source the address to send from
     * @param maxSubscriptions the most subscriptions; further clients get no pushes and only poll
     * @param memory the limits for their memory, with the same effect
     */
    public UdpPush(
            Fanouts fanouts,
            Limits limits,
            Switches switches,
            InetSocketAddress source,
            int maxSubscriptions,
            Budget memory) {
        this.memory = memory;
        this.fanout = fanouts.all().get(0);
        this.returning = fanouts.returning();
        this.loop = fanout.loop();
        this.limits = limits;
        this.switches = switches;
        this.source = source;
        this.maxSubscriptions = maxSubscriptions;
    }

    /**
     * Pushes each list that is newer than {@code have}. The subscription ends when the client stops polling.
     *
     * <p>If a client has got a push since its last poll, it discards the response to this one ({@code refreshOnly} in
     * {@code HostReactor}, Nacos 1.4). So one that may have lost its subscription meanwhile also gets this list as a push.
     *
     * @param info the description of the client for operators
     */
    public void subscribe(Target target, ClientManager clients, ClientInfo info, long have) {
        Client client = AddressClients.of(
                clients, target.service(), target.address().getHostAddress(), target.port(), info, loop.nowMs());
        // An overloaded loop drops the subscription; the client subscribes again with its next poll.
        boolean unused = loop.offer(() -> subscribe(target, client, info.principal(), have));
    }

    private void subscribe(Target target, Client client, String principal, long have) {
        returning.onPoll(switches.cacheMs());
        UdpSubscription present = subscriptions.get(target);
        if (present != null) {
            present.renew(loop.nowMs(), have);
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
        UdpSubscription subscription = new UdpSubscription(this, address, loop.nowMs(), reserved);
        UdpEncoder encoder = new UdpEncoder(
                target.clusters(),
                target.view().healthyOnly(),
                switches.cacheMs(),
                limits,
                serial::incrementAndGet,
                fanout.clock());
        subscription.start(
                fanout.open(client, encoder, subscription),
                target.service(),
                View.of(target.view().clusters(), false),
                returning.mayPollersHaveMissedPushes() ? Outbox.HAVE_NOTHING : have);
        subscriptions.put(target, subscription);
        if (ticks == null) {
            ticks = loop.every(TICK_MS, this::tick);
        }
    }

    /**
     * Permissions have changed. The callers of the subscriptions are not stored, so all subscriptions end; clients with
     * the permission subscribe again with their next poll. Any thread.
     */
    public void endAll() {
        loop.execute(() -> {
            if (!subscriptions.isEmpty()) {
                returning.onPollersLost();
            }
            subscriptions.values().forEach(UdpSubscription::end);
            subscriptions.clear();
        });
    }

    /** Any thread. */
    public boolean hasSubscribers() {
        return ticks != null;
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
        long lifetimeMs = switches.cacheMs() + GRACE_MS;
        for (Map.Entry<Target, UdpSubscription> entry : new ArrayList<>(subscriptions.entrySet())) {
            if (entry.getValue().isExpired(nowMs, lifetimeMs)) {
                subscriptions.remove(entry.getKey());
                entry.getValue().end();
            } else {
                entry.getValue().repeatIfLost(nowMs);
            }
        }
        if (subscriptions.isEmpty() && ticks != null) {
            ticks.cancel();
            ticks = null;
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
