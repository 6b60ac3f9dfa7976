// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.it.fixture.Timeouts;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Eureka instances through an upgrade. */
@Tag("upgrade")
class EurekaUpgradeIT {

    private static final String HEARTBEAT = "PUT /eureka/apps/BILL/%s?lastDirtyTimestamp=1000";

    @Test
    void bothReleasesServeEachOthersInstances(@TempDir Path folder) throws Exception {
        try (UpgradedServers servers = new UpgradedServers(folder, "--eureka-namespace=public", "--startup-grace=0")) {
            servers.start(ReleasedState.newest(), 2);
            registerWithADrainedCanary(servers.client(0), servers.client(1));

            servers.upgrade(0);
            awaitList(servers.client(0), "/apps/BILL", "canary OUT_OF_SERVICE host-2", "stable UP host-1");
            servers.client(0).require(HEARTBEAT.formatted("canary"));
            servers.client(0).require(registration("new", "bill", 3));
            servers.client(0).require("PUT /eureka/apps/BILL/new/status?value=DOWN");
            awaitList(servers.client(1), "/instances/new", "new DOWN host-3");
            servers.client(1).require(HEARTBEAT.formatted("new"));
            servers.client(1).require("DELETE /eureka/apps/BILL/new/status?value=UP");
            awaitList(servers.client(0), "/vips/bill", "new UP host-3", "stable UP host-1");

            servers.upgrade(1);
            awaitList(servers.client(1), "/apps", "canary OUT_OF_SERVICE host-2", "new UP host-3", "stable UP host-1");
            awaitList(servers.client(1), "/vips/bill", "new UP host-3", "stable UP host-1");
        }
    }

    @Test
    void aCanaryThatWasSavedWithoutItsVipAddressRegistersAgainAndKeepsItsDrain(@TempDir Path folder) throws Exception {
        try (UpgradedServers servers = new UpgradedServers(folder, "--eureka-namespace=public", "--startup-grace=0")) {
            servers.start(ReleasedState.of("0.5"), 1);
            registerWithADrainedCanary(servers.client(0), servers.client(0));

            servers.upgrade(0);
            TextClient server = servers.client(0);
            server.require(HEARTBEAT.formatted("stable"));
            assertThat(server.call(HEARTBEAT.formatted("canary")).status()).isEqualTo("404");
            server.require(registration("canary", "bill-canary", 2));

            awaitList(server, "/vips/bill", "stable UP host-1");
            awaitList(server, "/vips/bill-canary", "canary OUT_OF_SERVICE host-2");
        }
    }

    private static void registerWithADrainedCanary(TextClient ofStable, TextClient ofCanary) throws Exception {
        ofStable.require(registration("stable", "bill", 1));
        ofCanary.require(registration("canary", "bill-canary", 2));
        String drain = "roster.v1.Operator/Drain {service:{name:'bill'},instance:{ip:'127.0.0.9',port:2}}";
        await().atMost(Timeouts.PROCESS).until(() -> ofCanary.call(drain).isSuccess());
    }

    private static String registration(String id, String vip, int port) {
        return """
                POST /eureka/apps/BILL {"instance":{"app":"BILL","instanceId":"%s","vipAddress":"%s",
                "ipAddr":"127.0.0.9","hostName":"host-%3$d","port":{"$":%3$d},"lastDirtyTimestamp":1000,
                "leaseInfo":{"durationInSecs":3600}}}""".formatted(id, vip, port);
    }

    private static void awaitList(TextClient member, String path, String... expected) {
        await().atMost(Timeouts.PROCESS)
                .untilAsserted(() -> assertThat(
                                member.require("GET /eureka" + path).findParents("instanceId"))
                        .map(each -> String.join(
                                " ",
                                each.path("instanceId").asText(),
                                each.path("status").asText(),
                                each.path("hostName").asText()))
                        .containsExactly(expected));
    }
}
