// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.roster.proto.v1.ClientKind;
import io.roster.proto.v1.ClientMessage;
import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.ConfigKey;
import io.roster.proto.v1.DeleteNamespaceRequest;
import io.roster.proto.v1.DeleteServiceRequest;
import io.roster.proto.v1.DeregisterInstanceRequest;
import io.roster.proto.v1.GetConfigRequest;
import io.roster.proto.v1.GetServiceRequest;
import io.roster.proto.v1.Hello;
import io.roster.proto.v1.Instance;
import io.roster.proto.v1.InstanceKey;
import io.roster.proto.v1.ListInstancesRequest;
import io.roster.proto.v1.ListNamespacesRequest;
import io.roster.proto.v1.Namespace;
import io.roster.proto.v1.OperatorGrpc;
import io.roster.proto.v1.PublishConfigRequest;
import io.roster.proto.v1.Register;
import io.roster.proto.v1.RegisterInstanceRequest;
import io.roster.proto.v1.RegisterInstanceResponse;
import io.roster.proto.v1.RegistryGrpc;
import io.roster.proto.v1.Reply;
import io.roster.proto.v1.ServerMessage;
import io.roster.proto.v1.ServiceDeclaration;
import io.roster.proto.v1.ServiceRef;
import io.roster.proto.v1.ServiceSummary;
import io.roster.proto.v1.SetHealthRequest;
import io.roster.proto.v1.SetNamespaceRequest;
import io.roster.proto.v1.SetOverrideRequest;
import io.roster.proto.v1.SetServiceRequest;
import io.roster.server.RosterServer;
import io.roster.server.fixture.client.ReceivedStream;
import io.roster.server.settings.Setting;
import io.roster.server.storage.raft.DurableFiles;
import io.roster.server.storage.raft.ratis.RatisLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** What survives a restart of the server, through the native protocol. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("storage")
@Tag("gate")
public class DurableDataTest {

    private static final ServiceRef DATABASE =
            ServiceRef.newBuilder().setName("database").build();
    private static final InstanceKey KEY =
            InstanceKey.newBuilder().setIp("10.0.0.1").setPort(3306).build();

    @TempDir
    private Path folder;

    private RosterServer server;
    private ManagedChannel channel;

    @BeforeEach
    void start() throws IOException {
        start(RosterServer.builder());
    }

    private void start(RosterServer.Builder settings) throws IOException {
        server = start(settings, folder);
        channel = NettyChannelBuilder.forAddress("127.0.0.1", server.grpcPort())
                .usePlaintext()
                .build();
    }

    /** Starts a server that keeps its durable data in a folder. */
    public static RosterServer start(Path folder) throws IOException {
        return start(RosterServer.builder(), folder);
    }

    private static RosterServer start(RosterServer.Builder settings, Path folder) throws IOException {
        return settings.port(0)
                .set(Setting.SHUTDOWN_GRACE, 0)
                .set(Setting.STARTUP_GRACE, 0)
                .set(Setting.DURABLE, true)
                .set(Setting.DATA_DIR, folder)
                .start();
    }

    @AfterEach
    void stop() {
        channel.shutdownNow();
        server.close();
    }

    private void restart() throws IOException {
        stop();
        start();
    }

    private RegistryGrpc.RegistryBlockingStub registry() {
        return RegistryGrpc.newBlockingStub(channel);
    }

    private OperatorGrpc.OperatorBlockingStub operator() {
        return OperatorGrpc.newBlockingStub(channel);
    }

    private RegisterInstanceResponse register() {
        return registry()
                .registerInstance(RegisterInstanceRequest.newBuilder()
                        .setService(DATABASE)
                        .setInstance(Instance.newBuilder()
                                .setIp("10.0.0.1")
                                .setPort(3306)
                                .setEphemeral(false)
                                .putMetadata("role", "primary"))
                        .build());
    }

    private List<Instance> list() {
        return registry()
                .listInstances(
                        ListInstancesRequest.newBuilder().setService(DATABASE).build())
                .getInstancesList();
    }

