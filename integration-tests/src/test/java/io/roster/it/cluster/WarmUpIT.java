// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.bench.load.ClientGroup;
import io.roster.bench.wire.ClientLoops;
import io.roster.bench.wire.Lifetime;
import io.roster.bench.wire.NativeProtocol;
import io.roster.bench.wire.Security;
import io.roster.it.fixture.cluster.ClusterProcesses;
import io.roster.it.fixture.server.RosterProcess;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
class WarmUpIT {
    private static final int STREAMS = 600;

    @Test
    void aRestartedMemberRunsTheCodeForRequestsAndLeavesNoTrace(@TempDir Path folder) throws Exception {
        Path classes = folder.resolve("classes");
        try (ClusterProcesses cluster = new ClusterProcesses(2);
                ClientLoops loops = new ClientLoops(1);
                ClientGroup clients = new ClientGroup(
                        new NativeProtocol(Security.NONE),
                        new InetSocketAddress(
                                InetAddress.getLoopbackAddress(),
                                cluster.server(0).grpcPort()),
                        loops,
                        50)) {
            cluster.kill(1);
            clients.connect(STREAMS, Lifetime.CONNECTION);

            // Only this variable overrides the command line, which turns the JVM's log off.
            cluster.restart(1, Map.of("_JAVA_OPTIONS", "-Xlog:class+load:file=" + classes));

            RosterProcess member = cluster.server(1);
            await("the private registry")
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> Files.readString(classes).contains("PrivateRegistry$OwnConnections"));
            assertThat(get(member, "/nacos/v1/ns/service/list?pageNo=1&pageSize=10"))
                    .contains("\"count\":0");
            assertThat(get(member, "/metrics")
                            .lines()
                            .filter(line ->
                                    line.matches("roster_(clients|added_registrations|published_lists)\\w*[{ ].*")))
                    .isNotEmpty()
                    .allMatch(line -> line.endsWith(" 0.0"));
            member.stop();
            assertThat(String.join("\n", member.output())).doesNotContain("trained", "ClientManager", "warm-up");
        }
    }

    private static String get(RosterProcess server, String path) throws IOException {
        try (InputStream body =
                URI.create("http://127.0.0.1:" + server.port() + path).toURL().openStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
