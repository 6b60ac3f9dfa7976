// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.roster.proto.cluster.v1.ClusterGrpc;
import io.roster.proto.cluster.v1.FeedMessage;
import io.roster.proto.cluster.v1.FollowRequest;
import io.roster.proto.cluster.v1.FollowerMessage;
import io.roster.proto.cluster.v1.Question;
import io.roster.proto.v1.AddMemberRequest;
import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.ConfigKey;
import io.roster.proto.v1.ForgetMemberRequest;
import io.roster.proto.v1.GetConfigRequest;
import io.roster.proto.v1.Instance;
import io.roster.proto.v1.ListConfigsRequest;
import io.roster.proto.v1.ListInstancesRequest;
import io.roster.proto.v1.OperatorGrpc;
import io.roster.proto.v1.PublishConfigRequest;
import io.roster.proto.v1.RegisterInstanceRequest;
import io.roster.proto.v1.RegistryGrpc;
import io.roster.proto.v1.RemoveMemberRequest;
import io.roster.proto.v1.ServiceRef;
import io.roster.server.RosterServer;
import io.roster.server.fixture.Ports;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Servers that are added to a cluster and removed from it while it works. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("cluster")
@Tag("gate")
class ChangingClusterTest {

    private static final ServiceRef SERVICE =
            ServiceRef.newBuilder().setName("orders").build();

    @TempDir
    private Path folder;

    private final List<RosterServer> servers = new ArrayList<>();
    private final List<ManagedChannel> channels = new ArrayList<>();

    @AfterEach
    void stop() {
        channels.forEach(ManagedChannel::shutdownNow);
        servers.forEach(RosterServer::close);
    }

    /** Starts a server with a file that contains these members. */
    private ManagedChannel start(int port, String... members) throws IOException {
        Path file = Files.write(folder.resolve("members-" + port), List.of(members));
        RosterServer server = RosterServer.builder()
                .port(0)
                .set(Setting.SHUTDOWN_GRACE, 0)
                .set(Setting.STARTUP_GRACE, 0)
                .set(Setting.DURABLE, true)
                .set(Setting.DATA_DIR, folder.resolve("data-" + port))
                .set(Setting.CLUSTER_PORT, port)
                .set(Setting.CLUSTER_MEMBERS, "file:" + file)
                .start();
        servers.add(server);
        ManagedChannel channel = Grpc.newChannelBuilder(
                        "127.0.0.1:" + server.grpcPort(), InsecureChannelCredentials.create())
                .build();
        channels.add(channel);
        return channel;
    }

    private static void register(ManagedChannel server, String ip, boolean isEphemeral) {
        var unused = RegistryGrpc.newBlockingStub(server)
                .registerInstance(RegisterInstanceRequest.newBuilder()
                        .setService(SERVICE)
                        .setInstance(Instance.newBuilder().setIp(ip).setPort(80).setEphemeral(isEphemeral))
                        .build());
    }

    private static List<String> addresses(ManagedChannel server) {
        return RegistryGrpc.newBlockingStub(server)
                .listInstances(
                        ListInstancesRequest.newBuilder().setService(SERVICE).build())
                .getInstancesList()
                .stream()
                .map(Instance::getIp)
                .toList();
    }

    private static void eventually(BooleanSupplier condition) throws InterruptedException {
        while (!isTrue(condition)) {
            TimeUnit.MILLISECONDS.sleep(50);
        }
    }