    @Test
    void aServerWithoutDurableDataWritesNoFiles() {
        list();
        assertThat(folder.resolve("durable")).doesNotExist();
    }

    @Test
    void aBackupOfARunningServerIsRestoredAndADamagedOneIsRefused() throws IOException {
        register();
        DurableFiles files = new DurableFiles(RatisLog::open, RatisLog::read, RatisLog::lock);
        Path backup = folder.resolve("backup");
        files.backUp(folder, backup);
        assertThatThrownBy(() -> files.recover(folder)).hasMessageContaining("is in use by another server");
        stop();
        Files.move(folder.resolve("durable"), folder.resolve("old"));

        byte[] whole = Files.readAllBytes(backup);
        byte[] damaged = whole.clone();
        damaged[whole.length - 1] ^= 1;
        Files.write(backup, damaged);
        assertThatThrownBy(() -> files.restore(backup, folder)).hasMessageContaining("checksum is wrong");
        assertThat(folder.resolve("durable")).doesNotExist();

        Files.write(backup, whole);
        files.restore(backup, folder);
        start();
        assertThat(list()).hasSize(1);
    }

    @Test
    void aBackupWorksWhileInstancesAreRegistered() throws Exception {
        DurableFiles files = new DurableFiles(RatisLog::open, RatisLog::read, RatisLog::lock);
        register();
        AtomicBoolean isOver = new AtomicBoolean();
        CompletableFuture<Void> writer = CompletableFuture.runAsync(
                () -> {
                    while (!isOver.get()) {
                        register();
                    }
                },
                task -> new Thread(task).start());
        for (int i = 0; i < 50; i++) {
            assertThat(files.backUp(folder, folder.resolve("backup"))).contains("1 persistent instance,");
        }
        isOver.set(true);
        writer.get(1, TimeUnit.MINUTES);
    }

    @Test
    void aRevisionIsNeverRepeatedAfterARestoredBackup() throws IOException {
        SetServiceRequest change = SetServiceRequest.newBuilder()
                .setService(DATABASE)
                .setProtectionThreshold(0.4)
                .build();
        for (int i = 0; i < 10; i++) {
            register();
        }
        operator().setService(change);
        DurableFiles files = new DurableFiles(RatisLog::open, RatisLog::read, RatisLog::lock);
        Path backup = folder.resolve("backup");
        files.backUp(folder, backup);
        long discarded = operator()
                .setService(change.toBuilder().setProtectionThreshold(0.6).build())
                .getSettingsRevision();
        stop();
        Files.move(folder.resolve("durable"), folder.resolve("old"));
        files.restore(backup, folder);
        start();
        long next = operator()
                .setService(change.toBuilder().setProtectionThreshold(0.5).build())
                .getSettingsRevision();
        assertThat(next).isGreaterThan(discarded);
        stop();
        start();
        assertThat(operator()
                        .setService(change.toBuilder().setExpectedRevision(next).build())
                        .getSettingsRevision())
                .isGreaterThan(next);
    }

    @Test
    void aPersistentInstanceIsListedAfterARestart() throws IOException {
        RegisterInstanceResponse registered = register();
        assertThat(registered.getClientId()).isEqualTo("10.0.0.1:3306#false");
        assertThat(registered.getHeartbeatIntervalMs()).isZero();
        List<Instance> before = list();
        assertThat(before)
                .singleElement()
                .satisfies(each -> assertThat(each.getEphemeral()).isFalse());
        operator()
                .setOverride(SetOverrideRequest.newBuilder()
                        .setService(DATABASE)
                        .setInstance(KEY)
                        .setWeight(3)
                        .build());
        operator()
                .setHealth(SetHealthRequest.newBuilder()
                        .setService(DATABASE)
                        .setInstance(KEY)
                        .setHealthy(false)
                        .build());

        restart();

        assertThat(list()).singleElement().satisfies(each -> {
            assertThat(each.getWeight()).isEqualTo(3);
            assertThat(each.getHealthy()).isFalse();
            assertThat(each.getEphemeral()).isFalse();
            assertThat(each.getMetadataMap()).containsEntry("role", "primary");
        });
        registry()
                .deregisterInstance(DeregisterInstanceRequest.newBuilder()
                        .setService(DATABASE)
                        .setInstance(KEY)
                        .setEphemeral(false)
                        .build());
        assertThat(list()).isEmpty();
        restart();
        assertThat(list()).isEmpty();
    }

