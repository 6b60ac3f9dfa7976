// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.it.fixture.Timeouts;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A migration rejects a released server whose instances it would all copy as healthy. */
@Tag("upgrade")
class OldSourceIT {

    @ParameterizedTest
    @CsvSource({"0.4, too old for a migration", "0.5, Roster 0.5.0"})
    void theCheckOfASourceNamesItsRelease(String release, String expected, @TempDir Path folder) throws Exception {
        try (UpgradedServers source = new UpgradedServers(folder, "--startup-grace=0");
                TodaysServer server = new TodaysServer(folder.resolve("today"), ReleasedMessagesTest.today())) {
            source.start(ReleasedState.of(release), 1);

            server.client()
                    .require("roster.v1.Move/CheckSourceReadOnly {source:'roster://127.0.0.1:" + source.port(0) + "'}");

            await().atMost(Timeouts.EVENT)
                    .untilAsserted(() -> assertThat(server.client()
                                    .require("roster.v1.Move/GetMove {}")
                                    .toString())
                            .contains(expected));
        }
    }
}
