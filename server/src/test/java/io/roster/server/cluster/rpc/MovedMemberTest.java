// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.roster.proto.cluster.v1.DurableLogGrpc;
import io.roster.proto.cluster.v1.LogAnswer;
import io.roster.proto.cluster.v1.LogCall;
import io.roster.server.cluster.member.Member;
import io.roster.server.fixture.Loopback;
import io.roster.server.transport.netty.NettyEventLoops;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member restarts at another address, which DNS does not have yet. */
class MovedMemberTest {

    @ParameterizedTest
    @ValueSource(longs = {40, -40})
    void callsGoToTheNewRunWhateverItsClockShows(long days) throws IOException {
        Server moved = NettyServerBuilder.forAddress(new InetSocketAddress(Loopback.address("127.0.0.3"), 0))
                .addService(new DurableLogGrpc.DurableLogImplBase() {
                    @Override
                    public void call(LogCall call, StreamObserver<LogAnswer> response) {
                        response.onNext(LogAnswer.getDefaultInstance());
                        response.onCompleted();
                    }
                })
                .build()
                .start();
        try (NettyEventLoops loops = new NettyEventLoops(1, 100)) {
            GrpcTransport transport = new GrpcTransport(
                    new Member("localhost", moved.getPort()), loops, null, new ReleaseCheck(), List.of());
            var former = new CallerAddresses.Run(1_800_000_000_000L, "127.0.0.2");

            transport.onCall(former);
            transport.onCall(new CallerAddresses.Run(
                    former.startMs() + Duration.ofDays(days).toMillis(), "127.0.0.3"));
            // A call of the former run arrives late.
            transport.onCall(former);

            assertThat(transport.callLog(LogCall.getDefaultInstance(), 30_000)).succeedsWithin(Duration.ofSeconds(30));
            transport.close();
        } finally {
            moved.shutdownNow();
        }
    }
}
