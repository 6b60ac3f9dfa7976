// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.cluster;

import static io.roster.server.fixture.server.Site.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.server.fixture.server.Directories;
import io.roster.server.fixture.server.Site;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.xbill.DNS.Rcode;

/** Members whose data directories were copied, moved, wiped or recovered, and what {@code status} advises then. */
@Tag("cluster")
@Timeout(300)
class ReplacedDirectoryTest extends LetteredServers {

    @BeforeEach
    void startCluster() {
        hasFiles = false;
        startWithLog("ABC");
        letters("BC").forEach(each -> site(each).awaitContent("a", "first"));
    }

    @Test
    void aCopyTakesNoVoteWhetherItsOriginalRunsOrNot() throws IOException {
        eventually(() -> add('A', 'D'));
        stop("B");
        Directories.copy(data('B'), data('D'));

        start("D", "ABCD");
        eventually(() -> assertThat(site('A').roster("status")).contains("belongs to the member " + name('B')));
        assertThat(members('A').getDurableLog().getServersList()).isEqualTo(names("ABC"));
        stop("D");

        start("B", "ABCD");
        assertThatThrownBy(() -> start("D", "ABCD"))
                .hasMessageContaining("is a copy of the data directory of " + name('B'));
        stop("C");
        eventually(() -> site('A').publish("a", "with the vote of B"));
    }

    @Test
    void aServerMovesWhenItsFormerAddressIsRemoved() throws IOException {
        stop("C");
        Files.move(data('C'), data('D'));
        eventually(() -> remove('A', 'C'));
        add('A', 'D');
        eventually(() -> assertThat(site('A').roster("status")).contains("only 2 of 3 voters"));

        start("D", "ABD");

        awaitMembers("ABD", "ABD");
    }

    @Test
    void twoEmptyMembersStopAnsweringWhenTheyMeetTheSurvivor() throws IOException {
        stop("ABC");
        Directories.delete(data('A'));
        Directories.delete(data('B'));
        start("AB", "ABC");

        start("C", "ABC");

        eventually(() -> assertThat(readiness('A')).isEqualTo(503));
        assertThatThrownBy(() -> site('A').history("a")).hasMessageStartingWith("UNAVAILABLE");
        eventually(() -> assertThat(resolve('A', "db")).isEqualTo(Rcode.SERVFAIL));
        assertThat(site('A').roster("status")).contains("waiting to replicate");
        eventually(() -> assertThat(site('C').roster("status"))
                .contains("run roster recover on " + name('C'), name('B') + " has no usable copy")
                .doesNotContain("check its disk"));
        eventually(() -> assertThat(data('A').resolve("durable.lost"))
                .as("what its next run knows")
                .exists());
        stop("B");
        eventually(() -> assertThat(site('C').roster("status"))
                .contains("use roster recover")
                .doesNotContain("members remove"));
        recoverOn('C', "ABC");
    }

    @Test
    void statusNamesTheNewestDataAfterAllAddressesHaveChanged() throws IOException {
        stop("A");
        eventually(() -> site('B').publish("later", "x"));
        stop("CB");
        for (char server : List.of('A', 'B', 'C')) {
            Files.move(data(server), data((char) (server + 3)));
        }

        start("DEF", "DEF");

        eventually(() -> assertThat(site('D').roster("status"))
                .containsPattern("run roster recover on (" + name('E') + '|' + name('F') + ')')
                .doesNotContain("recover on " + name('D'), "check its disk", "give all servers"));
        recoverOn('E', "DEF");
    }

    @Test
    void aRecoveredServerThatMeetsAnOldLogSaysWhichOneToKeep() throws IOException {
        stop("BC");
        eventually(() -> assertThat(site('A').roster("status")).contains("at another member first"));
        assertThat(resolve('A', "unknown")).isEqualTo(Rcode.SERVFAIL);
        files().recover(data('B'));

        assertThatThrownBy(() -> start("B", "ABC"))
                .hasMessageContainingAll("This server's log was created by roster recover", "stop " + name('A'))
                .hasMessageNotContaining("empty");
    }

    @Test
    void membersThatHaveLostTheirDataWaitForTheOneThatIsDown() throws IOException {
        stop("ABC");
        Directories.delete(data('A').resolve("durable"));
        Directories.delete(data('B'));

        launch("AB", "ABC");

        eventually(() ->
                assertThat(site('B').problems()).anyMatch(each -> each.reason().contains("has had durable data")));
        assertThatThrownBy(() -> site('B').history("a")).hasMessageStartingWith("UNAVAILABLE");
        assertThat(letters("AB").map(this::readiness)).containsOnly(503);
        files().recover(data('C'));
        start("C", "ABC");
        site('B').awaitReady();
        awaitNoProblems("ABC");
        site('B').awaitContent("a", "first");
    }

    @Test
    void aMembersDataNeedsRecoverToRunStandalone() {
        stop("ABC");

        assertThatThrownBy(() -> new Site(data('B'), Map.of()))
                .hasMessageContainingAll("belongs to a cluster", "roster recover");
    }

    private void recoverOn(char survivor, String servers) throws IOException {
        running.values().forEach(Site::close);
        files().recover(data(survivor));
        for (char other : letters(servers).filter(each -> each != survivor).toList()) {
            Directories.delete(data(other).resolve("durable"));
        }
        start(servers, servers);
        letters(servers)
                .forEach(each ->
                        eventually(() -> assertThat(site(each).content("a")).isEqualTo("first")));
        awaitNoProblems(servers);
    }
}