    /** A server that is opening the log asks its callers to try again. */
    private static boolean isTrue(BooleanSupplier condition) {
        try {
            return condition.getAsBoolean();
        } catch (StatusRuntimeException refusal) {
            assertThat(refusal.getStatus().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
            return false;
        }
    }

    @Test
    void aServerAloneBecomesTheFirstOfSeveral() throws Exception {
        int firstPort = Ports.free();
        int secondPort = Ports.free();
        String firstName = "127.0.0.1:" + firstPort;
        String secondName = "127.0.0.1:" + secondPort;
        ManagedChannel first = start(firstPort, firstName);
        register(first, "10.0.0.1", true);
        register(first, "10.0.0.2", false);

        OperatorGrpc.OperatorBlockingStub operator = OperatorGrpc.newBlockingStub(first);
        assertThat(operator.addMember(AddMemberRequest.newBuilder()
                                .setMember(secondName)
                                .build())
                        .getFailedList())
                .isEmpty();
        ManagedChannel second = start(secondPort, firstName, secondName);
        eventually(() -> addresses(second).equals(List.of("10.0.0.1", "10.0.0.2")));
        eventually(() -> {
            register(second, "10.0.0.3", true);
            return addresses(first).equals(List.of("10.0.0.1", "10.0.0.2", "10.0.0.3"));
        });

        assertThatThrownBy(() -> operator.forgetMember(
                        ForgetMemberRequest.newBuilder().setMember(secondName).build()))
                .hasMessageContaining("Only a lost member");
        assertThat(operator.removeMember(RemoveMemberRequest.newBuilder()
                                .setMember(secondName)
                                .build())
                        .getFailedList())
                .isEmpty();
        assertThat(folder.resolve("members-" + firstPort)).hasContent(firstName);
    }

    @Test
    void aServerThatStartsEmptyAndAloneDoesNotSayThatAConfigurationIsMissing() throws Exception {
        int firstPort = Ports.free();
        int secondPort = Ports.free();
        String[] members = {"127.0.0.1:" + firstPort, "127.0.0.1:" + secondPort};
        ManagedChannel first = start(firstPort, members);
        assertThat(refusalOfRead(first)).startsWith("UNAVAILABLE: the server is starting: waiting for a quorum");

        start(secondPort, members);

        eventually(() -> refusalOfRead(first).startsWith("NOT_FOUND"));
    }

    private static String refusalOfRead(ManagedChannel server) {
        GetConfigRequest request = GetConfigRequest.newBuilder()
                .setKey(ConfigKey.newBuilder().setDataId("db"))
                .build();
        return String.valueOf(assertThrows(
                        StatusRuntimeException.class,
                        () -> ConfigGrpc.newBlockingStub(server).get(request))
                .getMessage());
    }

    @Test
    void aQuestionOfANewerServerIsUnimplemented() throws Exception {
        int port = Ports.free();
        start(port, "127.0.0.1:" + port);
        ManagedChannel member = Grpc.newChannelBuilder("127.0.0.1:" + port, InsecureChannelCredentials.create())
                .build();
        channels.add(member);
        ClusterGrpc.ClusterBlockingStub calls = ClusterGrpc.newBlockingStub(member);

        assertThat(calls.ask(Question.newBuilder().setHeldRun(1).build()).next().hasClaims())
                .isTrue();
        assertThatThrownBy(() -> calls.ask(Question.getDefaultInstance()).next())
                .hasMessageStartingWith("UNIMPLEMENTED");
    }

    /** It is far above the limit that gRPC has for messages by default. */
    @Test
    void theLongestConfigurationReachesTheOtherServers() throws Exception {
        int firstPort = Ports.free();
        int secondPort = Ports.free();
        String[] members = {"127.0.0.1:" + firstPort, "127.0.0.1:" + secondPort};
        ManagedChannel first = start(firstPort, members);
        ManagedChannel second = start(secondPort, members);
        PublishConfigRequest longest = PublishConfigRequest.newBuilder()
                .setKey(ConfigKey.newBuilder().setDataId("longest"))
                .setContent("x".repeat(10 << 20))
                .build();

        // The first change creates the Raft log, once the members are connected.
        eventually(() -> isPublished(
                second, longest.toBuilder().setContent("short").setForce(true).build()));

        long revision = ConfigGrpc.newBlockingStub(second)
                .publish(longest.toBuilder().setForce(true).build())
                .getRevision();

        eventually(() ->
                ConfigGrpc.newBlockingStub(first)
                        .list(ListConfigsRequest.getDefaultInstance())
                        .getConfigsList()
                        .stream()
                        .anyMatch(config -> config.getRevision() == revision));
    }

    private static boolean isPublished(ManagedChannel server, PublishConfigRequest request) {
        return isTrue(() -> ConfigGrpc.newBlockingStub(server).publish(request).getRevision() > 0);
    }

    /** Sends the first message of a call and returns how the server ends the call. */
    private static Status follow(ManagedChannel cluster, FollowerMessage message) throws Exception {
        CompletableFuture<Status> ended = new CompletableFuture<>();
        StreamObserver<FollowerMessage> call = ClusterGrpc.newStub(cluster).follow(new StreamObserver<>() {
            @Override
            public void onNext(FeedMessage received) {}

            @Override
            public void onError(Throwable failure) {
                ended.complete(Status.fromThrowable(failure));
            }

            @Override
            public void onCompleted() {
                ended.complete(Status.OK);
            }
        });
        call.onNext(message);
        return ended.get(1, TimeUnit.MINUTES);
    }

    @Test
    void strangersOnTheClusterPortAreRefused() throws Exception {
        int port = Ports.free();
        ManagedChannel server = start(port, "127.0.0.1:" + port);
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            byte[] garbage = new byte[100_000];
            new Random(1).nextBytes(garbage);
            socket.getOutputStream().write(garbage);
        } catch (SocketException closed) {
            // The server may close the connection before it has received everything.
        }
        ManagedChannel cluster = Grpc.newChannelBuilder("127.0.0.1:" + port, InsecureChannelCredentials.create())
                .build();
        channels.add(cluster);
        FollowRequest request = FollowRequest.newBuilder()
                .setProtocolVersion(2)
                .setMember("10.0.0.9:7848")
                .build();
        assertThat(follow(
                                cluster,
                                FollowerMessage.newBuilder().setFollow(request).build())
                        .getDescription())
                .contains("10.0.0.9:7848 is not another member");
        String tooLong = "x".repeat(13 << 20);
        assertThat(follow(
                                cluster,
                                FollowerMessage.newBuilder()
                                        .setFollow(request.toBuilder().setMember(tooLong))
                                        .build())
                        .getCode())
                .isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
        register(server, "10.0.0.1", true);
        assertThat(addresses(server)).containsExactly("10.0.0.1");
    }
}
