// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PartialMessageBudgetTest {

    private static final int SHORT = 100 << 10;
    private static final int LONG = 1 << 20;

    private final PartialMessageBudget budget = new PartialMessageBudget(64 << 20);

    private int accepted(int bytes, boolean isKnown) {
        int accepted = 0;
        while (budget.reserve(bytes, 0, isKnown)) {
            accepted++;
        }
        return accepted;
    }

    @Test
    void longRequestsOfUnknownCallersLeaveRoomForShortOnes() {
        assertThat(accepted(LONG, false)).isEqualTo(16);
        assertThat(accepted(SHORT, false)).isEqualTo(40);
        assertThat(accepted(LONG, true)).as("known callers").isEqualTo(28);
    }

    @Test
    void longRequestsOfKnownCallersLeaveRoomForShortOnes() {
        assertThat(accepted(LONG, true)).isEqualTo(48);
        assertThat(accepted(SHORT, false)).isEqualTo(163);
        assertThat(budget.usedBytes()).isEqualTo(48L * LONG + 163 * SHORT);
    }
}
