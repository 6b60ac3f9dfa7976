// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.cluster;

import static io.roster.server.fixture.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.roster.proto.cluster.v1.ClusterGrpc;
import io.roster.proto.cluster.v1.DurableLogGrpc;
import io.roster.proto.cluster.v1.FeedMessage;
import io.roster.proto.cluster.v1.FollowRequest;
import io.roster.proto.cluster.v1.FollowerMessage;
import io.roster.proto.cluster.v1.LogAnswer;
import io.roster.proto.cluster.v1.LogCall;
import io.roster.proto.cluster.v1.LogStatus;
import io.roster.server.RosterServer;
import io.roster.server.fixture.Ports;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A server beside members that only report a format version. {@code RollingUpgradeIT} has the released servers. */
@Tag("cluster")
class OldMemberTest {

    private static final int RELEASE_0_8 = 7;
    private static final int RELEASE_0_9 = 8;

    @TempDir
    private Path folder;

    private final List<Integer> ports = List.of(Ports.free(), Ports.free(), Ports.free());
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    @Test
    void aServerDoesNotStartWhileTheUpgradeToThePreviousReleaseIsIncomplete() throws IOException {
        startMember(1, new AtomicInteger(RELEASE_0_9));
        startMember(2, new AtomicInteger(RELEASE_0_8));

        assertThatThrownBy(this::start)
                .hasMessageContainingAll(
                        name(2) + " is rejected",
                        "Upgrade all servers to 0.9 first",
                        "stop all servers and upgrade them together");
    }

    @Test
    void theOpenStreamOfAMemberEndsWhenItReportsAnOldVersion() throws Exception {
        AtomicInteger version = new AtomicInteger(RELEASE_0_9);
        startMember(2, version);
        start();
        Stream accepted = followAs(2);
        accepted.started().get();

        version.set(RELEASE_0_8);

        assertThat(accepted.ended().get().getDescription()).startsWith(name(2) + " is rejected");
        Stream next = followAs(2);
        assertThat(next.ended().get().getCode()).isEqualTo(Status.Code.FAILED_PRECONDITION);
        assertThat(next.started()).isCompletedExceptionally();

        version.set(RELEASE_0_9);

        eventually(() -> followAs(2)
                .started()
                .handle((start, failure) -> failure == null)
                .join());
    }

    private record Stream(CompletableFuture<FeedMessage> started, CompletableFuture<Status> ended)
            implements StreamObserver<FeedMessage> {

        @Override
        public void onNext(FeedMessage message) {
            started.complete(message);
        }

        @Override
        public void onError(Throwable failure) {
            started.completeExceptionally(failure);
            ended.complete(Status.fromThrowable(failure));
        }

        @Override
        public void onCompleted() {
            onError(Status.OK.asException());
        }
    }

    private Stream followAs(int member) {
        ManagedChannel channel = Grpc.newChannelBuilder(name(0), InsecureChannelCredentials.create())
                .build();
        opened.push(channel::shutdownNow);
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("roster-caller", Metadata.ASCII_STRING_MARSHALLER), "1 " + name(member));
        Stream stream = new Stream(new CompletableFuture<>(), new CompletableFuture<>());
        ClusterGrpc.newStub(channel)
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                .follow(stream)
                .onNext(FollowerMessage.newBuilder()
                        .setFollow(FollowRequest.newBuilder()
                                .setProtocolVersion(2)
                                .setMember(name(member))
                                .setEpoch(1))
                        .build());
        return stream;
    }

    private void startMember(int member, AtomicInteger version) throws IOException {
        Server server = NettyServerBuilder.forAddress(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), ports.get(member)))
                .addService(new DurableLogGrpc.DurableLogImplBase() {
                    @Override
                    public void call(LogCall call, StreamObserver<LogAnswer> response) {
                        response.onNext(LogAnswer.newBuilder()
                                .setStatus(LogStatus.newBuilder()
                                        .setVersion(version.get())
                                        .setCommitted(-1))
                                .build());
                        response.onCompleted();
                    }
                })
                .build()
                .start();
        opened.push(server::shutdownNow);
    }

    private void start() throws IOException {
        opened.push(RosterServer.builder()
                .port(0)
                .set(Setting.SHUTDOWN_GRACE, 0)
                .set(Setting.DURABLE, true)
                .set(Setting.DATA_DIR, folder)
                .set(Setting.CLUSTER_PORT, ports.get(0))
                .set(Setting.CLUSTER_MEMBERS, String.join(",", name(0), name(1), name(2)))
                .start());
    }

    private String name(int member) {
        return "127.0.0.1:" + ports.get(member);
    }
}
