// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.probe;

import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.SimpleChannelInboundHandler;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.FullHttpRequest;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpContent;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderValues;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpMethod;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpObject;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponse;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpVersion;
import io.grpc.netty.shaded.io.netty.handler.codec.http.LastHttpContent;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.roster.server.core.model.HealthCheck;
import io.roster.server.health.probe.ProbeResult.Outcome;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Sends one HTTP request. The status of the response is the result; its content is skipped, and redirects are not followed.
 */
@SuppressWarnings("FutureReturnValueIgnored") // A failed write ends the connection, which ends the probe.
final class HttpProbeHandler extends SimpleChannelInboundHandler<HttpObject> {

    /** The connection is closed if the content is longer, or takes longer after the status. */
    private static final int MAX_CONTENT_BYTES = 64 * 1_024;

    private static final long MAX_CONTENT_MS = 500;

    private static final int CONTINUE = 100;
    private static final int OK = 200;

    private final Probe probe;
    private final Authority authority;
    private final @Nullable ProbeTls tls;
    private int contentBytes;

    HttpProbeHandler(Probe probe, @Nullable ProbeTls tls) {
        this.probe = probe;
        this.authority = probe.authority();
        this.tls = tls;
    }

    /** Sends the request on a connection that is open. */
    void send(ChannelHandlerContext context) {
        HealthCheck check = probe.check();
        FullHttpRequest request = new DefaultFullHttpRequest(
                HttpVersion.HTTP_1_1, HttpMethod.valueOf(check.http().method()), check.target(), Unpooled.EMPTY_BUFFER);
        request.headers()
                .set(HttpHeaderNames.HOST, authority.text())
                .set(HttpHeaderNames.USER_AGENT, "roster-health-check")
                .set(HttpHeaderNames.ACCEPT, "*/*")
                .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
        check.http().headers().forEach(request.headers()::set);
        context.writeAndFlush(request);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        if (context.channel().isActive()) {
            send(context);
        }
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        send(context);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, HttpObject part) {
        if (part.decoderResult().isFailure()) {
            probe.end(Outcome.FAILED, "the response is not HTTP");
            context.close();
            return;
        }
        if (part instanceof HttpResponse response) {
            int status = response.status().code();
            if (status >= CONTINUE && status < OK) {
                return;
            }
            probe.end(probe.check().http().accepts(status) ? Outcome.PASSED : Outcome.FAILED, "HTTP status " + status);
            if (!(part instanceof LastHttpContent)) {
                context.executor().schedule(() -> context.close(), MAX_CONTENT_MS, TimeUnit.MILLISECONDS);
            }
        }
        if (part instanceof HttpContent content) {
            contentBytes += content.content().readableBytes();
            if (contentBytes > MAX_CONTENT_BYTES || part instanceof LastHttpContent) {
                context.close();
            }
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (tls != null && event instanceof SslHandshakeCompletionEvent handshake) {
            tls.onFailure(handshake.cause());
        }
        context.fireUserEventTriggered(event);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        if (tls != null) {
            tls.onClosed();
        }
        probe.endDropped("the instance closed the connection without a response");
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
        if (tls != null) {
            tls.onFailure(failure);
            tls.onClosed();
        }
        probe.endDropped("the connection failed: " + failure.getClass().getSimpleName());
        context.close();
    }
}
