// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli;

import static io.roster.server.fixture.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.Resources;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.roster.proto.v1.CodedText;
import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.ConfigKey;
import io.roster.proto.v1.ConfigListener;
import io.roster.proto.v1.GetRolloutRequest;
import io.roster.proto.v1.Instance;
import io.roster.proto.v1.ListConfigListenersRequest;
import io.roster.proto.v1.ListInstancesRequest;
import io.roster.proto.v1.ListSubscribersRequest;
import io.roster.proto.v1.OperatorGrpc;
import io.roster.proto.v1.PublishConfigRequest;
import io.roster.proto.v1.RegistryGrpc;
import io.roster.proto.v1.Rollout;
import io.roster.proto.v1.ServiceRef;
import io.roster.proto.v1.StartRolloutRequest;
import io.roster.server.cli.demo.Demo;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** {@code roster demo}: what its shop shows, and how its process starts and ends. */
@Tag("commands")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DemoTest {

    private final Demo demo = new Demo();
    private final StringWriter printed = new StringWriter();
    private int port;
    private ManagedChannel channel;
    private ConfigGrpc.ConfigBlockingStub configs;

    @BeforeAll
    void startBesideABusyPort() throws IOException {
        try (ServerSocket busy = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = DemoCommand.startPreferring(busy.getLocalPort(), demo, new PrintWriter(printed));
        }
        channel = NettyChannelBuilder.forAddress(Demo.HOST, port).usePlaintext().build();
        configs = ConfigGrpc.newBlockingStub(channel);
    }

    @AfterAll
    void stop() throws IOException {
        channel.shutdownNow();
        demo.close();
    }

    @Test
    void aBusyDefaultPortIsReported() {
        assertThat(printed.toString()).contains("is in use, so the demo uses a free port");
    }

    @Test
    void healthChecksFindTheFailingInstances() {
        eventually(() -> healthy("shipping") == 0 && healthy("orders") == 11);
        assertThat(instances("prod", "shipping")).hasSize(2);
        assertThat(instances("prod", "orders"))
                .hasSize(12)
                .extracting(each -> each.getMetadataOrThrow("zone"))
                .containsOnly("zone-a", "zone-b", "zone-c");
    }

    @Test
    void theShopHasSubscribersADrainARejectionAndARollout() {
        assertThat(OperatorGrpc.newBlockingStub(channel)
                        .listSubscribers(ListSubscribersRequest.newBuilder()
                                .setService(service("prod", "shipping"))
                                .build())
                        .getSubscribersList())
                .hasSize(12);
        assertThat(instances("staging", "orders"))
                .extracting(each -> each.getMetadataOrThrow("zone"))
                .containsExactlyInAnyOrder("zone-a", "zone-b");
        assertThat(rollout("catalog.yaml").getState()).isEqualTo(Rollout.State.STATE_RUNNING);
        eventually(() -> configs
                        .listListeners(ListConfigListenersRequest.newBuilder()
                                .setKey(key("payments.yaml"))
                                .build())
                        .getListenersList()
                        .stream()
                        .filter(each -> each.getState() == ConfigListener.State.STATE_REJECTED)
                        .count()
                == 3);
    }

    @Test
    void theSuggestedCanariesSucceedAndRollBack() {
        eventually(() -> healthy("orders") == 11);
        assertThat(canary("pool-size: 30 # more\r\n").getOutcome()).isEqualTo(Rollout.Outcome.OUTCOME_PROMOTED);

        Rollout bad = canary("pool-size: 0");
        assertThat(bad.getOutcome()).isEqualTo(Rollout.Outcome.OUTCOME_ROLLED_BACK);
        assertThat(bad.getCodedReason().getCode()).isEqualTo("AT_STEP");
        assertThat(bad.getFailures(0).getCodedDetail().getArguments(1))
                .isEqualTo(CodedText.newBuilder()
                        .setText("pool-size: 0 (expected: 1 to 100)")
                        .build());
    }

    @Test
    void theProcessIgnoresVariablesAndLeavesNoFiles(@TempDir Path folder) throws Exception {
        Process process = launch(folder, 0);
        try {
            String first = firstLine(process);
            assertThat(first).startsWith("Roster demo, with sample data: http://127.0.0.1:");
            URI session = URI.create(first.substring(first.indexOf("http")) + "/ui/session");
            assertThat(Resources.toString(session.toURL(), StandardCharsets.UTF_8))
                    .contains("\"demo\":true");
            assertThat(folder).isDirectoryContaining("glob:**/roster-demo-*");

            process.destroy();
            assertThat(process.waitFor(1, TimeUnit.MINUTES)).isTrue();
            assertThat(folder).isEmptyDirectory();
        } finally {
            process.destroyForcibly();
        }
    }

    @Test
    void aBusyChosenPortIsAnErrorAndLeavesNoFiles(@TempDir Path folder) throws Exception {
        Process process = launch(folder, port);
        try {
            assertThat(process.waitFor(2, TimeUnit.MINUTES)).isTrue();
            assertThat(process.exitValue()).isEqualTo(1);
            assertThat(firstLine(process)).startsWith("roster: The demo did not start, because port " + port);
            assertThat(folder).isEmptyDirectory();
        } finally {
            process.destroyForcibly();
        }
    }

    private static Process launch(Path folder, int port) throws IOException {
        ProcessBuilder java = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:TieredStopAtLevel=1",
                "-Xlog:disable",
                "-Djava.io.tmpdir=" + folder,
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName(),
                "demo",
                "--port=" + port);
        java.environment()
                .putAll(Map.of("ROSTER_BIND", "127.0.0.2", "ROSTER_DATA_DIR", "own", "ROSTER_CONFIG", "missing"));
        return java.directory(folder.toFile()).redirectErrorStream(true).start();
    }

    /** Skips the warnings of newer JVMs. */
    private static String firstLine(Process process) {
        return process.inputReader(StandardCharsets.UTF_8)
                .lines()
                .filter(line -> line.matches("[Rr]oster.*"))
                .findFirst()
                .orElseThrow();
    }

    private Rollout canary(String content) {
        configs.startRollout(StartRolloutRequest.newBuilder()
                .setPublish(PublishConfigRequest.newBuilder()
                        .setKey(key("orders.yaml"))
                        .setContent(content))
                .setSteps("25%:1s,100%:1s")
                .build());
        eventually(() -> rollout("orders.yaml").getState() != Rollout.State.STATE_RUNNING);
        return rollout("orders.yaml");
    }

    private Rollout rollout(String dataId) {
        return configs.getRollout(
                GetRolloutRequest.newBuilder().setKey(key(dataId)).build());
    }

    private long healthy(String name) {
        return instances("prod", name).stream()
                .filter(each -> !each.hasHealthy() || each.getHealthy())
                .count();
    }

    private List<Instance> instances(String namespace, String name) {
        return RegistryGrpc.newBlockingStub(channel)
                .listInstances(ListInstancesRequest.newBuilder()
                        .setService(service(namespace, name))
                        .build())
                .getInstancesList();
    }

    private static ServiceRef service(String namespace, String name) {
        return ServiceRef.newBuilder().setNamespace(namespace).setName(name).build();
    }

    private static ConfigKey key(String dataId) {
        return ConfigKey.newBuilder().setNamespace("prod").setDataId(dataId).build();
    }
}
