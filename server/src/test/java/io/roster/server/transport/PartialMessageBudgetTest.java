// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.roster.server.core.model.Budget;
import io.roster.server.outcome.RegistryException;
import io.roster.server.transport.PartialMessageBudget.Reservation;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class PartialMessageBudgetTest {

    private static final int SHORT = 50 << 10;
    private static final int LONG = 1 << 20;

    private final AtomicLong nowNanos = new AtomicLong();
    private final UnreadResponses responses = new UnreadResponses(16 * LONG, 1, nowNanos::get);
    private PartialMessageBudget budget = new PartialMessageBudget(64 * LONG, responses);

    private int accepted(int bytes, boolean isKnown) {
        return accepted(bytes, isKnown ? request -> request.chargeAccount("") : from("10.0.0.1"));
    }

    private static Consumer<Reservation> from(String address) {
        return request -> request.chargeAddress(address);
    }

    private int accepted(int bytes, Consumer<Reservation> caller) {
        for (int accepted = 0; ; accepted++) {
            Reservation request = budget.newReservation();
            caller.accept(request);
            try {
                request.onArrival(bytes);
            } catch (RegistryException full) {
                assertThat(full.retryAfterMs()).isPositive();
                request.release();
                return accepted;
            }
        }
    }

    private UnreadResponses.Connection unread(long bytes) {
        UnreadResponses.Connection connection = responses.connection("", "reader", () -> {});
        connection.add(bytes);
        return connection;
    }

    @Test
    void longRequestsOfUnknownCallersLeaveRoomForShortOnes() {
        assertThat(accepted(LONG, false)).isEqualTo(16);
        assertThat(accepted(SHORT, false)).isEqualTo(30);
        assertThat(accepted(SHORT, from("10.0.0.2"))).as("another address").isEqualTo(45);
        assertThat(accepted(LONG, true)).as("known callers").isEqualTo(9);
    }

    /** With the defaults for a heap of 128 MiB. */
    @Test
    void stalledBodiesOfOneAccountLeaveRoomForAnotherOnesPublish() {
        budget = new PartialMessageBudget(64 * LONG / 3, Budget.MOST, responses, false);
        Consumer<Reservation> stalled = request -> request.chargeAccount("stalled");
        assertThat(accepted(5 * LONG, stalled)).isEqualTo(1);
        assertThat(accepted(100_000, stalled)).isEqualTo(3);
        assertThat(accepted(SHORT, stalled)).isPositive();

        assertThat(accepted(100_000, request -> request.chargeAccount("shop"))).isEqualTo(4);
    }

    @Test
    void smallRequestsTakeNothingFromOthers() {
        budget.newReservation().onArrival(PartialMessageBudget.SMALL_BYTES);
        assertThat(budget.usedBytes()).isZero();
    }

    @Test
    void aRequestMovesFromItsAddressToItsAccount() {
        Reservation request = budget.newReservation();
        from("10.0.0.1").accept(request);
        request.onArrival(LONG);
        request.chargeAccount("shop");
        assertThat(budget.budget().byCaller()).isEqualTo(Map.of("shop", (long) LONG));
        request.release();
        assertThat(budget.budget().byCaller()).isEmpty();
        assertThat(accepted(LONG, false)).isEqualTo(16);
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
        unread(16 * LONG);
        assertThat(accepted(10 * LONG, true)).isEqualTo(1);
    }

    @Test
    void longRequestsLeaveAQuarterToResponsesAndWakeThemAtTheirEnd() {
        Reservation request = budget.newReservation();
        request.onArrival(26 * LONG);
        UnreadResponses.Connection next = unread(0);
        // The overdraft.
        unread(100 * LONG);
        unread(3 * LONG);
        assertThat(next.hasRoom(LONG)).isTrue();
        unread(1);
        assertThat(next.hasRoom(LONG)).isFalse();
        AtomicBoolean isWoken = new AtomicBoolean();
        next.whenRoom(LONG, () -> isWoken.set(true));
        assertThat(isWoken).isFalse();

        request.release();

        assertThat(isWoken).isTrue();
        assertThat(budget.usedBytes()).isZero();
    }

    @Test
    void aSlowConsumerIsClosedIfItKeepsLongRequestsOut() {
        AtomicBoolean isClosed = new AtomicBoolean();
        responses.connection("", "slow", () -> isClosed.set(true)).add(12 * LONG);
        nowNanos.addAndGet(TimeUnit.SECONDS.toNanos(UnreadResponses.SLOW_SECONDS));
        assertThat(accepted(LONG, true)).isEqualTo(1);
        assertThat(isClosed).isTrue();
    }

    /** Release 0.4 counted a request twice, and gave long ones three quarters of the setting. */
    @Test
    void aConfiguredBudgetStillAdmitsOneRequestOfThreeEighths() {
        PartialMessageBudget configured = new PartialMessageBudget(24 * LONG, 1, responses, true);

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
