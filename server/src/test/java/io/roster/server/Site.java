// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.roster.proto.v1.CheckSourceRequest;
import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.ConfigHistoryRequest;
import io.roster.proto.v1.ConfigHistoryResponse;
import io.roster.proto.v1.ConfigKey;
import io.roster.proto.v1.DeleteConfigRequest;
import io.roster.proto.v1.DeregisterInstanceRequest;
import io.roster.proto.v1.DiagnosisGrpc;
import io.roster.proto.v1.DrainsGrpc;
import io.roster.proto.v1.GetConfigRequest;
import io.roster.proto.v1.GetMoveRequest;
import io.roster.proto.v1.Instance;
import io.roster.proto.v1.InstanceKey;
import io.roster.proto.v1.ListInstancesRequest;
import io.roster.proto.v1.MoveFinding;
import io.roster.proto.v1.MoveGrpc;
import io.roster.proto.v1.MoveStatus;
import io.roster.proto.v1.Namespace;
import io.roster.proto.v1.OperatorGrpc;
import io.roster.proto.v1.PublishConfigRequest;
import io.roster.proto.v1.RegisterInstanceRequest;
import io.roster.proto.v1.RegistryGrpc;
import io.roster.proto.v1.ServerMessage;
import io.roster.proto.v1.ServiceDeclaration;
import io.roster.proto.v1.ServiceRef;
import io.roster.proto.v1.SetNamespaceRequest;
import io.roster.proto.v1.SetServiceRequest;
import io.roster.proto.v1.SourceCheck;
import io.roster.proto.v1.StartMoveRequest;
import io.roster.proto.v1.WatchRequest;
import io.roster.server.cli.command.ClientCommands;
import io.roster.server.cluster.member.MemberView;
import io.roster.server.cluster.member.Members;
import io.roster.server.core.model.ServiceName;
import io.roster.server.fixture.BearerToken;
import io.roster.server.loop.EventLoop;
import io.roster.server.loop.Threads;
import io.roster.server.outcome.Problem;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** A real server with durable data, and the calls that tests make to it. */
final class Site implements AutoCloseable {
    /** No test sends heartbeats. */
    private static final Map<String, String> LONG_LEASE =
            Map.of("preserved.heart.beat.timeout", "3600000", "preserved.ip.delete.timeout", "3600000");

    private static final long TIMEOUT_S = 90;

    private final RosterServer server;
    private final ManagedChannel connection;
    private Channel channel;

    /** How a mirror speaks to its source. */
    enum Api {
        NACOS_1,
        NACOS_2,
        NACOS_3,
        ROSTER;

        /** The main port has gRPC, too. */
        String at(int port) {
            return this == ROSTER
                    ? "roster://127.0.0.1:" + port
                    : "nacos://127.0.0.1:" + port + "?grpc=" + port + "&api=" + name().substring("NACOS_".length());
        }
    }

    Site(Path folder, Map<Setting, Object> settings) throws IOException {
        this(folder, settings, UnaryOperator.identity());
    }

    Site(Path folder, Map<Setting, Object> settings, UnaryOperator<EventLoop> clock) throws IOException {
        RosterServer.Builder builder = RosterServer.builder()
                .port(0)
                .set(Setting.GRPC_PORT, 0)
                .set(Setting.SHUTDOWN_GRACE, 0)
                .set(Setting.STARTUP_GRACE, 0)
                .set(Setting.DURABLE, true)
                .set(Setting.DATA_DIR, folder);
        settings.forEach(builder::set);
        server = builder.start(clock);
        connection = NettyChannelBuilder.forAddress("127.0.0.1", server.grpcPort())
                .usePlaintext()
                .build();
        channel = connection;
    }

