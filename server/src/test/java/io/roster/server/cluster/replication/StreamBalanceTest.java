// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class StreamBalanceTest {

    @Test
    void aServerWithItsShareKeepsItsClients() {
        assertThat(StreamBalance.leaving(1_000, List.of(1_000, 1_000))).isZero();
        assertThat(StreamBalance.leaving(1_100, List.of(950, 950))).isZero();
        assertThat(StreamBalance.leaving(5, List.of(0, 0))).isZero();
        assertThat(StreamBalance.leaving(1_000, List.of())).isZero();
    }

    @Test
    void afterARestartTheOthersGiveClientsBackUntilAllHaveAboutTheSame() {
        int[] streams = {15_000, 15_000, 0};
        int seconds = 0;
        while (streams[2] < 7_000) {
            int first = StreamBalance.leaving(streams[0], List.of(streams[1], streams[2]));
            int second = StreamBalance.leaving(streams[1], List.of(streams[0], streams[2]));
            assertThat(first).isBetween(1, 100);
            streams[0] -= first;
            streams[1] -= second;
            streams[2] += first + second;
            seconds++;
        }
        assertThat(seconds).isBetween(30, 120);
        assertThat(StreamBalance.leaving(streams[2], List.of(streams[0], streams[1])))
                .isZero();
    }
}
