// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.probe;

import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.SimpleChannelInboundHandler;
import io.roster.server.health.probe.ProbeResult;
import java.util.concurrent.TimeUnit;

/** Passes when the connection is open. For crash detection, it first waits whether the other side drops it. */
@SuppressWarnings("FutureReturnValueIgnored") // The probe gets the result.
final class TcpProbeHandler extends SimpleChannelInboundHandler<Object> {

    /** A port proxy or sidecar runs next to its application, and finds out within milliseconds that it is gone. */
    private static final long WATCH_MS = 200;

    private final Probe probe;

    TcpProbeHandler(Probe probe) {
        this.probe = probe;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        if (probe.watchesConnection()) {
            context.executor().schedule(() -> pass(context), WATCH_MS, TimeUnit.MILLISECONDS);
        } else {
            pass(context);
        }
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, Object data) {
        pass(context);
    }

    private void pass(ChannelHandlerContext context) {
        probe.end(ProbeResult.Outcome.PASSED, "connected");
        context.close();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        probe.endDropped("connected");
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
        context.close();
    }
}
