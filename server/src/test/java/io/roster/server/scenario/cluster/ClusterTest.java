// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.google.common.util.concurrent.Uninterruptibles;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.roster.proto.v1.ClientKind;
import io.roster.proto.v1.ClientMessage;
import io.roster.proto.v1.DrainRequest;
import io.roster.proto.v1.DrainResponse;
import io.roster.proto.v1.Hello;
import io.roster.proto.v1.Instance;
import io.roster.proto.v1.InstanceKey;
import io.roster.proto.v1.ListInstancesRequest;
import io.roster.proto.v1.ListSubscribersRequest;
import io.roster.proto.v1.OperatorGrpc;
import io.roster.proto.v1.RegisterInstanceRequest;
import io.roster.proto.v1.RegistryGrpc;
import io.roster.proto.v1.RemoveOverrideRequest;
import io.roster.proto.v1.ResolveHeldRemovalsRequest;
import io.roster.proto.v1.ServerMessage;
import io.roster.proto.v1.ServiceRef;
import io.roster.proto.v1.SetOverrideRequest;
import io.roster.proto.v1.WatchRequest;
import io.roster.server.RosterServer;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.TestCertificates;
import io.roster.server.security.authentication.UsersText;
import io.roster.server.settings.ConfigException;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.slf4j.LoggerFactory;

