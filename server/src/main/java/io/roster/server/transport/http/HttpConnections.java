// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.http;

import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.handler.codec.DateFormatter;
import io.grpc.netty.shaded.io.netty.handler.ssl.NotSslRecordException;
import io.roster.server.loop.EventLoop;
import io.roster.server.transport.netty.Connections;
import java.util.Date;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connections of the main port. It accepts no more than a maximum; further ones wait. It closes idle connections, earlier if
 * the port is full. A handler of the listening socket. Thread: any.
 */
@SuppressWarnings("FutureReturnValueIgnored") // Nothing depends on the result of closing.
final class HttpConnections extends ChannelInboundHandlerAdapter {

    private static final Logger log = LoggerFactory.getLogger(HttpConnections.class);

    private static final long CHECK_MS = 1_000;

    /** When the port is full, idle connections are closed after this time, so that new ones can be accepted. */
    private static final int IDLE_WHEN_FULL_S = 2;

    /** The time for a complete request when the port is full. */
    private static final int INCOMPLETE_WHEN_FULL_S = 5;

    /** How long a response is held back when the port is full: the client may have left without a sign. */
    private static final int HELD_WHEN_FULL_S = 2;

    private final int max;
    private final long idleSeconds;
    private final Set<HttpConnection> open = ConcurrentHashMap.newKeySet();
    private final AtomicInteger count = new AtomicInteger();
    private volatile boolean isAccepting;
    private volatile @Nullable Channel listener;
    private volatile int now;
    private volatile String date = dateOfNow();

    /**
     * @param max further connections wait to be accepted
     * @param idleMs the time after which an idle connection is closed
     */
    HttpConnections(int max, long idleMs) {
        this.max = max;
        this.idleSeconds = Math.max(1, TimeUnit.MILLISECONDS.toSeconds(idleMs));
    }

    /** Starts to close idle connections; returns the timer. */
    EventLoop.Timer start(EventLoop loop) {
        return loop.every(CHECK_MS, this::check);
    }

    /** A clock in whole seconds, so that each read needs no system call. */
    int now() {
        return now;
    }

    /** The present time for the header Date. */
    String date() {
        return date;
    }

    void add(HttpConnection connection) {
        open.add(connection);
    }

    void remove(HttpConnection connection) {
        open.remove(connection);
    }

    /** Accepts connections from now on. */
    void accept() {
        isAccepting = true;
        updateAccepting();
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        listener = context.channel();
    }

    /** Passes an accepted connection on, or closes it. */
    @Override
    public void channelRead(ChannelHandlerContext context, Object accepted) {
        Channel connection = (Channel) accepted;

        if (count.incrementAndGet() >= max) {
            context.channel().config().setAutoRead(false);
        }
        Connections.whenLeft(connection, this::leave);
        context.fireChannelRead(connection);
    }

    /** Counts a request over HTTP/2 as a connection; returns false if there are too many. {@link #leave} must follow. */
    boolean enter() {
        return count.incrementAndGet() <= max;
    }

    void leave() {
        if (count.getAndDecrement() == max) {
            updateAccepting();
        }
    }

    /** On the loop of the listening socket, where connections are also counted; so the last update is right. */
    private void updateAccepting() {
        Channel socket = listener;
        if (socket == null) {
            return;
        }
        try {
            socket.eventLoop().execute(() -> socket.config().setAutoRead(isAccepting && count.get() < max));
        } catch (RejectedExecutionException stopped) {
            // The server accepts nothing any more.
            isAccepting = false;
        }
    }

    private void check() {
        int present = now + 1;
        now = present;
        date = dateOfNow();
        boolean isFull = count.get() >= max;
        for (HttpConnection connection : open) {
            connection.closeIfIdle(present, isFull ? IDLE_WHEN_FULL_S : idleSeconds);
            if (isFull) {
                connection.makeRoom(present, INCOMPLETE_WHEN_FULL_S, HELD_WHEN_FULL_S);
            }
        }
    }

    /** Accepts no more connections and closes the open ones. */
    void close() {
        isAccepting = false;
        open.forEach(connection -> connection.channel().close());
    }

    /** A connection is broken, or its TLS handshake has failed. */
    static void logFailure(Channel channel, Throwable failure) {
        if (failure instanceof Error) {
            log.error("a request of {} failed", channel.remoteAddress(), failure);
        } else {
            // The text of this failure contains the request, which may contain a password.
            boolean isPlainText = failure.getCause() instanceof NotSslRecordException;
            String reason = isPlainText ? "it does not use TLS" : failure.toString();
            log.debug("{} is disconnected: {}", channel.remoteAddress(), reason);
        }
    }

    @SuppressWarnings("JavaUtilDate")
    private static String dateOfNow() {
        return DateFormatter.format(new Date());
    }
}
