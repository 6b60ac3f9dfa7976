// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import io.roster.client.RosterClient;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Both forms of the fixture do the same. */
@Tag("server")
class TestServerIT {

    enum Form {
        IN_JVM,
        PROCESS;

        TestServer startOn(int port, String... options) {
            return this == IN_JVM ? new InJvmServer(port, options) : RosterProcess.startOn(port, options);
        }

        TestCluster cluster(int size, String... options) {
            List<Integer> ports = TestCluster.freePorts(size);
            return new TestCluster(
                    ports, TestCluster.addresses(ports), (member, port, all) -> startOn(port, all), options);
        }
    }

    @ParameterizedTest
    @EnumSource
    void onlyAServerOnTheSamePortFindsTheState(Form form) throws Exception {
        int port = TestServer.freePorts();
        try (TestServer first = form.startOn(port);
                RosterClient client = first.client().build()) {
            client.configs().publish("shop.yaml", "limit: 1");
            first.stop();
            assertThat(first.directory().resolve("roster-data")).isNotEmptyDirectory();
        }
        try (TestServer second = form.startOn(port);
                TestServer other = form.startOn(TestServer.freePorts());
                RosterClient ofSecond = second.client().build();
                RosterClient ofOther = other.client().build()) {
            assertThat(ofSecond.configs().get("shop.yaml")).isPresent();
            assertThat(ofOther.configs().get("shop.yaml")).isEmpty();
        }
    }

    @ParameterizedTest
    @EnumSource
    void aFailedStartGivesTheReason(Form form) throws Exception {
        try (ServerSocket taken = new ServerSocket(TestServer.freePorts(), 1, InetAddress.getLoopbackAddress())) {
            assertThatIllegalStateException()
                    .isThrownBy(() -> form.startOn(taken.getLocalPort()))
                    .withMessageContaining("port " + taken.getLocalPort());
        }
    }

    @ParameterizedTest
    @EnumSource
    void allMembersOfANewClusterAreConnected(Form form) {
        try (TestCluster cluster = form.cluster(3)) {
            for (int i = 0; i < 3; i++) {
                try (MemberCalls calls = new MemberCalls(cluster.server(i).grpcPort())) {
                    assertThat(calls.members()).hasSize(3);
                    assertThat(calls.isConnectedToAll()).isTrue();
                }
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void aSecuredMemberIsConnectedOnlyWhileItHasAQuorum(Form form, @TempDir Path folder) throws Exception {
        SelfSignedCertificate tls = SelfSignedCertificate.make(folder, "member");
        Path users = Files.writeString(folder.resolve("users.json"), """
                {"tokens": [{"name": "tests", "sha256": "%s", "grants": [{"role": "read", "namespace": "*"}]}]}
                """.formatted("0".repeat(64)));
        try (TestCluster cluster = form.cluster(
                2,
                "--users=" + users,
                "--tls-cert=" + tls.certificate(),
                "--tls-key=" + tls.key(),
                "--cluster-ca=" + tls.certificate())) {
            cluster.server(1).close();
            await().atMost(Timeouts.EVENT).until(() -> !cluster.server(0).isConnectedTo(1));
        }
    }
}
