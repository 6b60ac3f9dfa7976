// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.cluster;

import static io.roster.server.fixture.server.Site.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.server.config.ReadIndex;
import io.roster.server.config.ReturningListeners;
import io.roster.server.fixture.client.Peer;
import io.roster.server.fixture.server.Directories;
import io.roster.server.fixture.server.Site;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The Raft log that members create when they first meet, while it has no data. */
@Tag("cluster")
@Timeout(300)
class FirstMeetingTest extends LetteredServers {

    @BeforeEach
    void meet() {
        hasFiles = false;
        start("ABC", "ABC");
        awaitMembers("ABC", "ABC");
    }

    @Test
    void theFirstWriteNeedsOnlyAQuorum() {
        stop("A");

        eventually(() -> site('B').publish("a", "first"));

        site('C').awaitContent("a", "first");
    }

    @Test
    void aRestoreOnOneMemberReplacesItOnAll() throws IOException {
        Path backup = folder.resolve("backup");
        try (Site earlier = new Site(folder.resolve("earlier"), Map.of())) {
            earlier.publish("a", "restored");
            files().backUp(folder.resolve("earlier"), backup);
        }
        assertThat(new ReturningListeners(site('A').parts().configs().store, ReadIndex.ALWAYS_CURRENT)
                        .isAbsenceRemoval())
                .as("whether listeners lose their content")
                .isFalse();
        assertThatThrownBy(() -> files().restore(backup, data('B')))
                .as("under a running server")
                .isInstanceOf(IOException.class);
        stop("B");

        files().restore(backup, data('B'));
        start("B", "ABC");

        letters("ABC").forEach(each -> site(each).awaitContent("a", "restored"));
        awaitNoProblems("ABC");
        stop("A");
        assertThatThrownBy(() -> files().restore(backup, data('A'))).hasMessageContaining("already exists");
    }

    @Test
    void aMemberStartsAsAStandaloneServer() throws IOException {
        stop("ABC");

        try (Site alone = new Site(data('B'), Map.of())) {
            alone.publish("a", "first");
            assertThat(alone.problems()).isEmpty();
        }
    }

    @Test
    void itIsCreatedAgainAfterMostMembersWereReplaced() {
        stop("ABC");

        start("CDE", "CDE");

        awaitMembers("CDE", "CDE");
        awaitNoProblems("CDE");
    }

    @Test
    void membersThatHaveLostTheirDataWaitForAnOperator() throws IOException {
        eventually(() -> site('A').publish("a", "first"));
        stop("ABC");
        for (char each : letters("ABC").toList()) {
            Directories.delete(data(each).resolve("durable"));
        }

        launch("ABC", "ABC");

        eventually(() -> assertThat(site('B').roster("status"))
                .contains("3 of 3 servers", name('A') + " has lost its durable data"));
        assertThat(data('A').resolve("durable")).doesNotExist();
        assertThat(Peer.at("127.0.0.1").http(site('B').port(), "GET /metrics"))
                .contains("roster_problem{kind=\"data-lost\"} 1");
        assertThat(letters("ABC").map(this::readiness)).containsOnly(503);
        assertThatThrownBy(() -> site('B').history("a")).hasMessageContainingAll("UNAVAILABLE", "durable.lost");
        for (char each : letters("ABC").toList()) {
            Files.deleteIfExists(data(each).resolve("durable.lost"));
        }
        awaitMembers("ABC", "ABC");
    }
}
