// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.cluster;

import static io.roster.server.fixture.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.roster.proto.cluster.v1.ClusterGrpc;
import io.roster.proto.cluster.v1.DurableLogGrpc;
import io.roster.proto.cluster.v1.FeedMessage;
import io.roster.proto.cluster.v1.FeedStart;
import io.roster.proto.cluster.v1.FollowerMessage;
import io.roster.proto.cluster.v1.LogCall;
import io.roster.proto.cluster.v1.LogStatusRequest;
import io.roster.proto.v1.ListMembersRequest;
import io.roster.proto.v1.Member;
import io.roster.proto.v1.OperatorGrpc;
import io.roster.server.RosterServer;
import io.roster.server.fixture.Ports;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members without certificates recognize each other by their {@code token.key}. */
class ClusterKeyTest {

    private static final String KEY = "A".repeat(43) + '=';
    private static final String OTHER_KEY = "Q".repeat(43) + '=';

    @TempDir
    private Path folder;

    private final List<Integer> ports = List.of(Ports.free(), Ports.free());

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    @Test
    void callersWithoutTheKeyAreRefusedAlsoAfterARestart() throws Exception {
        List<RosterServer> servers = startBoth();
        assertThatStrangersAreRefused(0);
        assertThatStrangersAreRefused(1);

        servers.forEach(RosterServer::close);
        RosterServer first = start(0, KEY);
        assertThatStrangersAreRefused(0);

        awaitConnection(start(1, KEY));
        awaitConnection(first);
    }

    @Test
    void membersWithDifferentKeysGoOn() throws Exception {
        RosterServer first = start(0, KEY);
        awaitConnection(start(1, OTHER_KEY));
        awaitConnection(first);

        assertThat(DurableLogGrpc.newBlockingStub(channel(ports.get(0)))
                        .call(LogCall.newBuilder()
                                .setStatus(LogStatusRequest.getDefaultInstance())
                                .build())
                        .hasStatus())
                .isTrue();
    }

    @Test
    void aMemberThatHasLostTheKeyDoesNotStartUntilAllHaveItsNewOne() throws Exception {
        List<RosterServer> servers = startBoth();
        servers.get(1).close();

        assertThatThrownBy(() -> start(1, OTHER_KEY))
                .hasMessageContaining(name(0) + " accepts only servers with the token.key of the cluster")
                .hasMessageContaining("Copy that file");

        servers.get(0).close();
        start(0, OTHER_KEY);
        awaitConnection(start(1, OTHER_KEY));
    }

    @Test
    void aProgramOnThePortOfAnEndedMemberIsNoMemberAndCannotReuseProofs() throws Exception {
        List<RosterServer> servers = startBoth();
        servers.get(1).close();
        CompletableFuture<Metadata> received = new CompletableFuture<>();
        Server program = startFalseMember(received);

        Metadata proof = received.get();
        assertThat(members(servers.get(0)))
                .noneMatch(member -> member.getVersion().equals("false"));

        program.shutdownNow().awaitTermination();
        start(1, KEY);
        assertThat(call(0, ClusterGrpc.getFollowMethod(), proof)).isEqualTo(Status.Code.PERMISSION_DENIED);
        assertThat(call(1, ClusterGrpc.getFollowMethod(), proof)).isEqualTo(Status.Code.UNAUTHENTICATED);
    }

    /**
     * Answers as the second member would.
     *
     * @param received completes with the headers of the first call that the caller ends
     */
    private Server startFalseMember(CompletableFuture<Metadata> received) throws IOException {
        FeedStart.Builder start = FeedStart.newBuilder()
                .setProtocolVersion(2)
                .setMember(name(1))
                .setParts(1)
                .setVersion("false");
        Server program = NettyServerBuilder.forAddress(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), ports.get(1)))
                .addService(ServerServiceDefinition.builder(ClusterGrpc.SERVICE_NAME)
                        .addMethod(ClusterGrpc.getFollowMethod(), (call, headers) -> {
                            call.sendHeaders(new Metadata());
                            call.sendMessage(
                                    FeedMessage.newBuilder().setStart(start).build());
                            return new ServerCall.Listener<FollowerMessage>() {
                                @Override
                                public void onCancel() {
                                    received.complete(headers);
                                }
                            };
                        })
                        .build())
                .build()
                .start();
        opened.push(program::shutdownNow);
        return program;
    }

    private List<RosterServer> startBoth() throws IOException {
        List<RosterServer> servers = List.of(start(0, KEY), start(1, KEY));
        eventually(() -> Stream.of(0, 1)
                .allMatch(i -> data(i).resolve("token.key.required").toFile().length() > 0));
        return servers;
    }

    private RosterServer start(int member, String key) throws IOException {
        Files.writeString(Files.createDirectories(data(member)).resolve("token.key"), key);
        RosterServer server = RosterServer.builder()
                .port(0)
                .set(Setting.SHUTDOWN_GRACE, 0)
                .set(Setting.DURABLE, true)
                .set(Setting.DATA_DIR, data(member))
                .set(Setting.CLUSTER_PORT, ports.get(member))
                .set(Setting.CLUSTER_MEMBERS, name(0) + ',' + name(1))
                .start();
        opened.push(server);
        return server;
    }

    private Path data(int member) {
        return folder.resolve("data-" + member);
    }

    private String name(int member) {
        return "127.0.0.1:" + ports.get(member);
    }

    private void awaitConnection(RosterServer server) {
        eventually(
                () -> members(server).stream().anyMatch(member -> member.getState() == Member.State.STATE_CONNECTED));
    }

    private List<Member> members(RosterServer server) {
        return OperatorGrpc.newBlockingStub(channel(server.grpcPort()))
                .listMembers(ListMembersRequest.getDefaultInstance())
                .getMembersList();
    }

    private void assertThatStrangersAreRefused(int member) {
        assertThat(Stream.of(ClusterGrpc.getServiceDescriptor(), DurableLogGrpc.getServiceDescriptor())
                        .flatMap(service -> service.getMethods().stream())
                        .map(method -> call(member, method, new Metadata())))
                .containsOnly(Status.Code.PERMISSION_DENIED);
    }

    /** Opens a call on a cluster port, sends no message, and returns how the server ends it. */
    private <Q, R> Status.Code call(int member, MethodDescriptor<Q, R> method, Metadata headers) {
        CompletableFuture<Status.Code> end = new CompletableFuture<>();
        ClientCall<Q, R> call =
                channel(ports.get(member)).newCall(method, CallOptions.DEFAULT.withDeadlineAfter(1, TimeUnit.MINUTES));
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        end.complete(status.getCode());
                    }
                },
                headers);
        call.halfClose();
        return end.join();
    }

    private Channel channel(int port) {

        ManagedChannel channel =
                NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
        opened.push(channel::shutdownNow);
        return channel;
    }
}
