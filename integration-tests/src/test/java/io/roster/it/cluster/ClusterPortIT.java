// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.roster.client.RosterClient;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.cluster.ClusterProcesses;
import io.roster.it.fixture.grpc.Http2Call;
import io.roster.it.fixture.security.SelfSignedCertificate;
import io.roster.it.fixture.server.RosterProcess;
import io.roster.proto.cluster.v1.ClusterGrpc;
import io.roster.proto.cluster.v1.FeedMessage;
import io.roster.proto.cluster.v1.FollowRequest;
import io.roster.proto.cluster.v1.FollowerMessage;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Connections to the cluster port that do not come from another server of the cluster. */
@Tag("cluster")
@Execution(ExecutionMode.CONCURRENT)
class ClusterPortIT {

    private static final int CONNECTIONS = 200;

    /** Half of the connections send so many. A server that kept them would run out of memory. */
    private static final int RANDOM_BYTES = 8 << 20;

    private static final int REPETITIONS = 16;

    private static final String CONNECTED = "is connected: its registrations are complete";

    private static final String STRANGER = "127.0.0.1:1";

    @Test
    void badInputIsRefusedAndNotKept() throws Exception {
        try (ClusterProcesses cluster = new ClusterProcesses(2)) {
            List<RosterProcess> members = List.of(cluster.server(0), cluster.server(1));
            members.forEach(member -> member.awaitLine(line -> line.contains(CONNECTED)));
            List<Socket> connections = new ArrayList<>();
            Random random = new Random(1);
            for (int i = 0; i < CONNECTIONS; i++) {
                Socket socket = new Socket(InetAddress.getLoopbackAddress(), cluster.clusterPort(0));
                socket.setSoTimeout((int) Timeouts.EVENT.toMillis());
                connections.add(socket);
                if (i % 2 == 0) {
                    sendRandomBytes(socket, random);
                } else {
                    sendHugeMessage(socket);
                }
            }
            for (Socket socket : connections) {
                socket.close();
            }
            try (RosterClient one = cluster.server(0).client().build();
                    RosterClient other = cluster.server(1).client().build()) {
                assertShared(one, other);
            }
            for (RosterProcess member : members) {
                // Before they first connect, the members report each other as not connected.
                assertThat(member.output().stream().dropWhile(line -> !line.contains(CONNECTED)))
                        .noneMatch(line -> line.contains("is not connected"));
            }
        }
    }

    /** The server must close the connection. The bytes are repeated, because the system's buffers may hold them once. */
    private static void sendRandomBytes(Socket socket, Random random) {
        byte[] bytes = new byte[RANDOM_BYTES];
        random.nextBytes(bytes);
        assertThatExceptionOfType(SocketException.class).isThrownBy(() -> {
            for (int i = 0; i < REPETITIONS; i++) {
                socket.getOutputStream().write(bytes);
            }
        });
    }

    /** Begins a call with a message of 2 GiB. The server must end the call as soon as it knows the length. */
    private static void sendHugeMessage(Socket socket) throws Exception {
        Http2Call call = new Http2Call(socket, ClusterGrpc.getFollowMethod().getFullMethodName());
        call.send(new byte[] {0, 0x7f, -1, -1, -1});
        call.send(new byte[10_000]);
        assertThat(call.awaitEnd()).startsWith("8 gRPC message exceeds maximum size");
    }

    private static void assertShared(RosterClient one, RosterClient other) {
        one.registerInstance("orders", "10.0.0.1", 80);
        await().atMost(Timeouts.EVENT)
                .until(() -> other.getAllInstances("orders").size() == 1);
    }

    @Test
    void onlyMembersWithACertificateOfTheClusterAreAccepted(@TempDir Path folder) throws Exception {
        SelfSignedCertificate member = SelfSignedCertificate.make(folder, "member");
        SelfSignedCertificate foreign = SelfSignedCertificate.make(folder, "foreign");
        try (ClusterProcesses cluster = new ClusterProcesses(
                        2,
                        "--tls-cert=" + member.certificate(),
                        "--tls-key=" + member.key(),
                        "--cluster-ca=" + member.certificate());
                RosterClient one =
                        cluster.server(0).client().tls(member.certificate()).build();
                RosterClient other =
                        cluster.server(1).client().tls(member.certificate()).build()) {
            Status ofForeign = follow(cluster.clusterPort(0), member, foreign);
            assertThat(ofForeign.getCode()).as("%s", ofForeign).isEqualTo(Status.Code.UNAVAILABLE);

            Status ofStranger = follow(cluster.clusterPort(0), member, member);
            assertThat(ofStranger.getCode()).as("%s", ofStranger).isEqualTo(Status.Code.FAILED_PRECONDITION);
            assertThat(ofStranger.getDescription()).contains(STRANGER + " is not another member of the cluster");
            cluster.server(0).awaitLine(line -> line.contains("was rejected on the cluster port: " + STRANGER));
            assertShared(one, other);
        }
    }

    /**
     * Asks for all registrations, in the name of a server that is not a member.
     *
     * @param shown the certificate of the caller
     * @return why the call has ended
     */
    private static Status follow(int port, SelfSignedCertificate trusted, SelfSignedCertificate shown)
            throws Exception {
        ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", port)
                .sslContext(GrpcSslContexts.forClient()
                        .trustManager(trusted.certificate().toFile())
                        .keyManager(shown.certificate().toFile(), shown.key().toFile())
                        .build())
                .build();
        try {
            CompletableFuture<Status> end = new CompletableFuture<>();
            ClusterGrpc.newStub(channel)
                    .follow(new EndObserver(end))
                    .onNext(FollowerMessage.newBuilder()
                            .setFollow(FollowRequest.newBuilder()
                                    .setProtocolVersion(2)
                                    .setMember(STRANGER)
                                    .setEpoch(1))
                            .build());
            return end.get(Timeouts.EVENT.toSeconds(), TimeUnit.SECONDS);
        } finally {
            channel.shutdownNow();
        }
    }

    /** Waits for the end of a call. Any message is an error. */
    private record EndObserver(CompletableFuture<Status> end) implements StreamObserver<FeedMessage> {

        @Override
        public void onNext(FeedMessage message) {
            end.completeExceptionally(new AssertionError("received " + message));
        }

        @Override
        public void onError(Throwable failure) {
            end.complete(Status.fromThrowable(failure));
        }

        @Override
        public void onCompleted() {
            end.complete(Status.OK);
        }
    }
}
