// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.netty;

import com.google.common.base.Throwables;
import com.google.common.net.InetAddresses;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import io.roster.server.security.audit.LogText;
import io.roster.server.security.tls.RejectedCertificateException;
import io.roster.server.transport.RejectionCounter;
import org.slf4j.LoggerFactory;

/**
 * Logs the client certificates that a port rejects, at most one per second. Other failed handshakes are not logged,
 * because probes and scanners cause them all the time. It can be a handler of the listening socket. Thread: any.
 */
public final class RejectedCertificates extends ChannelInboundHandlerAdapter {

    private static final int MAX_REASON_LENGTH = 500;

    private final RejectionCounter rejected;

    /** @param port its name in the log, such as "the main port" */
    public RejectedCertificates(String port) {
        rejected = new RejectionCounter(
                LoggerFactory.getLogger(RejectedCertificates.class),
                "client certificates rejected on " + port,
                System::nanoTime);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object accepted) {
        watch((Channel) accepted);
        context.fireChannelRead(accepted);
    }

    /** Checks the connection's handshake when it closes. By then, a proxy has named the client. */
    public void watch(Channel connection) {
        var unused = connection.closeFuture().addListener(closed -> onClosed(connection));
    }

    private void onClosed(Channel connection) {
        SslHandler tls = connection.pipeline().get(SslHandler.class);
        Throwable failure = tls == null ? null : tls.handshakeFuture().cause();
        if (failure == null) {
            return;
        }
        for (Throwable cause : Throwables.getCausalChain(failure)) {
            if (cause instanceof RejectedCertificateException) {
                rejected.add(
                        InetAddresses.toAddrString(
                                Connections.client(connection).getAddress()),
                        LogText.of(String.valueOf(cause.getMessage()), MAX_REASON_LENGTH));
                return;
            }
        }
    }
}
