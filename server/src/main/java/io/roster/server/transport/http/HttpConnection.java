// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.http;

import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.channel.socket.ChannelInputShutdownEvent;
import io.grpc.netty.shaded.io.netty.channel.socket.DuplexChannel;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpContent;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderValues;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpObject;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponseStatus;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpUtil;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpVersion;
import io.grpc.netty.shaded.io.netty.handler.codec.http.LastHttpContent;
import io.grpc.netty.shaded.io.netty.util.ReferenceCountUtil;
import io.roster.server.transport.ConnectionMemory;
import io.roster.server.transport.netty.Connections;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection of the main port. It reads a request completely, within limits, and reads the next one when the response is
 * written. Confined to its loop, except for the methods that say otherwise.
 */
@SuppressWarnings("FutureReturnValueIgnored") // Nothing depends on the result of closing.
final class HttpConnection extends ChannelInboundHandlerAdapter {

    private static final Logger log = LoggerFactory.getLogger(HttpConnection.class);

    /**
     * How long the rest of a refused request is ignored before the connection is closed. If it were closed while the client sends,
     * the client would lose the response.
     */
    private static final long REFUSED_MS = 10_000;

    /** The heap of a connection with a short request, by estimate. */
    static final int BYTES = 5 << 10;

    private final HttpConnections all;
    private final RequestHandler handler;
    private final Channel channel;

    /** With HTTP/2, that of the whole connection. */
    private final ConnectionMemory.Charge charge;

    /** Whether {@link #charge} counts the present request as running. */
    private boolean isRunning;

    /** The request that is read or answered. */
    private @Nullable Exchange exchange;

    /** What has arrived of its body; null if it is complete. */
    private @Nullable RequestBody body;

    /** Whether the request waits for the end of its response. */
    private volatile boolean isAnswering;

    /** Whether a part of the response waits for the client to read. */
    private volatile boolean isWriting;

    /** Whether the connection is closed after the present response. */
    private boolean isLast;

    private boolean isVersion10;

    /** Whether the rest of the input is ignored. */
    private boolean isRefused;

    /** Whether a refused request has arrived completely. */
    private boolean isRead;

    /** Ends the present request if it does not arrive in time; null if it has as much time as it needs. */
    private @Nullable Future<?> timeLimit;

    /**
     * What has arrived after the present request; null if nothing has. While something waits, the connection reads no more, so
     * this is not more than one read returns.
     */
    private @Nullable Queue<HttpObject> waiting;

    private boolean isReadingWaiting;

    /** Sends the response that is held back; null if there is none. */
    private volatile @Nullable Runnable held;

    /** When bytes have last arrived, in seconds; see {@link HttpConnections#now}. */
    private volatile int readAt;

    /** When the last complete request has arrived or a part of its response was written, in seconds. */
    private volatile int progressAt;

    HttpConnection(HttpConnections all, RequestHandler handler, Channel channel, ConnectionMemory.Charge charge) {
        this.all = all;
        this.handler = handler;
        this.channel = channel;
        this.charge = charge;
        this.readAt = all.now();
        this.progressAt = readAt;
    }

    /** Thread: any. */
    Channel channel() {
        return channel;
    }

    /** Thread: any. */
    ConnectionMemory.Charge charge() {
        return charge;
    }

    private void setRunning(boolean next) {
        if (isRunning != next) {
            isRunning = next;
            charge.countRunning(next ? 1 : -1);
        }
    }

    /** Whether the request that is being answered has the method HEAD. */
    boolean isHeadRequest() {
        return exchange != null && exchange.method().equals("HEAD");
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        all.add(this);
        context.fireChannelActive();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        all.remove(this);
        setRunning(false);
        endBody();
        if (waiting != null) {
            waiting.forEach(ReferenceCountUtil::release);
            waiting = null;
        }
        answerNow();
        context.fireChannelInactive();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        readAt = all.now();
        HttpObject part = (HttpObject) message;
        if (isRefused) {
            ReferenceCountUtil.release(part);
            if (part instanceof LastHttpContent) {
                isRead = true;
                if (!isWriting) {
                    channel.close();
                }
            }
        } else if (isAnswering || waiting != null) {
            readLater(part);
        } else {
            read(part);
        }
    }

    private void readLater(HttpObject part) {
        if (waiting == null) {
            waiting = new ArrayDeque<>(4);
            channel.config().setAutoRead(false);
        }
        waiting.add(part);
    }

    private void read(HttpObject part) {
        try {
            if (part instanceof HttpRequest head) {
                exchange = new Exchange(this, handler, head);
                isLast = !HttpUtil.isKeepAlive(head);
                isVersion10 = head.protocolVersion().equals(HttpVersion.HTTP_1_0);
            }
            if (part.decoderResult().isFailure()) {
                throw handler.unreadable(part.decoderResult().cause());
            }
            if (part instanceof HttpRequest head && exchange != null) {
                begin(exchange, head);
            }
            if (part instanceof HttpContent content && exchange != null && body != null) {
                add(exchange, body, content);
            }
        } catch (HttpError refusal) {
            refuse(refusal);
        } finally {
            ReferenceCountUtil.release(part);
        }
    }

