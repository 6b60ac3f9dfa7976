// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.proto.cluster.v1.FormerClaims;
import io.roster.server.core.state.Registry;
import io.roster.server.fixture.InstanceText;
import io.roster.server.worker.Workers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The wall clock of a member jumps by some days. */
class ClockJumpTest {

    private static final String ADDRESS = "10.0.0.1:80";

    private final TestCluster cluster = new TestCluster(3, new Random(1));

    private void jump(int member, long days) {
        cluster.node(member).loops().setWallClock(TimeUnit.DAYS.toMillis(days));
    }

    private void isolate(int member, boolean isCut) {
        cluster.cut(member, (member + 1) % 3, isCut);
        cluster.cut(member, (member + 2) % 3, isCut);
    }

    /** The {@code lastRefTime} that a Nacos client gets from a member. */
    private long listTimeMs(int member) {
        return cluster.node(member)
                .snapshot("s")
                .validAtMs(cluster.node(member).registry().clock().rising().nowMs());
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 500, 1_000, 1_500, 2_000, 2_500, 10_000})
    void aClientOfAMemberWhoseClockIsAheadGetsNewerListsAfterAFailover(long untilCrashMs) {
        cluster.node(1).provider("a").registers("s", ADDRESS);
        jump(0, 40);
        cluster.pass(untilCrashMs);
        cluster.settle();
        long receivedMs = listTimeMs(0);

        cluster.kill(0);
        cluster.pass(100);

        assertThat(listTimeMs(2)).isGreaterThan(receivedMs);
    }

    @ParameterizedTest
    @CsvSource({"0, 40", "0, -40", "2, 40", "2, -40"})
    void aClientGetsNewerListsAfterAFailoverDuringAPartition(int member, long days) {
        cluster.node(1).provider("a").registers("s", ADDRESS);
        isolate(0, true);
        jump(member, days);
        cluster.pass(10_000);
        long receivedMs = listTimeMs(0);

        cluster.pass(100);

        assertThat(listTimeMs(2)).isGreaterThan(receivedMs);
    }

    @ParameterizedTest
    @CsvSource({"0, 40", "0, -40", "1, 40", "1, -40"})
    void aTombstoneFromAPartitionSparesALaterRegistration(int member, long days) {
        isolate(0, true);
        jump(member, days);
        cluster.pass(3_000);
        cluster.node(0).beater("h").registers("s", ADDRESS);
        cluster.node(0).beater("h").deregisters("s", ADDRESS);
        cluster.pass(1_000);
        cluster.node(1).beater("h").registers("s", ADDRESS);

        isolate(0, false);
        cluster.pass(5_000);

        assertThat(List.of(cluster.node(0).list("s"), cluster.node(1).list("s")))
                .containsOnly(List.of(ADDRESS));
    }

    @ParameterizedTest
    @ValueSource(longs = {40, -40})
    void aTombstoneOutlastsAJump(long days) {
        cluster.node(0).beater("h").registers("s", ADDRESS);
        cluster.settle();
        isolate(0, true);
        cluster.node(1).beater("h").deregisters("s", ADDRESS);
        cluster.settle();
        jump(1, days);
        jump(2, days);
        cluster.pass(6_000);
        assertThat(cluster.node(0).list("s")).containsExactly(ADDRESS);

        isolate(0, false);
        cluster.pass(4_000);

        assertThat(List.of(cluster.node(0).list("s"), cluster.node(1).list("s")))
                .containsOnly(List.of());
    }

    @ParameterizedTest
    @ValueSource(longs = {40, -40})
    void savedCopiesAreListedWhateverTheTimeOfTheirFile(long days, @TempDir Path data) throws IOException {
        cluster.node(1).provider("a").registers("s", ADDRESS);
        cluster.pass(1_000);
        Registry registry = cluster.node(0).registry();
        List<MemberCopy> copies = cluster.membership(0).view().copies();
        try (SavedCopies saved = new SavedCopies(data, registry, () -> copies, new Workers())) {
            saved.start();
        }
        Files.setLastModifiedTime(
                data.resolve("registry.others"), FileTime.from(Instant.now().minus(Duration.ofDays(days))));
        List.of(0, 1, 2).forEach(cluster::kill);

        try (SavedCopies saved = new SavedCopies(data, registry, List::of, new Workers())) {
            cluster.start(0, new TestCluster.Disk(List.of(), saved.read()));
            assertThat(MemberCopy.isSavedNewer(
                            saved.ageMs(),
                            FormerClaims.newBuilder().setAgeMs(60_000).build()))
                    .as("a file of unknown age does not displace the copy of a running member")
                    .isFalse();
        }
        cluster.pass(15_000);

        assertThat(cluster.node(0).list("s")).containsExactly(ADDRESS);
    }

    @ParameterizedTest
    @ValueSource(longs = {40, -40})
    void aMemberWithoutItsDataContinuesTheTimeOfTheOthers(long days) {
        cluster.node(1).provider("a").registers("s", ADDRESS);
        jump(1, days);
        cluster.pass(3_000);
        jump(1, -days);
        long receivedMs = listTimeMs(1);

        cluster.kill(0);
        cluster.pass(100);
        cluster.start(0);
        cluster.runUntil(cluster.membership(0).copied()::isDone);

        assertThat(listTimeMs(0)).isGreaterThan(receivedMs);
    }

    @ParameterizedTest
    @ValueSource(longs = {40, -40})
    void theLaterRegistrationOfAnAddressWins(long days) {
        jump(0, days);
        for (int turn = 1; turn <= 4; turn++) {
            cluster.node(turn % 2)
                    .provider("p" + turn)
                    .registers("s", InstanceText.at(ADDRESS).withWeight(1 + turn));
            cluster.settle();
            assertThat(cluster.node(2).list("s")).containsExactly(ADDRESS + " weight " + (1.0 + turn));
            jump(0, turn == 2 ? -days : 0);
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {40, -40})
    void leasesAndTheReplicasOfALostMemberKeepTheirTime(long days) {
        cluster.node(0).provider("a").registers("s", ADDRESS);
        cluster.node(1).beater("b").registers("s", "10.0.0.2:80");
        cluster.pass(1_000);
        cluster.kill(0);

        jump(1, days);
        jump(2, days);
        cluster.pass(5_000);
        assertThat(cluster.node(2).list("s")).containsExactly(ADDRESS, "10.0.0.2:80");

        cluster.pass(120_000);
        assertThat(cluster.node(2).list("s")).isEmpty();
    }
}
