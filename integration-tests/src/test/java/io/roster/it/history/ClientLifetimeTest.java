// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.history;

import static io.roster.it.history.HistoryBuilder.FIRST;
import static io.roster.it.history.HistoryBuilder.SECOND;
import static io.roster.it.history.HistoryBuilder.oneRegistration;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/**
 * Histories of publishers that lose their connection, end or return, and of server restarts: which instances must be
 * listed and which must not.
 */
class ClientLifetimeTest {

    @Test
    void anInstanceRemovedWhileItsPublisherIsConnected() {
        assertThat(oneRegistration().received(9_000, "s", 3).violated()).containsExactly(Guarantee.LIST_WAS_CURRENT);
        assertThat(oneRegistration()
                        .faultBetween(8_000, 8_100, "p")
                        .received(9_000, "s", 3)
                        .violations())
                .isEmpty();
    }

    @Test
    void anInstanceThatStaysAfterItsPublisherEnded() {
        HistoryBuilder soon = oneRegistration().left(2_000, "p").received(2_900, "s", 3);
        assertThat(soon.violations()).isEmpty();
        HistoryBuilder late = oneRegistration().left(2_000, "p").queried(2_900, 2, FIRST);
        assertThat(late.violations()).isEmpty();
        assertThat(late.queried(3_500, 2, FIRST).violated()).containsExactly(Guarantee.LIST_WAS_CURRENT);
    }

    @Test
    void aHeartbeatInstanceRemovedBeforeItsTimeout() {
        HistoryBuilder history = new HistoryBuilder()
                .joined("b", Lifetime.HEARTBEATS)
                .registered(1_000, 1_010, 1, "b", 1, 1)
                .faultBetween(5_000, 20_000, "b");
        assertThat(history.queried(8_500, 2).violations()).isEmpty();
        assertThat(history.queried(7_500, 2).violated()).contains(Guarantee.LIST_WAS_CURRENT);
    }

    @Test
    void aHeartbeatInstanceHasNoGracePeriod() {
        HistoryBuilder history = new HistoryBuilder()
                .joined("b", Lifetime.HEARTBEATS, 5_000)
                .registered(1_000, 1_010, 1, "b", 1, 1)
                .faultBetween(5_000, 7_000, "b");
        assertThat(history.queried(8_500, 2).violations()).isEmpty();
    }

    @Test
    void aReconnectWithinTheGracePeriodDoesNotExcuseAMissingInstance() {
        HistoryBuilder cut = new HistoryBuilder()
                .joined("p", Lifetime.RECONNECTING, 5_000)
                .registered(1_000, 1_010, 1, "p", 1, 1)
                .faultBetween(2_000, 2_010, "p");
        assertThat(cut.queried(6_000, 2).violated()).containsExactly(Guarantee.LIST_WAS_CURRENT);
        HistoryBuilder away = new HistoryBuilder()
                .joined("p", Lifetime.RECONNECTING, 5_000)
                .registered(1_000, 1_010, 1, "p", 1, 1)
                .faultBetween(2_000, 2_010, "p");
        assertThat(away.queried(7_000, 2).violations()).isEmpty();
        assertThat(away.reconnected(3_000, "p").violated()).containsExactly(Guarantee.LIST_WAS_CURRENT);
    }

    @Test
    void onlyAKilledPublisherStaysListedForItsGracePeriod() {
        HistoryBuilder killed =
                new HistoryBuilder().joined("p", Lifetime.RECONNECTING, 5_000).registered(1_000, 1_010, 1, "p", 1, 1);
        assertThat(killed.killed(2_000, "p").queried(7_500, 1, FIRST).violations())
                .isEmpty();
        assertThat(killed.queried(8_500, 1, FIRST).violated()).containsExactly(Guarantee.LIST_WAS_CURRENT);
        HistoryBuilder graceful =
                new HistoryBuilder().joined("p", Lifetime.RECONNECTING, 5_000).registered(1_000, 1_010, 1, "p", 1, 1);
        assertThat(graceful.left(2_000, "p").queried(3_500, 1, FIRST).violated())
                .containsExactly(Guarantee.LIST_WAS_CURRENT);
    }

    @Test
    void aServerPauseDoesNotExcuseAMissingInstance() {
        assertThat(oneRegistration()
                        .serverPaused(2_000, 6_000)
                        .received(7_000, "s", 3)
                        .violated())
                .containsExactly(Guarantee.LIST_WAS_CURRENT);
    }

