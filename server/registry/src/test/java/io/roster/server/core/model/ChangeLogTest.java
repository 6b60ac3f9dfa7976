// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.fixture.InstanceText;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ChangeLogTest {

    private static final int ANY_NUMBER = 1_000;

    /** The digest before a revision is this number and the revision. */
    private static final long DIGEST = 1_000;

    @Test
    void findsTheRevisionWithADigest() {
        ChangeLog log = log(1, 5);
        assertThat(log.revisionWith(DIGEST + 5)).isEqualTo(4);
        assertThat(log.revisionWith(DIGEST + 2)).isEqualTo(1);
        assertThat(log.revisionWith(DIGEST + 6)).isEqualTo(-1);
    }

    @Test
    void returnsTheKeysChangedSinceARevision() {
        ChangeLog log = log(1, 3);
        assertThat(log.changedSince(0, ANY_NUMBER)).containsExactlyInAnyOrder(key(1), key(2), key(3));
        assertThat(log.changedSince(2, ANY_NUMBER)).containsExactly(key(3));
    }

    @Test
    void returnsNullForRevisionsBeforeItsFirstOne() {
        assertThat(log(5, 8).changedSince(3, ANY_NUMBER)).isNull();
        assertThat(log(5, 8).changedSince(4, ANY_NUMBER)).hasSize(4);
    }

    @Test
    void returnsNullForCurrentAndLaterRevisions() {
        assertThat(log(1, 3).changedSince(3, ANY_NUMBER)).isNull();
        assertThat(log(1, 3).changedSince(9, ANY_NUMBER)).isNull();
    }

    @Test
    void returnsNullIfTheWholeListIsShorter() {
        assertThat(log(1, 10).changedSince(0, 9)).isNull();
        assertThat(log(1, 10).changedSince(0, 10)).hasSize(10);
    }

    @Test
    void keepsBetweenOneAndTwoTimesItsDepth() {
        for (int last = 1; last < 5 * ChangeLog.MAX_DEPTH; last++) {
            ChangeLog log = log(1, last);
            int reach = Math.min(last, ChangeLog.MAX_DEPTH);
            assertThat(log.changedSince(last - reach, ANY_NUMBER))
                    .as("at %d", last)
                    .hasSize(reach);
            assertThat(log.changedSince(last - 2 * ChangeLog.MAX_DEPTH - 2, ANY_NUMBER))
                    .as("at %d", last)
                    .isNull();
        }
    }

    @Test
    void keepsOnlyTheNewestRevisionsThatFit() {
        ChangeLog log = Objects.requireNonNull(ChangeLog.of(21, new InstanceKey[] {key(21)}, 0, log(1, 20), 1_000));

        assertThat(log.bytes()).isLessThanOrEqualTo(1_000);
        assertThat(log.changedSince(19, ANY_NUMBER)).containsExactlyInAnyOrder(key(20), key(21));
        assertThat(log.changedSince(10, ANY_NUMBER)).isNull();
    }

    private static ChangeLog log(int first, int last) {
        @Nullable ChangeLog log = null;
        for (int revision = first; revision <= last; revision++) {
            log = ChangeLog.of(revision, new InstanceKey[] {key(revision)}, DIGEST + revision, log, Long.MAX_VALUE);
        }
        return Objects.requireNonNull(log);
    }

    private static InstanceKey key(int revision) {
        return InstanceText.key("10.0.0.1:" + revision);
    }
}
