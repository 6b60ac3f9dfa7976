// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.it.fixture.Timeouts;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A client must be able to move to any member, so longer metadata has to wait for the last upgrade. */
@Tag("upgrade")
class MetadataUpgradeIT {
    private static final String REGISTRATION =
            "POST /nacos/v1/ns/instance serviceName=wide&ip=127.0.0.9&port=1&metadata=methods%3D" + "m".repeat(16_000);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theNewDefaultBeginsWithTheLastUpgrade(boolean hasLog, @TempDir Path folder) throws Exception {
        try (UpgradedServers servers = new UpgradedServers(folder)) {
            servers.start(ReleasedState.of("0.5"), 2);
            if (hasLog) {
                awaitSuccessOnAll(servers, "POST /nacos/v1/cs/configs group=G&dataId=first&content=1");
            }

            servers.upgrade(0);

            assertThat(servers.client(0).call(REGISTRATION).toString()).contains("should not exceed 1024");
            assertThat(servers.output(0)).noneMatch(line -> line.contains("different values"));

            servers.upgrade(1);

            awaitSuccessOnAll(servers, REGISTRATION);
        }
    }

    private static void awaitSuccessOnAll(UpgradedServers servers, String request) {
        await().atMost(Timeouts.PROCESS)
                .untilAsserted(() -> assertThat(List.of(
                                servers.client(0).call(request),
                                servers.client(1).call(request)))
                        .allMatch(each -> each.isSuccess()));
    }
}
