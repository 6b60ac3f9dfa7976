// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.it.ConfigHistory.LateWrites;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The checker of {@link ConfigHistoryIT} accepts what a correct server may do, and finds planted bugs. */
class ConfigHistoryTest {

    private ConfigHistory history = new ConfigHistory("orders", LateWrites.POSSIBLE);

    @Test
    void aReadDuringAWriteMayReturnEitherContent() {
        String old = write();
        int before = history.lastAcknowledged();
        String next = write();
        history.onRead(0, before, next);
        history.onRead(1, before, old);
        assertThat(history.violations()).isEmpty();
    }

    @Test
    void aReplacedContentIsFound() {
        String old = write();
        write();
        read(old);
        assertThat(history.violations()).singleElement().asString().contains(old);
    }

    @Test
    void aConfigurationMayBeMissingOnlyUntilTheFirstAcknowledgement() {
        history.beginWrite();
        read(null);
        assertThat(history.violations()).isEmpty();
        history.onAcknowledged();
        read(null);
        assertThat(history.violations()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"orders=2", "billing=1", "orders=", ""})
    void contentThatNobodyWroteIsFound(String content) {
        write();
        read(content);
        assertThat(history.violations()).hasSize(1);
    }

    @Test
    void inAClusterAWriteWithoutAResponseMayTakeEffectLate() {
        String late = history.beginWrite();
        read(write());
        read(late);
        read(late);
        assertThat(history.violations()).isEmpty();
    }

    @Test
    void onAStandaloneServerAWriteWithoutAResponseOvertakesNoOther() {
        history = new ConfigHistory("orders", LateWrites.IMPOSSIBLE);
        String unanswered = history.beginWrite();
        write();
        read(unanswered);
        assertThat(history.violations()).hasSize(1);
    }

    @Test
    void aWriteWithoutAResponseThatReturnsAfterItWasReplacedIsFound() {
        String unanswered = history.beginWrite();
        read(unanswered);
        write();
        read(unanswered);
        assertThat(history.violations()).singleElement().asString().contains(unanswered);
    }

    @Test
    void aWriteThatWasUnderWayNeedNotReplaceALateOne() {
        String late = history.beginWrite();
        history.beginWrite();
        read(late);
        history.onAcknowledged();
        read(late);
        assertThat(history.violations()).isEmpty();
    }

    private String write() {
        String content = history.beginWrite();
        history.onAcknowledged();
        return content;
    }

    private void read(@Nullable String content) {
        history.onRead(0, history.lastAcknowledged(), content);
    }
}
