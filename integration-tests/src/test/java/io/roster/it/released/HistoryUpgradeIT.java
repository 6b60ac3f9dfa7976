// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.it.fixture.Timeouts;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members of 0.8 keep other versions of a configuration than today's, but one cluster has one history. */
@Tag("upgrade")
class HistoryUpgradeIT {

    @Test
    void allMembersKeepTheSameVersionsAndTheNewRuleBeginsWithTheLastUpgrade(@TempDir Path folder) throws Exception {
        try (UpgradedServers servers = new UpgradedServers(folder, "--config-history-versions=3")) {
            servers.start(ReleasedState.of("0.8"), 3);
            awaitClusterVersion(servers, 7);
            servers.upgrade(0);

            repeatABadContent(servers, 0, "at-new-member");
            repeatABadContent(servers, 1, "at-old-member");
            awaitHistory(servers, "at-new-member", "bad", "bad", "bad");
            awaitHistory(servers, "at-old-member", "bad", "bad", "bad");

            servers.upgrade(1);
            servers.upgrade(2);
            awaitClusterVersion(servers, 8);
            repeatABadContent(servers, 0, "afterwards");

            awaitHistory(servers, "afterwards", "bad", "bad", "bad", "good");
            awaitHistory(servers, "at-old-member", "bad", "bad", "bad");
        }
    }

    private static void awaitClusterVersion(UpgradedServers servers, int version) {
        for (int i = 0; i < servers.size(); i++) {
            TextClient client = servers.client(i);
            await().atMost(Timeouts.PROCESS)
                    .untilAsserted(() -> assertThat(client.require("roster.v1.Operator/ListMembers {}")
                                    .at("/durableLog/clusterVersion")
                                    .asInt())
                            .isEqualTo(version));
        }
    }

    /** The message of each version is its content, because the history lists no contents. */
    private static void repeatABadContent(UpgradedServers servers, int server, String name) throws Exception {
        for (String content : List.of("good", "bad", "bad", "bad", "bad")) {
            servers.client(server)
                    .require("roster.v1.Config/Publish {key:{dataId:'%s'},content:'%s',message:'%2$s'}"
                            .formatted(name, content));
        }
    }

    private static void awaitHistory(UpgradedServers servers, String name, String... newestFirst) {
        for (int i = 0; i < servers.size(); i++) {
            TextClient client = servers.client(i);
            await().atMost(Timeouts.EVENT)
                    .untilAsserted(
                            () -> assertThat(client.call("roster.v1.Config/History {key:{dataId:'" + name + "'}}")
                                            .body()
                                            .findValuesAsText("message"))
                                    .containsExactly(newestFirst));
        }
    }
}
