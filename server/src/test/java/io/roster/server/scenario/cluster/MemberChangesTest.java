// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.cluster;

import static io.roster.server.fixture.server.Site.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Streams;
import io.roster.proto.v1.ServerMessage;
import io.roster.proto.v1.WatchRequest;
import io.roster.server.fixture.server.Site;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.xbill.DNS.Rcode;

/** Changes of the members by calls and lists. */
@Tag("cluster")
@Timeout(300)
class MemberChangesTest extends LetteredServers {

    @Test
    void aRemovalThatWouldCostTheQuorumIsRejected() throws IOException {
        startWithLog("ABC");
        stop("C");

        eventually(() -> assertThatThrownBy(() -> remove('A', 'B'))
                .hasMessageStartingWith("FAILED_PRECONDITION")
                .hasMessageContainingAll("1 of 2 voters", name('C')));
        assertThatThrownBy(() -> remove('A', 'D')).hasMessageStartingWith("NOT_FOUND");
        assertThat(List.of(file('A'), file('B')))
                .allSatisfy(file -> assertThat(file).content().contains(names("ABC")));

        write("AB", "AC");
        eventually(() -> assertThat(site('A').roster("status") + site('B').roster("status"))
                .contains("1 of 2 voters"));
        site('B').publish("a", "with the quorum");
        awaitMembers("AB", "ABC");

        write("AB", "ABC");
        eventually(() -> assertThat(site('A').roster("status")).doesNotContain("member list"));
        assertThat(site('A').roster("status")).containsPattern("Remedy +start or reconnect " + name('C'));
        assertThat(remove('A', 'C').getFailedList()).isEmpty();
        assertThat(remove('B', 'C').getFailedList()).as("repeated").isEmpty();
        awaitMembers("AB", "AB");
    }

    @Test
    void aMemberThatMissedAnAdditionExpelsNobody() throws IOException {
        startWithLog("ABC");
        stop("C");
        eventually(() -> add('A', 'D'));
        assertThat(add('A', 'E').getFailedList()).containsExactly(name('C'));
        start("DE", "ABCDE");
        assertThat(members('A').getDurableLog().getVotersList())
                .as("A and B would be no quorum of four")
                .isEqualTo(names("ABC"));
        start("C", "ABC");

        lead('C');
        awaitMembers("ABCDE", "ABCDE");
        site('C').publish("a", "for all");
        site('D').awaitContent("a", "for all");
        // The replication stream from a restarted member may connect later than the Raft log.
        eventually(() -> assertThat(site('A').roster("status")).contains(name('C') + " has a different member list"));

        // Its list does not even have the leader.
        lead('E');
        stop("C");
        Files.move(data('C'), folder.resolve("lost"));
        start("C", "ABC");
        site('C').awaitContent("a", "for all");
        awaitMembers("ABCDE", "ABCDE");
    }

    @Test
    void aServerThatHasBegunASecondLogSaysSoAndTheOthersAreNotBlamed() throws IOException {
        hasFiles = false;
        startWithLog("A");
        add('A', 'B');
        add('A', 'C');
        start("BC", "ABC");
        awaitMembers("ABC", "ABC");
        stop("A");
        Files.move(data('A'), folder.resolve("lost"));

        start("A", "A");
        eventually(() -> site('A').publish("a", "in a second log"));

        eventually(
                () -> assertThat(site('A').roster("status")).contains("a different Raft log", "empty data directory"));
        eventually(() -> site('B').publish("a", "of the majority"));
        assertThat(site('B').roster("config", "get", "a", "--linearizable")).isEqualTo("of the majority");
        assertThat(members('B').getDurableLog().getProblem()).doesNotContain("differs");
    }

    @Test
    void aRemovedLeaderHandsOverAndIsNotReadyUntilItIsAddedAgain() {
        startWithLog("ABC");
        lead('C');
        Iterator<ServerMessage> watch = site('C')
                .registry()
                .watch(WatchRequest.newBuilder().setService(Site.service("db")).build());
        watch.next();

        eventually(() -> assertThat(site('A').roster("members", "remove", name('C'), "--dry-run"))
                .contains("Dry run: would remove " + name('C'), "Connected voters: 2 of 2"));
        assertThat(file('A')).content().contains(name('C'));
        assertThat(site('A').roster("members", "remove", name('C'))).contains("Removed " + name('C'));

        assertThat(Streams.stream(watch).filter(ServerMessage::hasGoAway).findFirst())
                .isPresent();
        eventually(() -> assertThat(readiness('C')).isEqualTo(503));
        awaitMembers("AB", "AB");
        site('A').publish("a", "without it");
        assertThat(resolve('C', "db")).isEqualTo(Rcode.SERVFAIL);
        assertThatThrownBy(() -> site('C').list("db")).hasMessageStartingWith("UNAVAILABLE");

        assertThat(site('B').roster("members", "add", name('C'))).contains("Added " + name('C'));

        awaitMembers("ABC", "ABC");
        eventually(() -> assertThat(readiness('C')).isEqualTo(200));
        site('C').awaitContent("a", "without it");
    }

    @Test
    void aSingleServerGoesOnWhileAnAddedOneIsMissing() {
        startWithLog("A");

        add('A', 'C');
        site('A').publish("a", "alone");
        remove('A', 'C');

        add('A', 'B');
        start("B", "AB");
        awaitMembers("AB", "AB");
        remove('A', 'A');
        stop("A");
        eventually(() -> site('B').publish("a", "alone again"));
    }

    @Test
    void fixedListsTakeEffectByAMajorityAndRecoverReplacesTheMembers() throws IOException {
        hasFiles = false;
        startWithLog("ABC");

        restart("A", "ABCD");
        eventually(() -> assertThat(site('B').roster("status")).contains(name('A') + " has a different member list"));
        awaitMembers("ABC", "ABC");
        restart("B", "ABCD");
        start("D", "ABCD");
        eventually(
                () -> assertThat(members('C').getDurableLog().getServersList()).isEqualTo(names("ABCD")));

        eventually(() -> remove('A', 'B'));
        stop("B");
        restart("C", "ABCD");
        awaitMembers("ACD", "ACD");

        stop("ACD");
        files().recover(data('A'));
        start("AE", "AE");
        awaitMembers("AE", "AE");
        site('E').awaitContent("a", "first");
    }

    @Test
    void withoutARaftLogTheFilesDecide() {
        isDurable = false;
        start("ABC", "ABC");
        site('A').awaitMembers(3);
        assertThatThrownBy(() -> remove('A', 'D')).hasMessageStartingWith("NOT_FOUND");

        assertThat(remove('A', 'C').getFailedList()).isEmpty();
        assertThat(remove('A', 'C').getFailedList()).as("repeated").isEmpty();

        eventually(() -> assertThat(readiness('C')).isEqualTo(503));
        site('B').awaitMembers(2);
        assertThat(file('B')).content().doesNotContain(name('C'));
    }
}
