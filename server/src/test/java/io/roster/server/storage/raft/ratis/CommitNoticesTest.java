// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CommitNoticesTest {

    private static final long SHORT_NS = CommitNotices.GAP_NS / 10;

    private final CommitNotices notices = new CommitNotices();
    private long nowNs = 100 * CommitNotices.GAP_NS;
    private long index;

    @Test
    void writesWithPausesAreAnnouncedAtOnceAndOnlyOnce() {
        for (int i = 0; i < 10; i++) {
            write(CommitNotices.GAP_NS, false);
            assertThat(notices.dueInNs(nowNs)).isZero();
            notices.onAnswered();
            assertThat(notices.dueInNs(nowNs)).isEqualTo(Long.MAX_VALUE);
        }
    }

    @Test
    void aRunWaitsForTheNextEntryButNotForLong() {
        for (int i = 0; i < CommitNotices.RUN; i++) {
            write(SHORT_NS, false);
            assertThat(notices.dueInNs(nowNs)).isZero();
        }
        write(SHORT_NS, false);

        assertThat(notices.dueInNs(nowNs)).isEqualTo(CommitNotices.GAP_NS);
        assertThat(notices.dueInNs(nowNs + CommitNotices.GAP_NS)).isZero();
    }

    @Test
    void aFollowerWhoseClientWaitsIsNeverKeptWaiting() {
        for (int i = 0; i < 10; i++) {
            write(SHORT_NS, true);
            assertThat(notices.dueInNs(nowNs)).isZero();
        }
    }

    private void write(long afterNs, boolean isAwaited) {
        nowNs += afterNs;
        index++;
        notices.onEntries(isAwaited ? index : -1, nowNs);
        notices.onAnswered();
        notices.onCommitted(index, nowNs);
    }
}
