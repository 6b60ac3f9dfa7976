// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.fleet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.roster.it.fixture.TestNetwork;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.cluster.TestCluster;
import io.roster.it.fixture.nacos.ClientProgram;
import io.roster.it.fixture.nacos.OtherClient;
import io.roster.it.fixture.server.RosterProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nacos's client for Python needs a {@link TestNetwork}, so it cannot be a part of the {@link Fleet}. */
@Tag("fleet-network")
class PythonFleetIT {

    private final List<Integer> ports = TestCluster.freePorts(Members.SIZE);
    private final List<Integer> clusterPorts = TestCluster.freePorts(Members.SIZE);
    private final List<RosterProcess> members = new ArrayList<>();
    private final TestNetwork network;

    PythonFleetIT() throws IOException {
        network = new TestNetwork();
    }

    @AfterEach
    void stop() {
        members.forEach(RosterProcess::close);
        network.close();
    }

    @Test
    void aProviderWithAPasswordStaysListedWhenItsFirstMemberFreezes() throws Exception {
        // The client chooses a member at random, so the others start later. A new member needs to have met one.
        start(0);
        start(1);
        await().atMost(Timeouts.PROCESS).until(() -> members.get(0).isConnectedTo(1));
        members.remove(1).stop();
        try (ClientProgram provider =
                new ClientProgram(OtherClient.PYTHON_3_2, network, TestCluster.addresses(ports))) {
            provider.awaitConnected();
            provider.register("orders", 1);
            start(1);
            start(2);
            List<String> before = await().atMost(Timeouts.EVENT).until(this::clientIds, ids -> !ids.isEmpty());

            assertThat(new ProcessBuilder(
                                    "kill",
                                    "-STOP",
                                    Long.toString(members.get(0).pid()))
                            .start()
                            .waitFor())
                    .isZero();

            await("a registration at another member")
                    .atMost(Timeouts.PROCESS)
                    .pollInterval(Duration.ofMillis(500))
                    .failFast(
                            "the provider has left the list",
                            () -> call("Registry/ListInstances")
                                    .path("instances")
                                    .isEmpty())
                    .until(() -> !before.containsAll(clientIds()));
        }
    }

    private void start(int member) {
        members.add(RosterProcess.startOn(
                ports.get(member),
                network.ofServer(),
                "--cluster-port=" + clusterPorts.get(member),
                "--cluster-members=" + TestCluster.addresses(clusterPorts)));
    }

    private List<String> clientIds() throws IOException {
        return call("Operator/ListClaims").findValuesAsText("clientId");
    }

    private JsonNode call(String method) throws IOException {
        List<String> curl = List.of(
                "curl",
                "-sSf",
                "--json",
                "{\"service\": {\"name\": \"orders\"}}",
                "http://127.0.0.1:" + ports.get(1) + "/roster.v1." + method);
        return new ObjectMapper()
                .readTree(new ProcessBuilder(network.inside(curl)).start().getInputStream());
    }
}
