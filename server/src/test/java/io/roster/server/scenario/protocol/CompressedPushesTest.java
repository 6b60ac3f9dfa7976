// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.ClientStreamTracer;
import io.grpc.Codec;
import io.grpc.DecompressorRegistry;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.roster.proto.v1.RegistryGrpc;
import io.roster.proto.v1.ServerMessage;
import io.roster.proto.v1.WatchRequest;
import io.roster.server.fixture.client.ReceivedStream;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Real gRPC clients unpack what the server has compressed once for all of them. */
class CompressedPushesTest extends Sites {

    private static final int INSTANCES = 50;
    private static final int SUBSCRIBERS = 30;

    /** A list, and its bytes on the network. */
    private record Received(ServerMessage message, long bytes) {}

    private Received firstList(ManagedChannel channel) throws InterruptedException {
        AtomicLong bytes = new AtomicLong();
        CallOptions counted = CallOptions.DEFAULT.withStreamTracerFactory(new ClientStreamTracer.Factory() {
            @Override
            public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
                return new ClientStreamTracer() {
                    @Override
                    public void inboundWireSize(long more) {
                        bytes.addAndGet(more);
                    }
                };
            }
        });
        ReceivedStream<ServerMessage> pushes = new ReceivedStream<>();
        ClientCalls.asyncServerStreamingCall(
                channel.newCall(RegistryGrpc.getWatchMethod(), counted),
                WatchRequest.newBuilder().setService(Site.service("orders")).build(),
                pushes);
        return new Received(pushes.next(), bytes.get());
    }

    private ManagedChannel channel(Site site, DecompressorRegistry encodings) {
        ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", site.port())
                .usePlaintext()
                .decompressorRegistry(encodings)
                .build();
        opened(channel::shutdownNow);
        return channel;
    }

    @Test
    void aLongListIsCompressedIfManySubscribeAndOnlyForThoseThatTakeIt() throws Exception {
        Site site = site("one");
        for (int port = 1; port <= INSTANCES; port++) {
            site.register("orders", port);
        }
        ManagedChannel withGzip = channel(site, DecompressorRegistry.getDefaultInstance());

        List<Received> lists = new ArrayList<>();
        for (int i = 0; i < SUBSCRIBERS; i++) {
            lists.add(firstList(withGzip));
        }
        Received plain =
                firstList(channel(site, DecompressorRegistry.emptyInstance().with(Codec.Identity.NONE, false)));

        assertThat(plain.message().getSnapshot().getInstancesList()).hasSize(INSTANCES);
        assertThat(plain.bytes()).isEqualTo(plain.message().getSerializedSize());
        assertThat(lists).extracting(Received::message).containsOnly(plain.message());
        assertThat(lists.get(0).bytes()).isEqualTo(plain.bytes());
        assertThat(lists.get(SUBSCRIBERS - 1).bytes()).isLessThan(plain.bytes() / 5);
    }
}
