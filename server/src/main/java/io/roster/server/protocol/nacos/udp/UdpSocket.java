// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.udp;

import io.roster.server.loop.EventLoop;
import io.roster.server.loop.Threads;
import io.roster.server.protocol.nacos.model.JsonReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.Arrays;
import java.util.Queue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The socket that sends pushes and receives their acknowledgements. Linux's default buffer holds only 256 of these. So the
 * thread {@code roster-udp} reads them when they arrive. It may not get a processor during a large push, so the loop
 * also reads between its datagrams.
 *
 * <p>Thread: the loop calls all methods, and gets the acknowledgements. Reads are serialized by this object's lock.
 */
final class UdpSocket implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(UdpSocket.class);

    private static final int MAX_ACK_BYTES = 512;

    /** Room for thousands of acknowledgements while no thread runs. The operating system may grant less. */
    private static final int RECEIVE_BUFFER_BYTES = 4 << 20;

    /** Acknowledgements that wait for the loop, in about 10 MB. Further ones are dropped, and their pushes repeated. */
    private static final int MAX_WAITING = 50_000;

    /** The datagrams of one read, so that a flood does not hold the loop. Each push causes only one. */
    private static final int READ_AT_ONCE = 16;

    private final DatagramChannel channel;
    private final Selector selector;
    private final EventLoop loop;
    private final Consumer<Receipt> listener;
    private final ByteBuffer incoming = ByteBuffer.allocate(MAX_ACK_BYTES);
    private final Queue<Receipt> waiting = new LinkedBlockingQueue<>(MAX_WAITING);
    private final AtomicBoolean isDeliveryPlanned = new AtomicBoolean();

    /** A client's acknowledgement of the datagram with an id. */
    record Receipt(SocketAddress client, long id) {}

    private UdpSocket(DatagramChannel channel, Selector selector, EventLoop loop, Consumer<Receipt> listener) {
        this.channel = channel;
        this.selector = selector;
        this.loop = loop;
        this.listener = listener;
    }

    /** Binds the socket. The listener runs on the loop, and never within {@link #send}. */
    static UdpSocket open(InetSocketAddress source, EventLoop loop, Consumer<Receipt> listener) throws IOException {
        DatagramChannel channel = DatagramChannel.open();
        try {
            channel.setOption(StandardSocketOptions.SO_RCVBUF, RECEIVE_BUFFER_BYTES);
            channel.bind(source).configureBlocking(false);
            Selector selector = Selector.open();
            channel.register(selector, SelectionKey.OP_READ);
            UdpSocket socket = new UdpSocket(channel, selector, loop, listener);
            Threads.oneEach("roster-udp").execute(socket::readUntilClosed);
            return socket;
        } catch (IOException failure) {
            channel.close();
            throw failure;
        }
    }

    /** If the socket buffer is full, the datagram is lost. */
    void send(InetSocketAddress address, byte[] bytes) throws IOException {
        channel.send(ByteBuffer.wrap(bytes), address);
        read();
    }

    /** Delivers what has arrived, without waiting for the reading thread. */
    void catchUp() {
        read();
        deliver();
    }

    private void readUntilClosed() {
        try {
            while (selector.isOpen()) {
                selector.select(readable -> read());
            }
        } catch (ClosedSelectorException closed) {
            log.debug("the socket for UDP pushes is closed");
        } catch (IOException failure) {
            log.warn("acknowledgements of UDP pushes will be read late: {}", failure.toString());
        }
    }

    private synchronized void read() {
        try {
            for (int i = 0; i < READ_AT_ONCE; i++) {
                SocketAddress sender = channel.receive(incoming.clear());
                if (sender == null) {
                    return;
                }
                onDatagram(sender, Arrays.copyOf(incoming.array(), incoming.position()));
            }
        } catch (IOException failure) {
            log.debug("acknowledgements not received: {}", failure.toString());
        }
    }

    private void onDatagram(SocketAddress sender, byte[] bytes) {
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
        if (waiting.offer(new Receipt(sender, id[0])) && !isDeliveryPlanned.getAndSet(true)) {
            loop.execute(this::deliver);
        }
    }

    private void deliver() {
        isDeliveryPlanned.set(false);
        for (int left = waiting.size(); left > 0; left--) {
            listener.accept(waiting.remove());
        }
    }

    @Override
    public void close() {
        try {
            channel.close();
            selector.close();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