    @Test
    void aConsumersListEmptiedByARestart() {
        HistoryBuilder shownStale = restart()
                .shownStale(2_100, "k", FIRST)
                .shownStale(2_900, "k", FIRST)
                .receivedUnversioned(3_500, "k", FIRST);
        assertThat(shownStale.violations()).isEmpty();
        assertThat(restart().shownStale(2_900, "k").violated()).containsExactly(Guarantee.LIST_SURVIVES_RESTART);
        assertThat(restart().receivedUnversioned(2_900, "k").violated())
                .containsExactly(Guarantee.LIST_SURVIVES_RESTART);
        assertThat(restart().left(2_400, "p").receivedUnversioned(4_900, "k").violations())
                .isEmpty();
    }

    @Test
    void anotherPublisherMayRemoveTheSameAddressAfterARestart() {
        HistoryBuilder replaced = restart()
                .joined("q", Lifetime.STREAM)
                .registered(2_600, 2_610, 3, "q", 1, 2)
                .deregistered(2_700, 2_710, 4, "q", 1, 3);
        assertThat(replaced.shownStale(2_900, "k").violated()).doesNotContain(Guarantee.LIST_SURVIVES_RESTART);
    }

    private static HistoryBuilder restart() {
        return oneRegistration()
                .subscribed(10, "k", SubscriberKind.CACHING)
                .receivedUnversioned(1_100, "k", FIRST)
                .serverKilled(2_000)
                .started(2_500, 2);
    }

    @Test
    void aRestoredInstanceThatIsNotRegisteredAgainIsRemoved() {
        HistoryBuilder history = oneRegistration()
                .deregistered(1_500, 1_510, 3, "p", 1, 3)
                .received(1_520, "s", 3)
                .serverKilled(2_000)
                .startedWarm(2_500, 2)
                .received(2_600, "s", 2, 1, FIRST);
        assertThat(history.violations()).isEmpty();
        Event.QueryAnswered early = queried(4_600);
        assertThat(history.add(early).violations()).isEmpty();
        assertThat(history.add(queried(6_000)).violated()).containsExactly(Guarantee.LIST_WAS_CURRENT);
    }

    private static Event.QueryAnswered queried(long ms) {
        return new Event.QueryAnswered(
                HistoryBuilder.ns(ms + 10),
                HistoryBuilder.ns(ms),
                HistoryBuilder.SERVICE,
                HistoryBuilder.listing(2, 1, FIRST));
    }

    @Test
    void aStreamThatEndedWithTheServerIsNotInItsNextRun() {
        HistoryBuilder history = oneRegistration()
                .joined("h", Lifetime.STREAM)
                .registered(1_500, 1_510, 2, "h", 2, 3)
                .received(1_520, "s", 3, FIRST, SECOND)
                .serverKilled(2_000)
                .started(2_500, 2);
        assertThat(history.received(3_000, "s", 2, 1, FIRST, SECOND).violated())
                .containsExactly(Guarantee.LIST_WAS_CURRENT);
    }

    /**
     * The registration was listed but never answered. Then the stream breaks, and the client reconnects within its
     * grace period.
     */
    @Test
    void anUnansweredRegistrationMayEndWithTheNextStream() {
        HistoryBuilder history = new HistoryBuilder()
                .joined("p", Lifetime.RECONNECTING, 4_000)
                .subscribed(10, "s", SubscriberKind.VERSIONED)
                .received(20, "s", 1)
                .invoked(1_000, 1, "p", 1)
                .add(new Event.Unanswered(HistoryBuilder.ns(3_000), 1, "timeout"))
                .received(1_010, "s", 2, FIRST)
                .queried(1_100, 2, FIRST)
                .queried(1_200, 2, FIRST);
        assertThat(history.received(1_500, "s", 3).violated()).containsExactly(Guarantee.LIST_WAS_CURRENT);
        HistoryBuilder violated = new HistoryBuilder()
                .joined("p", Lifetime.RECONNECTING, 4_000)
                .subscribed(10, "s", SubscriberKind.VERSIONED)
                .received(20, "s", 1)
                .invoked(1_000, 1, "p", 1)
                .add(new Event.Unanswered(HistoryBuilder.ns(3_000), 1, "timeout"))
                .faultBetween(3_100, 3_200, "p")
                .reconnected(3_500, "p")
                .received(3_010, "s", 2, FIRST)
                .queried(3_300, 2, FIRST)
                .queried(3_400, 2, FIRST);
        assertThat(violated.received(3_600, "s", 3).violations()).isEmpty();
    }
}
