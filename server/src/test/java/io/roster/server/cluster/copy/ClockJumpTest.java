// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.copy;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.fixture.InstanceText;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The wall clock of a member jumps by some days. */
class ClockJumpTest {

    private static final String ADDRESS = "10.0.0.1:80";

    private final TestCluster cluster = new TestCluster(3, new Random(1));

    private void jump(int member, long days) {
        cluster.node(member).loops().setWallClock(TimeUnit.DAYS.toMillis(days));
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