    @Test
    void whatExceedsThePresentLimitsSurvivesARestart() throws IOException {
        register();
        ServiceRef other = ServiceRef.newBuilder().setName("other").build();
        RegisterInstanceRequest second = RegisterInstanceRequest.newBuilder()
                .setService(other)
                .setInstance(Instance.newBuilder().setIp("10.0.0.2").setPort(1).setEphemeral(false))
                .build();
        registry().registerInstance(second);
        operator()
                .setOverride(SetOverrideRequest.newBuilder()
                        .setService(DATABASE)
                        .setInstance(KEY)
                        .setWeight(3)
                        .build());
        PublishConfigRequest config = PublishConfigRequest.newBuilder()
                .setKey(ConfigKey.newBuilder().setGroup("g").setDataId("app"))
                .setContent("a: 1")
                .setDescription("long ".repeat(20))
                .build();
        ConfigGrpc.newBlockingStub(channel).publish(config);
        stop();

        start(RosterServer.builder()
                .set(Setting.MAX_INSTANCES, 1)
                .set(Setting.MAX_SERVICES, 1)
                .set(Setting.MAX_OVERRIDES, 1)
                .set(Setting.MAX_METADATA_LENGTH, 1)
                .set(Setting.MAX_REGISTRY_BYTES, 1)
                .set(Setting.MAX_HELD_BYTES, 1));

        assertThat(list()).singleElement().satisfies(each -> {
            assertThat(each.getWeight()).isEqualTo(3);
            assertThat(each.getMetadataMap()).containsEntry("role", "primary");
        });
        assertThat(registry()
                        .listInstances(ListInstancesRequest.newBuilder()
                                .setService(other)
                                .build())
                        .getInstancesCount())
                .isEqualTo(1);
        assertThat(ConfigGrpc.newBlockingStub(channel)
                        .get(GetConfigRequest.newBuilder()
                                .setKey(config.getKey())
                                .build())
                        .getContent())
                .isEqualTo("a: 1");
    }

    @Test
    void settingsOfAServiceSurviveARestartAndEditsDoNotOverwriteEachOther() throws IOException {
        ServiceSummary created = operator()
                .setService(SetServiceRequest.newBuilder()
                        .setService(DATABASE)
                        .setProtectionThreshold(0.4)
                        .setDeclaration(ServiceDeclaration.newBuilder().putMetadata("owner", "ada"))
                        .build());
        assertThat(created.getSettingsRevision()).isPositive();

        restart();

        ServiceSummary read = registry()
                .getService(GetServiceRequest.newBuilder().setService(DATABASE).build());
        assertThat(read.getProtectionThreshold()).isEqualTo(0.4);
        assertThat(read.getDeclaration().getMetadataMap()).containsEntry("owner", "ada");
        assertThat(read.getSettingsRevision()).isEqualTo(created.getSettingsRevision());
        SetServiceRequest edit = SetServiceRequest.newBuilder()
                .setService(DATABASE)
                .setProtectionThreshold(0.5)
                .setExpectedRevision(read.getSettingsRevision())
                .build();
        assertThat(operator().setService(edit).getProtectionThreshold()).isEqualTo(0.5);
        StatusRuntimeException second = catchThrowableOfType(
                StatusRuntimeException.class, () -> operator().setService(edit));
        assertThat(second.getStatus().getCode()).isEqualTo(Status.Code.ABORTED);
        assertThat(second).hasMessageContaining("instead of " + read.getSettingsRevision());

        operator()
                .deleteService(
                        DeleteServiceRequest.newBuilder().setService(DATABASE).build());
        restart();
        assertThat(catchThrowableOfType(
                                StatusRuntimeException.class,
                                () -> registry()
                                        .getService(GetServiceRequest.newBuilder()
                                                .setService(DATABASE)
                                                .build()))
                        .getStatus()
                        .getCode())
                .isEqualTo(Status.Code.NOT_FOUND);
    }

