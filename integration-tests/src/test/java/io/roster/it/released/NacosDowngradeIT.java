// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.released;

import static io.roster.it.fixture.nacos.NacosConsumerScenario.PROVIDERS;
import static io.roster.it.fixture.nacos.NacosConsumerScenario.SERVICE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.manual.Runbook;
import io.roster.it.fixture.nacos.NacosScenario;
import io.roster.it.fixture.nacos.NacosVersion;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nacos clients for Java keep running while their cluster goes back to the previous release, as the runbook says. */
@Tag("upgrade")
class NacosDowngradeIT {

    private static final int MEMBERS = 3;

    @Test
    void aConsumerGetsItsListBackAndTheRunbookWarnsOfTheGap(@TempDir Path folder) throws Exception {
        ReleasedState previous = ReleasedState.newest();
        try (UpgradedServers servers = new UpgradedServers(folder)) {
            servers.start(previous, MEMBERS);
            for (int i = 0; i < MEMBERS; i++) {
                TextClient client = servers.client(i);
                await().atMost(Timeouts.PROCESS)
                        .untilAsserted(() -> client.require("POST /nacos/v1/cs/configs group=G&dataId=a&content=1"));
            }
            servers.upgradeAll();
            try (ExternalProgram clients = startClients(servers)) {
                clients.ask("start", "done start");

                servers.goBack(previous);

                await("the providers have registered again")
                        .atMost(Timeouts.PROCESS)
                        .untilAsserted(() -> assertThat(servers.client(0)
                                        .require("GET /nacos/v1/ns/instance/list?serviceName=" + SERVICE)
                                        .path("hosts"))
                                .hasSize(PROVIDERS));
                for (int i = 0; i < MEMBERS; i++) {
                    servers.client(i).require("roster.v1.Operator/EndStartupGrace {}");
                }
                int incomplete = Integer.parseInt(clients.ask("end", "done end").strip());
                System.out.println(incomplete + " lookups have lacked an instance");
                // It depends on whether the consumer or the providers reconnect first.
                if (incomplete > 0) {
                    assertThat(Runbook.PAGE).content().contains("a Nacos client for Java can lose their lists");
                }
            }
        }
    }

    private static ExternalProgram startClients(UpgradedServers servers) {
        String addresses = IntStream.range(0, MEMBERS)
                .mapToObj(i -> "127.0.0.1:" + servers.port(i))
                .collect(Collectors.joining(","));
        return ExternalProgram.java(
                "test-classes", NacosVersion.V2_5_1.jars(), NacosScenario.class.getName(), addresses, "consumer");
    }
}
