// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.server.loop.ManualLoops;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.ErrorText;
import io.roster.server.text.SentenceException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ClusterReadIndexTest {

    private final ManualLoops loops = new ManualLoops(1);
    private final List<CompletableFuture<Void>> rounds = new ArrayList<>();
    private boolean isOpening;
    private final ClusterReadIndex readIndex = new ClusterReadIndex(loops.get(0), this::newRound, () -> isOpening);

    @BeforeEach
    void start() {
        readIndex.start();
        loops.settle();
    }

    @Test
    void aRoundThatBeganEarlierConfirmsNothing() {
        long mark = readIndex.mark();
        CompletableFuture<Void> current = readIndex.whenCurrent();

        confirm();
        assertThat(current).isNotDone();
        assertThat(readIndex.isCurrentAt(mark)).isFalse();

        confirm();
        assertThat(current).isCompleted();
        assertThat(readIndex.isCurrentAt(mark)).isTrue();
    }

    @Test
    void callersShareOneRoundThatBeginsAtOnce() {
        confirm();
        List<CompletableFuture<Void>> callers = List.of(readIndex.whenCurrent(), readIndex.whenCurrent());
        loops.settle();
        assertThat(rounds).hasSize(2);

        confirm();

        assertThat(callers).allSatisfy(each -> assertThat(each).isCompleted());
        assertThat(rounds).hasSize(2);
    }

    @Test
    void aCallerWaitsForAnElectionButNotLonger() {
        CompletableFuture<Void> current = readIndex.whenCurrent();
        failFor(4_000);
        assertThat(current).isNotDone();

        failFor(1_500);

        assertThatThrownBy(current::join).hasMessageContainingAll("may lack the latest changes", "no leader");
    }

    @Test
    void theReasonKeepsItsCodeForTheConsole() {
        CompletableFuture<Void> current = readIndex.whenCurrent();
        failFor(5_500, new SentenceException(ErrorText.NO_QUORUM.of()));

        assertThatThrownBy(current::join)
                .cause()
                .isInstanceOfSatisfying(
                        RegistryException.class,
                        failure -> assertThat(failure.sentence())
                                .isEqualTo(ErrorText.NOT_CURRENT.of(ErrorText.NO_QUORUM)));
    }

    @Test
    void aCallerWaitsLongerWhileTheLogIsBeingOpened() {
        isOpening = true;
        CompletableFuture<Void> current = readIndex.whenCurrent();
        failFor(20_000);
        assertThat(current).isNotDone();

        failFor(11_000);

        assertThat(current).isCompletedExceptionally();
    }

    @Test
    void aMemberThatWasPausedIsStaleUntilANewRoundEnds() {
        assertThat(readIndex.mayBeStale()).as("at the start").isTrue();
        confirm();
        assertThat(readIndex.mayBeStale()).isFalse();
        loops.advance(1_000);

        loops.skip(3_000);
        assertThat(readIndex.mayBeStale()).isTrue();
        confirm();
        assertThat(readIndex.mayBeStale()).as("answers from before the pause").isTrue();

        loops.advance(1_000);
        confirm();
        assertThat(readIndex.mayBeStale()).isFalse();
    }

    @Test
    void readsShareTheFirstRoundThatBeginsAfterThem() {
        confirm();
        CompletableFuture<Boolean> early = readIndex.beforeRead();
        loops.settle();
        List<CompletableFuture<Boolean>> late = List.of(readIndex.beforeRead(), readIndex.beforeRead());

        confirm();
        assertThat(early).isCompletedWithValue(false);
        assertThat(late).noneMatch(CompletableFuture::isDone);

        confirm();
        assertThat(late).allSatisfy(isStale -> assertThat(isStale).isCompletedWithValue(false));
        assertThat(rounds).hasSize(3);
    }

    @Test
    void aSlowMemberDelaysAReadByLessThan200MsAndThenItIsMarked() {
        confirm();
        CompletableFuture<Boolean> isStale = readIndex.beforeRead();
        loops.advance(150);
        assertThat(isStale).isNotDone();

        loops.advance(49);

        assertThat(isStale).isCompletedWithValue(true);
    }

    @Test
    void anElectionMarksAReadAndDoesNotFailIt() {
        confirm();
        CompletableFuture<Boolean> isStale = readIndex.beforeRead();
        loops.settle();

        failFor(200);

        assertThat(isStale).isCompletedWithValue(true);
    }

    @Test
    void aMemberThatKnowsThatItIsStaleDoesNotDelayARead() {
        confirm();
        loops.advance(1_000);
        failFor(2_000);

        assertThat(readIndex.beforeRead()).isCompletedWithValue(true);
    }

    @Test
    void aStoppingMemberMarksAReadAndDoesNotFailIt() {
        confirm();
        CompletableFuture<Boolean> isStale = readIndex.beforeRead();

        readIndex.close();

        assertThat(isStale).isCompletedWithValue(true);
    }

    private CompletableFuture<Void> newRound() {
        rounds.add(new CompletableFuture<>());
        return lastRound();
    }

    private CompletableFuture<Void> lastRound() {
        return rounds.get(rounds.size() - 1);
    }

    private void confirm() {
        lastRound().complete(null);
        loops.settle();
        loops.advance(0);
    }

    private void failFor(long ms) {
        failFor(ms, new IOException("no leader"));
    }

    private void failFor(long ms, IOException reason) {
        for (long passed = 0; passed < ms; passed += 100) {
            lastRound().completeExceptionally(reason);
            loops.settle();
            loops.advance(100);
        }
    }
}
