// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Attributes;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.embedded.EmbeddedChannel;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2CodecUtil;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2ConnectionHandlerBuilder;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2FrameAdapter;
import io.roster.server.loop.ManualLoops;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class KeepAliveTest {

    private static final byte[] SETTINGS = {0, 0, 0, 4, 0, 0, 0, 0, 0};
    private static final byte[] PING_ANSWER = {0, 0, 8, 6, 1, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, (byte) 0xDE, (byte) 0xAD};
    private static final int TYPE = 3;
    private static final int PING = 6;

    private final ManualLoops loops = new ManualLoops(1);
    private final KeepAlive keepAlive = new KeepAlive(loops.all());
    private final EmbeddedChannel channel = connect();

    private EmbeddedChannel connect() {
        EmbeddedChannel channel = new EmbeddedChannel(new Http2ConnectionHandlerBuilder()
                .server(true)
                .frameListener(new Http2FrameAdapter())
                .build());
        loops.get(0).runHere(() -> keepAlive.add(GrpcConnection.of(Attributes.EMPTY), channel));
        channel.writeInbound(Http2CodecUtil.connectionPrefaceBuf(), Unpooled.wrappedBuffer(SETTINGS));
        channel.releaseOutbound();
        return channel;
    }

    @Test
    void aSilentConnectionIsPingedAndThenClosed() {
        loops.advance(7_500);
        assertThat(pings()).isZero();
        loops.advance(2_500);
        assertThat(pings()).isEqualTo(1);
        assertThat(channel.isOpen()).isTrue();
        loops.advance(3_000);
        channel.runPendingTasks();
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void aConnectionThatAnswersStaysOpen() {
        for (int i = 0; i < 5; i++) {
            loops.advance(10_500);
            assertThat(pings()).isEqualTo(1);
            channel.writeInbound(Unpooled.wrappedBuffer(PING_ANSWER));
        }
        channel.runPendingTasks();
        assertThat(channel.isOpen()).isTrue();
    }

    @Test
    void aConnectionThatCannotBePingedIsClosed() {
        EmbeddedChannel withoutHandler = new EmbeddedChannel();

        new KeepAlive(loops.all()).add(GrpcConnection.of(Attributes.EMPTY), withoutHandler);
        withoutHandler.runPendingTasks();

        assertThat(withoutHandler.isOpen()).isFalse();
    }

    @Test
    void clientsThatConnectedTogetherArePingedAFewAtATime() {
        List<EmbeddedChannel> all = Stream.generate(this::connect).limit(500).toList();
        loops.advance(8_000);

        IntSummaryStatistics perMs = new IntSummaryStatistics();
        for (int ms = 0; ms < 1_100; ms++) {
            loops.advance(1);
            perMs.accept(all.stream().mapToInt(KeepAliveTest::pings).sum());
        }

        assertThat(perMs.getSum()).isEqualTo(500);
        assertThat(perMs.getMax()).isLessThan(20);
    }

    @Test
    void aBusyLoopSendsEachPingByItsNextCheck() {
        List<EmbeddedChannel> all = Stream.generate(this::connect).limit(500).toList();
        loops.advance(8_000);

        for (int turn = 0; turn < 11; turn++) {
            loops.freeze(100);
        }

        assertThat(all).allMatch(each -> pings(each) == 1);
    }

    private int pings() {
        return pings(channel);
    }

    private static int pings(EmbeddedChannel channel) {
        int pings = 0;
        for (ByteBuf frame = channel.readOutbound(); frame != null; frame = channel.readOutbound()) {
            pings += frame.getByte(TYPE) == PING ? 1 : 0;
            frame.release();
        }
        return pings;
    }
}
