// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.roster.client.Instance;
import io.roster.client.RosterClient;
import io.roster.client.RosterException;
import io.roster.it.fixture.DebianProgram;
import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.cluster.TestCluster;
import io.roster.it.fixture.nacos.NacosProgram;
import io.roster.it.fixture.nacos.NacosVersion;
import io.roster.it.fixture.sdk.SdkProgram;
import io.roster.it.fixture.security.SelfSignedCertificate;
import io.roster.it.fixture.server.RosterProcess;
import io.roster.it.fixture.server.TestServer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The main port serves every protocol. */
@Tag("routing")
class OnePortIT {

    @TempDir
    private Path folder;

    private static String curl(String... arguments) throws Exception {
        List<String> command = new ArrayList<>(
                List.of(DebianProgram.find("curl"), "-s", "-m", "60", "-w", " %{http_code} HTTP/%{http_version}"));
        command.addAll(List.of(arguments));
        return new String(new ProcessBuilder(command).start().getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    @Test
    void theSdkAndBothVersionsOfHttpShareIt() throws Exception {
        try (RosterProcess server = RosterProcess.start();
                RosterClient client = RosterClient.connect("http://127.0.0.1:" + server.port())) {
            Instance own = client.registerInstance("orders", 8080);
            String instances = "http://127.0.0.1:" + server.port() + "/nacos/v1/ns/instance";

            assertThat(curl("--http2-prior-knowledge", "-d", "serviceName=orders&ip=127.0.0.9&port=1", instances))
                    .isEqualTo("ok 200 HTTP/2");
            assertThat(curl(instances + "/list?serviceName=orders"))
                    .contains(own.ip(), "127.0.0.9")
                    .endsWith("200 HTTP/1.1");
            assertThat(server.output()).noneMatch(line -> line.contains("WARN"));
        }
    }

    @Test
    void theSdkTriesAllAddressesOfAName() throws Exception {
        Path hosts = Files.writeString(
                folder.resolve("hosts"), "127.0.0.2 registry.test\n127.0.0.3 registry.test\n127.0.0.4 registry.test\n");
        try (TestServer server = TestServer.start("--bind=127.0.0.3");
                ExternalProgram program = ExternalProgram.onClassPath(
                        List.of("-Djdk.net.hosts.file=" + hosts),
                        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                        SdkProgram.class.getName(),
                        "registry.test:" + server.port(),
                        "orders",
                        "127.0.0.1",
                        "1",
                        "0")) {
            await().atMost(Timeouts.PROCESS).until(() -> program.hasPrinted("registered"));
        }
    }

    @Test
    void aNacosClientWithoutAnOffsetUsesIt() throws Exception {
        // The port that it would compute is closed.
        try (TestServer server = TestServer.start("--grpc-port=0").openLog();
                NacosProgram program = NacosProgram.start(
                        NacosVersion.V2_5_1,
                        List.of("-Dnacos.server.grpc.port.offset=0"),
                        "127.0.0.1:" + server.port(),
                        "publishing",
                        "configs")) {
            assertThat(program.passes()).as("%s", program.output()).isTrue();
        }
    }

    @Test
    void withACertificatePlainTextIsRefusedUnlessItIsAllowedAndThenItsClientsAreNamed() throws Exception {
        SelfSignedCertificate tls = SelfSignedCertificate.make(folder, "server");
        for (boolean isAllowed : List.of(false, true)) {
            try (TestServer server = TestServer.start(
                    "--tls-cert=" + tls.certificate(), "--tls-key=" + tls.key(), "--allow-plain-text=" + isAllowed)) {
                String summary = "://127.0.0.1:" + server.port() + "/roster.v1.Operator/GetServer";
                String authority = tls.certificate().toString();
                for (String version : List.of("1.1", "2")) {
                    assertThat(curl("--cacert", authority, "--http" + version, "https" + summary))
                            .endsWith("200 HTTP/1.1")
                            .doesNotContain("plainTextClients");
                }
                for (int port : List.of(server.port(), server.grpcPort())) {
                    try (RosterClient secure = RosterClient.builder()
                                    .servers("https://127.0.0.1:" + port)
                                    .tls(tls.certificate())
                                    .timeout(Timeouts.EVENT)
                                    .build();
                            RosterClient plain = RosterClient.builder()
                                    .servers("127.0.0.1:" + port)
                                    .timeout(isAllowed ? Timeouts.EVENT : Duration.ofSeconds(1))
                                    .build()) {
                        secure.registerInstance("orders", "127.0.0.1", 1);
                        if (isAllowed) {
                            assertThat(plain.getAllInstances("orders")).hasSize(1);
                        } else {
                            assertThatThrownBy(() -> plain.getAllInstances("orders"))
                                    .isInstanceOf(RosterException.class);
                        }
                    }
                }
                assertThat(curl("http" + summary).contains("\"plainTextClients\":[\"127.0.0.1\"]"))
                        .isEqualTo(isAllowed);
            }
        }
    }

    @Test
    void theConsoleAndTheApisOfNacosCanBeTurnedOff() throws Exception {
        try (TestServer server = TestServer.start("--console=false", "--nacos=false");
                RosterClient client = server.client().build()) {
            client.registerInstance("orders", "127.0.0.1", 1);
            String base = "http://127.0.0.1:" + server.port();

            assertThat(curl(base + "/ui/")).endsWith("404 HTTP/1.1");
            assertThat(curl(base + "/nacos/v1/ns/instance/list?serviceName=orders"))
                    .endsWith("404 HTTP/1.1");
            assertThat(curl(base + "/health/ready")).endsWith("200 HTTP/1.1");
            assertThat(curl(base + "/roster.v1.Registry/Search")).contains("orders");
        }
    }

    @Test
    void oneServerAnswersForTheWholeNewCluster() throws Exception {
        try (TestCluster cluster = TestCluster.start(3);
                RosterClient client = RosterClient.builder()
                        .servers("127.0.0.1:" + cluster.server(1).port())
                        .app("billing")
                        .timeout(Timeouts.EVENT)
                        .build()) {
            client.registerInstance("orders", "127.0.0.7", 8080);
            String api = "http://127.0.0.1:" + cluster.server(0).port() + "/roster.v1.";
            String json = "Content-Type: application/json";

            await().atMost(Timeouts.EVENT)
                    .untilAsserted(() -> assertThat(
                                    curl("-H", json, "-d", "{\"text\":\"illin 8080\"}", api + "Registry/Search"))
                            .contains("127.0.0.7", "billing"));
            assertThat(curl("-H", json, "-d", "{\"allServers\":true}", api + "Operator/GetServer"))
                    .contains("\"clients\":\"1\"", "\"servers\":3");
            assertThat(curl("-H", json, "-d", "{\"allServers\":true}", api + "Operator/ListClients"))
                    .containsOnlyOnce("billing")
                    .contains("\"server\":");
        }
    }
}