    private void begin(Exchange begun, HttpRequest head) {
        begun.target(RequestTarget.of(head.uri()));
        handler.check(begun, head);
        RequestBody expected = handler.newBody(begun, head);
        if (HttpUtil.is100ContinueExpected(head)) {
            channel.writeAndFlush(new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
        }
        body = expected;
    }

    private void add(Exchange begun, RequestBody whole, HttpContent part) {
        whole.add(part.content());
        if (part instanceof LastHttpContent) {
            endTimeLimit();
            body = null;
            progressAt = all.now();
            isAnswering = true;
            setRunning(true);
            begun.received(whole);
            handler.handle(begun);
        } else if (timeLimit == null && !whole.isKnown()) {
            // Its credentials may be in the body. All such requests share little memory.
            timeLimit = channel.eventLoop().schedule(this::refuseLateBody, handler.idleMs() / 2, TimeUnit.MILLISECONDS);
        }
    }

    private void refuseLateBody() {
        refuse(new HttpError(
                408,
                HttpError.Kind.OTHER,
                "the body has not arrived within " + handler.idleMs() / 2
                        + " ms; to get more time, send the credentials in a header",
                0));
    }

    private void endTimeLimit() {
        if (timeLimit != null) {
            timeLimit.cancel(false);
            timeLimit = null;
        }
    }

    /** Answers a request that has not arrived completely, ignores the rest of it, and closes the connection. */
    private void refuse(HttpError refusal) {
        endBody();
        isRefused = true;
        isLast = true;
        isAnswering = true;
        if (exchange == null) {
            channel.close();
        } else {
            exchange.guard(() -> {
                throw refusal;
            });
        }
    }

    private void endBody() {
        endTimeLimit();
        if (body != null) {
            body.release();
            body = null;
        }
    }

    /** The client will send nothing more. It may still read its response. */
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ChannelInputShutdownEvent && waiting == null) {
            endInput();
        }
        context.fireUserEventTriggered(event);
    }

    private void endInput() {
        isLast = true;
        if (!isAnswering || isRefused) {
            channel.close();
        } else {
            answerNow();
        }
    }

    /** Whether the connection, or the client's side of it, is closed. Thread: any. */
    boolean isClosed() {
        return !channel.isActive() || isInputShutdown();
    }

    private boolean isInputShutdown() {
        return channel instanceof DuplexChannel socket && socket.isInputShutdown();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
        HttpConnections.logFailure(channel, failure);
        context.close();
    }

    /**
     * The response is held back. If the client has left, it is sent at once, so that nothing waits for it any longer. Thread: any.
     *
     * @param answer sends it; has no effect if the request has its response
     */
    void holdBack(Runnable answer) {
        held = answer;
        if (isClosed()) {
            answerNow();
        }
    }

    private void answerNow() {
        Runnable answer = held;
        held = null;
        if (answer != null) {
            answer.run();
        }
    }

    /**
     * Sends the response to the present request, or its beginning. Thread: any.
     *
     * @param whenWritten called when the client has read it, or when the connection has ended
     */
    void begin(HttpResponse response, Runnable whenWritten) {
        run(() -> {
            held = null;
            isLast |= isVersion10 && !(response instanceof LastHttpContent);
            response.headers().set(HttpHeaderNames.DATE, all.date());
            if (isLast) {
                response.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
            } else if (isVersion10) {
                response.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.KEEP_ALIVE);
            }
            write(response, whenWritten);
        });
    }

    /** Sends a further part of the response; see {@link #begin}. Thread: any. */
    void send(HttpContent part, Runnable whenWritten) {
        run(() -> write(part, whenWritten));
    }

    private void run(Runnable writing) {
        if (channel.eventLoop().inEventLoop()) {
            writing.run();
            return;
        }
        try {
            channel.eventLoop().execute(writing);
        } catch (RejectedExecutionException stopped) {
            log.debug("{} gets no response: the server has stopped", channel.remoteAddress());
        }
    }

    private void write(HttpObject part, Runnable whenWritten) {
        isWriting = true;
        channel.writeAndFlush(part).addListener(written -> {
            isWriting = false;
            progressAt = all.now();
            whenWritten.run();
            if (!written.isSuccess()) {
                channel.close();
            } else if (part instanceof LastHttpContent) {
                end();
            }
        });
    }

    /** The response is written: reads the next request, or closes the connection. */
    private void end() {
        setRunning(false);
        if (isRefused && !isRead) {
            if (channel instanceof DuplexChannel socket && Connections.session(channel) == null) {
                socket.shutdownOutput();
            }
            channel.eventLoop().schedule((Runnable) channel::close, REFUSED_MS, TimeUnit.MILLISECONDS);
        } else if (isLast) {
            channel.close();
        } else {
            exchange = null;
            isAnswering = false;
            if (waiting != null && !isReadingWaiting) {
                readWaiting(waiting);
            }
        }
    }

    /** A response may be written at once. Then {@link #end} returns here, and this loop reads the next request. */
    private void readWaiting(Queue<HttpObject> parts) {
        isReadingWaiting = true;
        while (!isAnswering && !parts.isEmpty()) {
            read(parts.remove());
        }
        isReadingWaiting = false;
        if (parts.isEmpty()) {
            waiting = null;
            if (isInputShutdown()) {
                endInput();
            } else {
                channel.config().setAutoRead(true);
            }
        }
    }

    /**
     * Closes the connection if it was idle for too long. Thread: any.
     *
     * @param now the time in seconds
     */
    void closeIfIdle(int now, long idleSeconds) {
        if (!isAnswering && now - readAt >= idleSeconds) {
            channel.close();
        } else if (isWriting && now - progressAt >= idleSeconds) {
            Connections.closeNow(channel);
        }
    }

    /**
     * Makes room on a full port. It closes a connection that has not sent a complete request for a time, even if it sends one
     * byte now and then. It answers a request whose response is held back. Thread: any.
     *
     * @param now the time in seconds
     * @param incompleteSeconds the time for a complete request
     * @param heldSeconds the time for a response
     */
    void makeRoom(int now, int incompleteSeconds, int heldSeconds) {
        if (!isAnswering && now - progressAt >= incompleteSeconds) {
            channel.close();
        } else if (isAnswering && now - progressAt >= heldSeconds) {
            answerNow();
        }
    }
}