    /** Repeats assertions until they hold. */
    static void eventually(Runnable assertions) {
        long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_S);
        while (true) {
            try {
                assertions.run();
                return;
            } catch (AssertionError | StatusRuntimeException failure) {
                if (System.nanoTime() - endNanos > 0) {
                    throw failure;
                }
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
            }
        }
    }

    /** A member serves as soon as it has a quorum. Until it reaches all, the others miss what it announces. */
    void awaitMembers(int count) {
        Members members = parts().members;
        eventually(() -> {
            assertThat(members.all()).hasSize(count).allMatch(MemberView::isKnown);
            assertThat(members.others()
                            .subscribers(new ServiceName("public", "DEFAULT_GROUP", "any"))
                            .join()
                            .problem())
                    .isEmpty();
        });
    }

    /** A member without a Raft log answers UNAVAILABLE until it has a copy, or knows that a quorum has none. */
    void awaitDurableData() {
        eventually(() -> {
            try {
                configs()
                        .get(GetConfigRequest.newBuilder().setKey(config("any")).build());
            } catch (StatusRuntimeException rejection) {
                assertThat(rejection.getStatus().getCode()).as("%s", rejection).isNotEqualTo(Status.Code.UNAVAILABLE);
            }
        });
    }

    /** Later calls have this token. */
    Site as(ApiToken token) {
        channel = BearerToken.of(token, connection);
        return this;
    }

    /** Runs a command that must succeed, and returns its output. */
    String roster(String... words) {
        List<String> arguments = new ArrayList<>(List.of(words));
        arguments.add("--server=127.0.0.1:" + port());
        StringWriter printed = new StringWriter();
        PrintWriter out = new PrintWriter(printed);
        int exitCode =
                ClientCommands.run(Objects.requireNonNull(ClientCommands.nameIn(arguments)), arguments, out, out);
        assertThat(exitCode).as("%s", printed).isZero();
        return printed.toString();
    }

    RosterServer server() {
        return server;
    }

    Set<String> routes() {
        return server.routes();
    }

    List<Problem> problems() {
        return server.features().problems();
    }

    SharedParts parts() {
        return server.features().parts();
    }

    int port() {
        return server.port();
    }

    MoveGrpc.MoveBlockingStub move() {
        return MoveGrpc.newBlockingStub(channel);
    }

    int dnsPort() {
        return server.dnsPort();
    }

    DrainsGrpc.DrainsBlockingStub drains() {
        return DrainsGrpc.newBlockingStub(channel);
    }

    DiagnosisGrpc.DiagnosisBlockingStub diagnosis() {
        return DiagnosisGrpc.newBlockingStub(channel);
    }

    /** Sets one entry as the whole metadata of a service. */
    void rule(String service, String key, String value) {
        operator()
                .setService(SetServiceRequest.newBuilder()
                        .setService(service(service))
                        .setDeclaration(ServiceDeclaration.newBuilder().putMetadata(key, value))
                        .build());
    }

    void inherit(String namespace, String parent) {
        operator()
                .setNamespace(SetNamespaceRequest.newBuilder()
                        .setNamespace(Namespace.newBuilder().setId(namespace).setParent(parent))
                        .build());
    }

    OperatorGrpc.OperatorBlockingStub operator() {
        return OperatorGrpc.newBlockingStub(channel);
    }

    RegistryGrpc.RegistryBlockingStub registry() {
        return RegistryGrpc.newBlockingStub(channel);
    }

    ConfigGrpc.ConfigBlockingStub configs() {
        return ConfigGrpc.newBlockingStub(channel);
    }

    MoveStatus status() {
        return move().getMove(GetMoveRequest.getDefaultInstance());
    }

    SourceCheck check(String source) {
        return check(CheckSourceRequest.newBuilder().setSource(source));
    }

    SourceCheck check(CheckSourceRequest.Builder request) {
        move().checkSource(request.build());
        eventually(() -> assertThat(status().getState()).isEqualTo(MoveStatus.State.STATE_CHECKED));
        return status().getCheck();
    }

    /** Checks, starts and waits until both sides are equal. */
    void mirror(String source) {
        check(source);
        start(StartMoveRequest.newBuilder());
    }

    void start(StartMoveRequest.Builder request) {
        move().startMove(request.build());
        awaitEqual();
    }

    void awaitEqual() {
        eventually(() -> {
            MoveStatus status = status();
            assertThat(status.hasEqualMs()).as("%s", status).isTrue();
        });
    }

    /** Each finding as the command prints it. */
    static List<String> texts(List<MoveFinding> findings) {
        return findings.stream()
                .map(each -> each.getKind() + " " + each.getSubject() + ": " + each.getText())
                .toList();
    }

    /** A name, or a namespace and a name with a slash. */
    static ServiceRef service(String name) {
        int slash = name.indexOf('/');
        return ServiceRef.newBuilder()
                .setNamespace(name.substring(0, Math.max(0, slash)))
                .setName(name.substring(slash + 1))
                .build();
    }

    static InstanceKey key(int port) {
        return InstanceKey.newBuilder().setIp("127.0.0.9").setPort(port).build();
    }

    static Instance.Builder instance(int port) {
        return Instance.newBuilder().setIp("127.0.0.9").setPort(port).putAllMetadata(LONG_LEASE);
    }

    /** No health check changes it. */
    static Instance.Builder persistent(int port) {
        return instance(port).clearMetadata().setEphemeral(false).putMetadata("roster.check", "none");
    }

    void register(String service, int port) {
        register(service, instance(port));
    }

    void register(String service, Instance.Builder instance) {
        registry()
                .registerInstance(RegisterInstanceRequest.newBuilder()
                        .setService(service(service))
                        .setInstance(instance)
                        .build());
    }

    void deregister(String service, int port, boolean isEphemeral) {
        registry()
                .deregisterInstance(DeregisterInstanceRequest.newBuilder()
                        .setService(service(service))
                        .setInstance(key(port))
                        .setEphemeral(isEphemeral)
                        .build());
    }

    List<Instance> list(String service) {
        return registry()
                .listInstances(ListInstancesRequest.newBuilder()
                        .setService(service(service))
                        .build())
                .getInstancesList();
    }

    List<Integer> ports(String service) {
        return list(service).stream().map(Instance::getPort).toList();
    }

    void awaitPorts(String service, Integer... ports) {
        eventually(() -> assertThat(ports(service)).containsExactly(ports));
    }

    /** The ports of each list from now on. */
    List<Set<Integer>> watch(String service) {
        List<Set<Integer>> lists = new CopyOnWriteArrayList<>();
        Iterator<ServerMessage> messages = registry()
                .watch(WatchRequest.newBuilder().setService(service(service)).build());
        Set<Integer> listed = new HashSet<>();
        Consumer<ServerMessage> apply = message -> {
            if (message.hasSnapshot()) {
                listed.clear();
            }
            message.getSnapshot().getInstancesList().forEach(each -> listed.add(each.getPort()));
            message.getDiff().getRemovedList().forEach(each -> listed.remove(each.getPort()));
            message.getDiff().getUpsertedList().forEach(each -> listed.add(each.getPort()));
            lists.add(Set.copyOf(listed));
        };
        apply.accept(messages.next());
        var unused = CompletableFuture.runAsync(() -> messages.forEachRemaining(apply), Threads.oneEach("watch"));
        return lists;
    }

    static ConfigKey config(String name) {
        ServiceRef parts = service(name);
        return ConfigKey.newBuilder()
                .setNamespace(parts.getNamespace())
                .setDataId(parts.getName())
                .build();
    }

    static PublishConfigRequest.Builder publication(String name, String content) {
        return PublishConfigRequest.newBuilder().setKey(config(name)).setContent(content);
    }

    void publish(String name, String content) {
        configs().publish(publication(name, content).build());
    }

    void delete(String name) {
        configs().delete(DeleteConfigRequest.newBuilder().setKey(config(name)).build());
    }

    /** Empty if there is none. */
    String content(String name) {
        try {
            return configs()
                    .get(GetConfigRequest.newBuilder().setKey(config(name)).build())
                    .getContent();
        } catch (StatusRuntimeException refusal) {
            assertThat(refusal.getStatus().getCode()).isEqualTo(Status.Code.NOT_FOUND);
            return "";
        }
    }

    void awaitContent(String name, String content) {
        eventually(() -> assertThat(content(name)).isEqualTo(content));
    }

    ConfigHistoryResponse history(String name) {
        return configs()
                .history(ConfigHistoryRequest.newBuilder().setKey(config(name)).build());
    }

    /** The contents that clients could get, the oldest first. */
    List<String> contents(String name) {
        return Lists.reverse(history(name).getVersionsList()).stream()
                .filter(each -> each.getGray().isEmpty() && !each.getRemoved())
                .map(each -> configs()
                        .get(GetConfigRequest.newBuilder()
                                .setKey(config(name))
                                .setRevision(each.getRevision())
                                .build())
                        .getContent())
                .toList();
    }

    @Override
    public void close() {
        connection.shutdownNow();
        server.close();
    }
}