/** Two servers that are connected over real ports. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("cluster")
@Tag("gate")
class ClusterTest {

    private static final ServiceRef SERVICE =
            ServiceRef.newBuilder().setName("orders").build();

    @TempDir
    private Path folder;

    private final List<RosterServer> servers = new ArrayList<>();

    @AfterEach
    void stop() {
        servers.forEach(RosterServer::close);
    }

    private RosterServer start(int port, String members, Map<Setting, Object> more) throws IOException {
        RosterServer.Builder builder = RosterServer.builder()
                .port(0)
                .set(Setting.SHUTDOWN_GRACE, 0)
                .set(Setting.STARTUP_GRACE, 0)
                .set(Setting.CLUSTER_PORT, port)
                .set(Setting.CLUSTER_MEMBERS, members);
        more.forEach(builder::set);
        RosterServer server = builder.start();
        servers.add(server);
        return server;
    }

    private Map<Setting, Object> certificate(TestCertificates authority, String name, Path trusted) {
        TestCertificates.Issued issued = authority.issue("CN=" + name);
        Map<Setting, Object> settings = new HashMap<>();
        settings.put(Setting.TLS_CERT, issued.certificateIn(folder.resolve(name + ".pem")));
        settings.put(Setting.TLS_KEY, issued.keyIn(folder.resolve(name + ".key")));
        settings.put(Setting.CLUSTER_CA, trusted);
        return settings;
    }

    /**
     * Registers an instance with one server and waits until the other one lists it, too; false if that takes too long.
     *
     * @param ofOne the authority of the certificate that the first server presents
     */
    private static boolean isShared(RosterServer one, RosterServer other, Path ofOne, Path ofOther, long timeoutMs)
            throws IOException {
        one.started().join();
        other.started().join();
        ManagedChannel toOne = channel(one, ofOne);
        ManagedChannel toOther = channel(other, ofOther);
        try {
            RegistryGrpc.newBlockingStub(toOne)
                    .registerInstance(RegisterInstanceRequest.newBuilder()
                            .setService(SERVICE)
                            .setInstance(Instance.newBuilder().setIp("10.0.0.1").setPort(80))
                            .build());
            long until = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
            while (System.nanoTime() < until) {
                int count = RegistryGrpc.newBlockingStub(toOther)
                        .listInstances(ListInstancesRequest.newBuilder()
                                .setService(SERVICE)
                                .build())
                        .getInstancesCount();
                if (count == 1) {
                    return true;
                }
            }
            return false;
        } finally {
            toOne.shutdownNow();
            toOther.shutdownNow();
        }
    }

    private static ManagedChannel channel(RosterServer server, Path trusted) throws IOException {
        return NettyChannelBuilder.forAddress("127.0.0.1", server.grpcPort())
                .sslContext(GrpcSslContexts.forClient()
                        .trustManager(trusted.toFile())
                        .build())
                .build();
    }

    /**
     * Starts two members.
     *
     * @param ofSecond the authority that has signed the certificate of the second one; it trusts the cluster in any case
     */
    private void startTwo(TestCertificates authority, TestCertificates ofSecond, Map<Setting, Object> more)
            throws IOException {
        Path trusted = authority.certificateIn(folder.resolve("ca.pem"));
        int first = Ports.free();
        int second = Ports.free();
        String members = "127.0.0.1:" + first + ",127.0.0.1:" + second;
        Map<Setting, Object> settings = new HashMap<>(more);
        settings.putAll(certificate(authority, "one", trusted));
        start(first, members, settings);
        settings.putAll(certificate(ofSecond, "two", trusted));
        settings.put(Setting.DATA_DIR, folder.resolve("two"));
        start(second, members, settings);
    }

    @Test
    void serversWithCertificatesOfTheSameAuthorityShareTheirInstances() throws Exception {
        TestCertificates authority = new TestCertificates("Cluster");
        startTwo(authority, authority, Map.of());
        Path trusted = folder.resolve("ca.pem");
        assertThat(isShared(servers.get(0), servers.get(1), trusted, trusted, 10_000))
                .isTrue();
    }

    @Test
    void aServerOfAnotherAuthorityReceivesNothing() throws Exception {
        TestCertificates foreign = new TestCertificates("Foreign");
        startTwo(new TestCertificates("Cluster"), foreign, Map.of());
        assertThat(isShared(
                        servers.get(0),
                        servers.get(1),
                        folder.resolve("ca.pem"),
                        foreign.certificateIn(folder.resolve("foreign.pem")),
                        2_000))
                .isFalse();
    }

    @Test
    void anOverrideOfAnEphemeralInstanceIsInForceOnAllServers() throws Exception {
        TestCertificates authority = new TestCertificates("Cluster");
        startTwo(authority, authority, Map.of(Setting.DURABLE, true, Setting.DATA_DIR, folder.resolve("one")));
        Path trusted = folder.resolve("ca.pem");
        assertThat(isShared(servers.get(0), servers.get(1), trusted, trusted, 10_000))
                .isTrue();
        ManagedChannel toOther = channel(servers.get(1), trusted);
        try {
            InstanceKey key =
                    InstanceKey.newBuilder().setIp("10.0.0.1").setPort(80).build();
            OperatorGrpc.newBlockingStub(toOther)
                    .setOverride(SetOverrideRequest.newBuilder()
                            .setService(SERVICE)
                            .setInstance(key)
                            .setWeight(7)
                            .build());
            awaitWeight(7, trusted);
            OperatorGrpc.newBlockingStub(toOther)
                    .removeOverride(RemoveOverrideRequest.newBuilder()
                            .setService(SERVICE)
                            .setInstance(key)
                            .build());
            awaitWeight(1, trusted);
        } finally {
            toOther.shutdownNow();
        }
    }

    @Test
    void anInstanceCanBeDisabledBeforeItIsRegistered() throws Exception {
        int port = Ports.free();
        RosterServer server = start(port, "127.0.0.1:" + port, Map.of(Setting.DATA_DIR, folder));
        assertThat(call(server, "POST", "?serviceName=orders&ip=10.0.0.1&port=80"))
                .isEqualTo("ok");
        assertThat(call(server, "PUT", "?serviceName=orders&ip=10.0.0.1&port=81&enabled=false"))
                .isEqualTo("ok");
        assertThat(call(server, "POST", "?serviceName=orders&ip=10.0.0.1&port=81"))
                .isEqualTo("ok");
        assertThat(call(server, "GET", "/list?serviceName=orders"))
                .contains("\"port\":80")
                .doesNotContain("\"port\":81");
    }

    /** Sends a request about instances over the HTTP API of Nacos, and returns the answer. */
    private static String call(RosterServer server, String method, String request) throws Exception {
        URI uri = URI.create("http://127.0.0.1:" + server.port() + "/nacos/v1/ns/instance" + request);
        return HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(uri)
                                .method(method, HttpRequest.BodyPublishers.noBody())
                                .build(),
                        HttpResponse.BodyHandlers.ofString())
                .body();
    }

    @Test
    void drainingAnInstanceWaitsForTheSubscribersOfAllServers() throws Exception {
        TestCertificates authority = new TestCertificates("Cluster");
        startTwo(authority, authority, Map.of(Setting.DURABLE, true, Setting.DATA_DIR, folder.resolve("one")));
        Path trusted = folder.resolve("ca.pem");
        assertThat(isShared(servers.get(0), servers.get(1), trusted, trusted, 10_000))
                .isTrue();
        ManagedChannel toOne = channel(servers.get(0), trusted);
        ManagedChannel toOther = channel(servers.get(1), trusted);
        try {
            Iterator<ServerMessage> watched = RegistryGrpc.newBlockingStub(toOne)
                    .watch(WatchRequest.newBuilder().setService(SERVICE).build());
            assertThat(watched.next().getSnapshot().getInstancesCount()).isEqualTo(1);
            assertThat(OperatorGrpc.newBlockingStub(toOther)
                            .listSubscribers(ListSubscribersRequest.newBuilder()
                                    .setService(SERVICE)
                                    .build())
                            .getSubscribersList())
                    .as("the subscribers of the whole cluster")
                    .singleElement()
                    .satisfies(subscriber -> assertThat(subscriber.getServer()).startsWith("127.0.0.1:"));
            DrainResponse drained = OperatorGrpc.newBlockingStub(toOther)
                    .drain(DrainRequest.newBuilder()
                            .setService(SERVICE)
                            .setInstance(
                                    InstanceKey.newBuilder().setIp("10.0.0.1").setPort(80))
                            .build());
            assertThat(drained.getPropagation().getProblem()).isEmpty();
            assertThat(drained.getPropagation().getComplete()).isTrue();
            assertThat(drained.getPropagation().getProgressList())
                    .singleElement()
                    .satisfies(subscriber -> assertThat(subscriber.getServer()).startsWith("127.0.0.1:"));
            assertThat(watched.next().getDiff().getRemovedCount()).isEqualTo(1);
        } finally {
            toOne.shutdownNow();
            toOther.shutdownNow();
        }
    }

    /** Starts two members without TLS; the second one after a step. */
    private void startTwo(Map<Setting, Object> more, Runnable between) throws IOException {
        int first = Ports.free();
        int second = Ports.free();
        String members = "127.0.0.1:" + first + ",127.0.0.1:" + second;
        Map<Setting, Object> settings = new HashMap<>(more);
        settings.put(Setting.DATA_DIR, folder.resolve("one"));
        settings.put(Setting.GRPC_PORT, Ports.free());
        start(first, members, settings);
        between.run();
        settings.put(Setting.DATA_DIR, folder.resolve("two"));
        settings.put(Setting.GRPC_PORT, Ports.free());
        start(second, members, settings);
    }

    private ManagedChannel plainChannel(int server) {
        return NettyChannelBuilder.forAddress("127.0.0.1", servers.get(server).grpcPort())
                .usePlaintext()
                .build();
    }

    @Test
    void clientsLearnOfAServerThatConnectsLater() throws Exception {
        List<ManagedChannel> channels = new ArrayList<>();
        BlockingQueue<ServerMessage> received = new LinkedBlockingQueue<>();
        startTwo(Map.of(), () -> {
            channels.add(plainChannel(0));
            RegistryGrpc.newStub(channels.get(0))
                    .connect(new CollectingObserver(received))
                    .onNext(ClientMessage.newBuilder()
                            .setRequestId(1)
                            .setHello(Hello.newBuilder()
                                    .setProtocolVersion(1)
                                    .setClientKind(ClientKind.CLIENT_KIND_CONNECTION))
                            .build());
            // A later welcome would have both servers already.
            assertThat(Uninterruptibles.takeUninterruptibly(received).hasWelcome())
                    .isTrue();
        });
        try {
            ServerMessage message = received.take();
            while (!message.hasServers()) {
                message = received.take();
            }
            assertThat(message.getServers().getServersList())
                    .containsExactlyInAnyOrder(
                            "127.0.0.1:" + servers.get(0).grpcPort(),
                            "127.0.0.1:" + servers.get(1).grpcPort());
        } finally {
            channels.forEach(ManagedChannel::shutdownNow);
        }
    }

    /** Puts each message into a queue. */
    private record CollectingObserver(BlockingQueue<ServerMessage> received) implements StreamObserver<ServerMessage> {

        @Override
        public void onNext(ServerMessage message) {
            received.add(message);
        }

        @Override
        public void onError(Throwable failure) {}

        @Override
        public void onCompleted() {}
    }

    @Test
    void aDecisionAboutHeldRemovalsReachesTheServerThatHoldsThem() throws Exception {
        startTwo(
                Map.of(
                        Setting.HEALTH_CHECK_PERIOD, 500,
                        Setting.HEARTBEAT_INTERVAL, 1_000,
                        Setting.HEARTBEAT_TIMEOUT, 2_000,
                        Setting.DELETE_TIMEOUT, 3_000,
                        Setting.SELF_PRESERVATION_MIN_INSTANCES, 2),
                () -> {});
        ManagedChannel toOne = plainChannel(0);
        ManagedChannel toOther = plainChannel(1);
        try {
            for (int port = 1; port <= 6; port++) {
                var unused = RegistryGrpc.newBlockingStub(toOne)
                        .registerInstance(RegisterInstanceRequest.newBuilder()
                                .setService(SERVICE)
                                .setInstance(
                                        Instance.newBuilder().setIp("10.0.0.1").setPort(port))
                                .build());
            }
            while (!isResolved(toOther)) {
                TimeUnit.MILLISECONDS.sleep(100);
            }
            while (listed(toOne) + listed(toOther) > 0) {
                TimeUnit.MILLISECONDS.sleep(100);
            }
        } finally {
            toOne.shutdownNow();
            toOther.shutdownNow();
        }
    }

    /** Has the removals executed that are held back; false if there are none yet. */
    private static boolean isResolved(ManagedChannel channel) {
        try {
            var unused = OperatorGrpc.newBlockingStub(channel)
                    .resolveHeldRemovals(ResolveHeldRemovalsRequest.newBuilder()
                            .setService(SERVICE)
                            .setDecision(ResolveHeldRemovalsRequest.Decision.DECISION_REMOVE)
                            .build());
            return true;
        } catch (StatusRuntimeException refusal) {
            assertThat(refusal.getStatus().getCode()).isEqualTo(Status.Code.NOT_FOUND);
            return false;
        }
    }

    private static int listed(ManagedChannel channel) {
        return RegistryGrpc.newBlockingStub(channel)
                .listInstances(
                        ListInstancesRequest.newBuilder().setService(SERVICE).build())
                .getInstancesCount();
    }

    /** Waits until both servers list the instance with this weight. */
    private void awaitWeight(double weight, Path trusted) throws IOException {
        for (RosterServer server : servers) {
            ManagedChannel channel = channel(server, trusted);
            try {
                double listed = -1;
                while (listed != weight) {
                    listed = RegistryGrpc.newBlockingStub(channel)
                            .listInstances(ListInstancesRequest.newBuilder()
                                    .setService(SERVICE)
                                    .build())
                            .getInstances(0)
                            .getWeight();
                }
            } finally {
                channel.shutdownNow();
            }
        }
    }

    @Test
    void theLoginTokenOfOneServerIsValidOnTheOther() throws Exception {
        TestCertificates authority = new TestCertificates("Cluster");
        startTwo(
                authority,
                authority,
                Map.of(
                        Setting.USERS,
                        new UsersText().user("deployer", "read *").in(folder.resolve("users.json")),
                        Setting.DATA_DIR,
                        folder.resolve("one")));
        HttpClient http = HttpClient.newBuilder()
                .sslContext(authority.clientContext(null))
                .build();
        String login = send(http, servers.get(0), "POST", "/v1/auth/login?username=deployer&password=secret")
                .body();
        String token = login.replaceAll(".*\"accessToken\":\"([^\"]+)\".*", "$1");
        for (RosterServer server : servers) {
            assertThat(send(http, server, "GET", "/v1/ns/instance/list?serviceName=orders&accessToken=" + token)
                            .statusCode())
                    .isEqualTo(200);
        }
    }

    @Test
    void theLoginTokensOfAServerEndWhenItIsRemoved() throws Exception {
        TestCertificates authority = new TestCertificates("Cluster");
        Path trusted = authority.certificateIn(folder.resolve("ca.pem"));
        int first = Ports.free();
        int second = Ports.free();
        Path members = Files.writeString(folder.resolve("members"), "127.0.0.1:" + first + "\n127.0.0.1:" + second);
        Path users = new UsersText().user("deployer", "read *").in(folder.resolve("users.json"));
        for (int port : List.of(first, second)) {
            Map<Setting, Object> settings = certificate(authority, "on-" + port, trusted);
            settings.put(Setting.USERS, users);
            settings.put(Setting.DATA_DIR, folder.resolve("data-" + port));
            start(port, "file:" + members, settings);
        }
        HttpClient http = HttpClient.newBuilder()
                .sslContext(authority.clientContext(null))
                .build();
        String login = send(http, servers.get(0), "POST", "/v1/auth/login?username=deployer&password=secret")
                .body();
        String list = "/v1/ns/instance/list?serviceName=orders&accessToken="
                + login.replaceAll(".*\"accessToken\":\"([^\"]+)\".*", "$1");
        assertThat(send(http, servers.get(1), "GET", list).statusCode()).isEqualTo(200);
        Files.writeString(members, "127.0.0.1:" + second);
        // 403 is Nacos's answer to an invalid token.
        while (send(http, servers.get(1), "GET", list).statusCode() != 403) {
            TimeUnit.MILLISECONDS.sleep(100);
        }
    }

    @Test
    void theOthersNameTheExpiredCertificateOfAServer() throws Exception {
        TestCertificates authority = new TestCertificates("Cluster");
        Path trusted = authority.certificateIn(folder.resolve("ca.pem"));
        int first = Ports.free();
        int second = Ports.free();
        String members = "127.0.0.1:" + first + ",127.0.0.1:" + second;
        Logger logger = logger("io.roster.server.cluster.replication.Link");
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        logger.setLevel(Level.WARN);
        logger.setAdditive(false);
        logger.addAppender(lines);
        try {
            start(first, members, certificate(authority, "one", trusted));
            TestCertificates.Issued late = authority.issue("CN=late", Duration.ofHours(-1));
            start(
                    second,
                    members,
                    Map.of(
                            Setting.TLS_CERT, late.certificateIn(folder.resolve("late.pem")),
                            Setting.TLS_KEY, late.keyIn(folder.resolve("late.key")),
                            Setting.CLUSTER_CA, trusted));
            while (List.copyOf(lines.list).stream()
                    .map(ILoggingEvent::getFormattedMessage)
                    .noneMatch(line -> line.startsWith("member 127.0.0.1:" + second + " is not connected")
                            && line.contains("CertificateExpired"))) {
                TimeUnit.MILLISECONDS.sleep(50);
            }
        } finally {
            logger.detachAppender(lines);
            logger.setLevel(null);
            logger.setAdditive(true);
        }
    }

    /** While another test initializes SLF4J, it returns something else. */
    private static Logger logger(String name) throws InterruptedException {
        while (!(LoggerFactory.getLogger(name) instanceof Logger)) {
            TimeUnit.MILLISECONDS.sleep(10);
        }
        return (Logger) LoggerFactory.getLogger(name);
    }

    private static HttpResponse<String> send(HttpClient http, RosterServer server, String method, String path)
            throws IOException, InterruptedException {
        URI uri = URI.create("https://127.0.0.1:" + server.port() + "/nacos" + path);
        return http.send(
                HttpRequest.newBuilder(uri)
                        .method(method, HttpRequest.BodyPublishers.noBody())
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    @Test
    void wrongMembersAreRefusedAtTheStart() {
        for (String members : List.of(
                "127.0.0.1",
                "127.0.0.1:0",
                "127.0.0.1:70000",
                "127.0.0.1:7848,,127.0.0.1:7948",
                "127.0.0.1:7948,127.0.0.1:8048",
                "127.0.0.1:7848,localhost:7848")) {
            assertThatThrownBy(() -> start(7_848, members, Map.of()))
                    .as(members)
                    .isInstanceOf(ConfigException.class)
                    .hasMessageContaining("cluster-members: " + members);
        }
        assertThatThrownBy(() -> start(
                        7_848,
                        "127.0.0.1:7848,10.0.0.2:7848",
                        Map.of(Setting.BIND, "0.0.0.0", Setting.USERS, "users.json")))
                .hasMessageContaining("cluster-ca");
    }
}