    @Test
    void namespacesSurviveARestartAndAreRemovedOnlyWhenTheyAreEmpty() throws IOException {
        operator()
                .setNamespace(SetNamespaceRequest.newBuilder()
                        .setNamespace(Namespace.newBuilder().setId("dev").setDescription("for tests"))
                        .build());
        ServiceRef inDev = DATABASE.toBuilder().setNamespace("dev").build();
        registry()
                .registerInstance(RegisterInstanceRequest.newBuilder()
                        .setService(inDev)
                        .setInstance(Instance.newBuilder()
                                .setIp("10.0.0.2")
                                .setPort(1)
                                .setEphemeral(false))
                        .build());

        restart();

        assertThat(operator()
                        .listNamespaces(ListNamespacesRequest.getDefaultInstance())
                        .getNamespacesList())
                .extracting(Namespace::getId, Namespace::getName, Namespace::getDescription)
                .contains(org.assertj.core.api.Assertions.tuple("dev", "dev", "for tests"));
        DeleteNamespaceRequest removal =
                DeleteNamespaceRequest.newBuilder().setId("dev").build();
        StatusRuntimeException refusal = catchThrowableOfType(
                StatusRuntimeException.class, () -> operator().deleteNamespace(removal));
        assertThat(refusal.getStatus().getCode()).isEqualTo(Status.Code.FAILED_PRECONDITION);
        assertThat(refusal).hasMessageContaining("still has services, for example dev/DEFAULT_GROUP/database");
        registry()
                .deregisterInstance(DeregisterInstanceRequest.newBuilder()
                        .setService(inDev)
                        .setInstance(InstanceKey.newBuilder().setIp("10.0.0.2").setPort(1))
                        .setEphemeral(false)
                        .build());
        operator().deleteNamespace(removal);
    }

    @Test
    void aRegistrationThatIsTooLongForTheLogIsRefusedAsAWhole() throws Exception {
        ReceivedStream<ServerMessage> received = new ReceivedStream<>();
        StreamObserver<ClientMessage> stream = RegistryGrpc.newStub(channel).connect(received);
        stream.onNext(ClientMessage.newBuilder()
                .setHello(Hello.newBuilder().setClientKind(ClientKind.CLIENT_KIND_CONNECTION))
                .build());
        Register.Builder register = Register.newBuilder().setService(DATABASE);
        for (int port = 1; port <= 2_000; port++) {
            register.addInstances(Instance.newBuilder()
                    .setIp("10.0.0.1")
                    .setPort(port)
                    .setEphemeral(false)
                    .putMetadata("text", "x".repeat(1_000)));
        }
        stream.onNext(
                ClientMessage.newBuilder().setRequestId(7).setRegister(register).build());
        ServerMessage message = received.next();
        while (message.getReply().getRequestId() != 7) {
            message = received.next();
        }
        assertThat(message.getReply().getCode()).isEqualTo(Reply.Code.CODE_RESOURCE_EXHAUSTED);
        assertThat(message.getReply().getMessage()).contains("(expected: at most 1048576; change less at once)");
        assertThat(list()).isEmpty();
    }

    @Test
    void aSecondServerCannotUseTheSameData() throws IOException {
        register();
        IOException refusal = catchThrowableOfType(
                IOException.class,
                () -> RosterServer.builder()
                        .port(0)
                        .set(Setting.DURABLE, true)
                        .set(Setting.DATA_DIR, folder)
                        .start()
                        .close());
        assertThat(refusal).hasMessageContaining("is in use by another server");
        assertThat(list()).hasSize(1);
    }
}
