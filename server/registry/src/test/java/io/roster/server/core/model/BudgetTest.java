// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.server.outcome.RegistryException;
import org.junit.jupiter.api.Test;

class BudgetTest {

    private final Budget budget = new Budget("bytes of polls", 1_000, 0.5, "poll less");

    @Test
    void oneCallerGetsItsShareOfWhatTheOthersLeave() {
        budget.reserve("auditor", 500);

        assertThatThrownBy(() -> budget.reserve("auditor", 1))
                .isInstanceOf(RegistryException.class)
                .hasMessage("bytes of polls of auditor: limit of 500 reached (poll less)");
        budget.reserve("developer", 250);
        assertThatThrownBy(() -> budget.reserve("developer", 1)).isInstanceOf(RegistryException.class);
        budget.reserve("cid", 125);
        assertThat(budget.used()).isEqualTo(875);
    }

    @Test
    void withoutUsersOnlyTheWholeIsLimited() {
        budget.reserve("", 1_000);

        assertThatThrownBy(() -> budget.reserve("", 1))
                .isInstanceOf(RegistryException.class)
                .hasMessage("bytes of polls: limit of 1000 reached (poll less)");
        assertThat(budget.used()).isEqualTo(1_000);
    }

    @Test
    void aReservationEndsOnce() {
        Budget.Reservation poll = budget.reservation("auditor");
        poll.add(300);
        poll.remove(100);
        assertThat(budget.used("auditor")).isEqualTo(200);

        poll.end();
        poll.end();

        assertThat(budget.used("auditor")).isZero();
        assertThat(budget.used()).isZero();
    }

    @Test
    void dataThatExistsAlreadyIsCountedEvenIfItIsTooMuch() {
        budget.count("auditor", 5_000);

        assertThat(budget.used()).isEqualTo(5_000);
        assertThatThrownBy(() -> budget.reserve("developer", 1)).isInstanceOf(RegistryException.class);
    }

    @Test
    void aPartIsLimitedByTheWholeAndCountsTowardIt() {
        Budget heap = Budget.ofHeap(800);
        Budget part = heap.part("bytes of names", 600, 1, "listen less");
        heap.reserve("auditor", 500);

        part.reserve("auditor", 200);

        assertThatThrownBy(() -> part.reserve("auditor", 1)).hasMessageContaining("memory of auditor: limit of 700");
        assertThat(part.used()).isEqualTo(200);
        assertThat(heap.maxOf("developer")).isEqualTo(87);
    }

    @Test
    void anonymousClientsLeaveRoomInTheHeap() {
        Budget heap = Budget.ofHeap(800);
        Budget.Reservation connection = heap.reservation("");
        connection.add(700);
        assertThat(heap.fits("", 1)).isFalse();
        assertThat(heap.fits("auditor", 87)).isTrue();

        connection.moveTo("auditor");

        assertThat(heap.fits("", 87)).isTrue();
        assertThat(heap.fits("auditor", 1)).isFalse();
        connection.end();
        assertThat(heap.byCaller()).isEmpty();
    }
}
