// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.roster.server.outcome.RegistryException;
import io.roster.server.transport.PartialMessageBudget.Reservation;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class PartialMessageBudgetTest {

    private static final int SHORT = 50 << 10;
    private static final int LONG = 1 << 20;

    private final AtomicLong nowNanos = new AtomicLong();
    private final UnreadResponses responses = new UnreadResponses(16 * LONG, nowNanos::get);
    private final PartialMessageBudget budget = new PartialMessageBudget(64 * LONG, responses);

    private int accepted(int bytes, boolean isKnown) {
        for (int accepted = 0; ; accepted++) {
            Reservation request = budget.newReservation();
            try {
                request.onArrival(bytes, isKnown);
            } catch (RegistryException full) {
                assertThat(full.retryAfterMs()).isPositive();
                request.release();
                return accepted;
            }
        }
    }

    private UnreadResponses.Connection unread(long bytes) {
        UnreadResponses.Connection connection = responses.connection("reader", () -> {});
        connection.add(bytes);
        return connection;
    }

    @Test
    void longRequestsOfUnknownCallersLeaveRoomForShortOnes() {
        assertThat(accepted(LONG, false)).isEqualTo(16);
        assertThat(accepted(SHORT, false)).isEqualTo(81);
        assertThat(accepted(LONG, true)).as("known callers").isEqualTo(9);
    }

    @Test
    void longRequestsOfKnownCallersLeaveRoomForShortOnes() {
        assertThat(accepted(LONG, true)).isEqualTo(16);
        assertThat(accepted(SHORT, false)).isEqualTo(327);
        assertThat(budget.usedBytes()).isEqualTo(48L * LONG + 327 * SHORT);
    }

    @Test
    void unreadResponsesTakeMemoryFromLongRequestsOnly() {
        unread(8 * LONG);
        assertThat(accepted(LONG, true)).isEqualTo(5);
        assertThat(accepted(SHORT, true)).isEqualTo(1_003);
    }

    @Test
    void oneLongRequestIsAcceptedWhateverIsUnread() {
        unread(100 * LONG);
        assertThat(accepted(10 * LONG, true)).isEqualTo(1);
    }

    @Test
    void longRequestsLeaveAQuarterToResponsesAndWakeThemAtTheirEnd() {
        Reservation request = budget.newReservation();
        request.onArrival(26 * LONG, true);
        UnreadResponses.Connection next = unread(0);
        unread(4 * LONG - 1);
        assertThat(next.hasRoom()).isTrue();
        unread(1);
        assertThat(next.hasRoom()).isFalse();
        AtomicBoolean isWoken = new AtomicBoolean();
        next.whenRoom(() -> isWoken.set(true));
        assertThat(isWoken).isFalse();

        request.release();

        assertThat(isWoken).isTrue();
        assertThat(budget.usedBytes()).isZero();
    }

    @Test
    void aSlowConsumerIsClosedIfItKeepsLongRequestsOut() {
        AtomicBoolean isClosed = new AtomicBoolean();
        responses.connection("slow", () -> isClosed.set(true)).add(12 * LONG);
        nowNanos.addAndGet(TimeUnit.SECONDS.toNanos(UnreadResponses.SLOW_SECONDS));
        assertThat(accepted(LONG, true)).isEqualTo(1);
        assertThat(isClosed).isTrue();
    }

    /** Release 0.4 counted a request twice, and gave long ones three quarters of the setting. */
    @Test
    void aConfiguredBudgetStillAdmitsOneRequestOfThreeEighths() {
        PartialMessageBudget configured = new PartialMessageBudget(24 * LONG, responses, true);

        configured.newReservation().onDecoding(9 * LONG, 0);
        configured.newReservation().onDecoding(SHORT, 0);

        assertThat(configured.usedBytes()).isEqualTo(18L * LONG + 2 * SHORT);
        assertThatExceptionOfType(RegistryException.class)
                .isThrownBy(() -> configured.checkFits(9 * LONG + 1, 0))
                .withMessageContaining("too large");
    }

    @Test
    void aRequestThatCanNeverFitIsNotToldToTryAgain() {
        assertThatExceptionOfType(RegistryException.class)
                .isThrownBy(() -> budget.newReservation().onDecoding(LONG, 46 * LONG))
                .withMessageContainingAll("too large", "max-partial-message-bytes")
                .satisfies(rejection -> assertThat(rejection.retryAfterMs()).isZero());
        assertThat(budget.usedBytes()).isZero();
    }
}
