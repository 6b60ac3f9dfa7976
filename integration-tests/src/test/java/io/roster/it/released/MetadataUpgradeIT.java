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

/** A client must be able to move to any member, so large metadata is accepted throughout an upgrade. */
@Tag("upgrade")
class MetadataUpgradeIT {
    private static final String REGISTRATION =
            "POST /nacos/v1/ns/instance serviceName=wide&ip=127.0.0.9&port=1&metadata=methods%3D" + "m".repeat(16_000);

    @Test
    void largeMetadataWorksBesideAMemberOfThePreviousRelease(@TempDir Path folder) throws Exception {
        try (UpgradedServers servers = new UpgradedServers(folder)) {
            servers.start(ReleasedState.newest(), 2);
            servers.upgrade(0);
            await().atMost(Timeouts.PROCESS)
                    .until(() -> servers.client(0)
                            .call("POST /nacos/v1/cs/configs group=G&dataId=first&content=1")
                            .isSuccess());

            servers.client(0).require(REGISTRATION);

            await().atMost(Timeouts.EVENT)
                    .untilAsserted(() -> assertThat(servers.client(1)
                                    .require("GET /nacos/v1/ns/instance/list?serviceName=wide")
                                    .at("/hosts/0/metadata/methods")
                                    .asText())
                            .hasSize(16_000));
            for (int member : List.of(1, 0)) {
                servers.client(member).require(REGISTRATION);
                assertThat(servers.output(member)).noneMatch(line -> line.contains("different values"));
            }
        }
    }
}
