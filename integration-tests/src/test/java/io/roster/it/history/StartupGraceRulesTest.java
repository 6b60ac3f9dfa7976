// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.history;

import static io.roster.it.history.HistoryBuilder.FIRST;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/**
 * How long startup grace excuses the instance of a client that has ended. The server is launched again at 2.5 s, and a
 * removal may take 1 s. Each test shows the last list that is correct and the first that is not.
 */
class StartupGraceRulesTest {

    @Test
    void aRestoredInstanceMayStayAsLongAsStartupGraceIsExtended() {
        assertRemovedBy(21_000, restored(0).startupGraceEnded(20_000));
    }

    @Test
    void aClientThatJoinsAfterStartupGraceKeepsNoRestoredInstanceListed() {
        assertRemovedBy(
                5_500,
                restored(0)
                        .startupGraceEnded(4_500)
                        .add(new Event.ClientJoined(HistoryBuilder.ns(4_600), "late", "late", Lifetime.STREAM, 0)));
    }

    @Test
    void aRestoredClientHasItsOwnGracePeriodIfThatIsLonger() {
        assertRemovedBy(12_500, restored(9_000).startupGraceEnded(4_500));
    }

    @Test
    void theEndOfStartupGraceInALaterRunCountsIfTheServerIsKilledBefore() {
        HistoryBuilder history = restored(0).serverKilled(9_000).launched(9_500, 3, true);
        assertRemovedBy(16_000, 3, history.startupGraceEnded(15_000));
    }

    @Test
    void aClientWhoseReconnectFailsMayStayUntilStartupGraceEnds() {
        assertRemovedBy(21_000, reconnected().killed(3_000, "p").startupGraceEnded(20_000));
    }

    @Test
    void aFailedReconnectGetsNoTimeBeyondStartupGrace() {
        assertRemovedBy(5_500, reconnected().killed(4_400, "p").startupGraceEnded(4_500));
    }

    @Test
    void aClientThatIsKilledAfterStartupGraceIsRemovedAsUsual() {
        assertRemovedBy(6_000, reconnected().startupGraceEnded(4_500).killed(5_000, "p"));
    }

    @Test
    void aGracefulShutdownDuringStartupGraceIsNoFailedReconnect() {
        assertRemovedBy(4_000, reconnected().left(3_000, "p").startupGraceEnded(20_000));
    }

    /** The client ends just before the crash, so the saved state still has its instance. */
    private static HistoryBuilder restored(long gracePeriodMs) {
        return registered(gracePeriodMs).left(1_900, "p").serverKilled(2_000).launched(2_500, 2, true);
    }

    private static HistoryBuilder reconnected() {
        return registered(0).serverKilled(2_000).launched(2_500, 2, false).reconnected(2_800, "p");
    }

    private static HistoryBuilder registered(long gracePeriodMs) {
        return new HistoryBuilder()
                .joined("p", Lifetime.RECONNECTING, gracePeriodMs)
                .registered(1_000, 1_010, 1, "p", 1, 1);
    }

    private static void assertRemovedBy(long ms, HistoryBuilder history) {
        assertRemovedBy(ms, 2, history);
    }

    private static void assertRemovedBy(long ms, long epoch, HistoryBuilder history) {
        assertThat(history.add(listedAt(ms - 100, epoch)).violations()).isEmpty();
        assertThat(history.add(listedAt(ms + 100, epoch)).violated()).containsExactly(Guarantee.LIST_WAS_CURRENT);
    }

    private static Event listedAt(long ms, long epoch) {
        return new Event.QueryAnswered(
                HistoryBuilder.ns(ms + 10),
                HistoryBuilder.ns(ms),
                HistoryBuilder.SERVICE,
                HistoryBuilder.listing(epoch, 1, FIRST));
    }
}
