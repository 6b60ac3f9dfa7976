// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.budget;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.server.outcome.RegistryException;
import io.roster.server.text.Sentence;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

class WorkTest {

    private static final int MIB = 1 << 20;

    private final WorkBudget budget = new WorkBudget(8 * MIB, 60_000);

    /** Allocates, and checks afterwards as a parser's reader does. */
    private static byte[] allocate(int mebibytes) {
        byte[] bytes = new byte[mebibytes * MIB];
        Work.check();
        return bytes;
    }

    @Test
    void allocationsAddUp() {
        assertThatThrownBy(() -> budget.run(() -> allocate(5).length + allocate(5).length))
                .isInstanceOfSatisfying(
                        RegistryException.class,
                        rejection -> assertThat(rejection.code()).isEqualTo(RegistryException.Code.RESOURCE_EXHAUSTED))
                .hasMessageContaining("more than 8 MiB of memory");
    }

    @Test
    void theMemoryOfAStepCountsUntilItReturns() {
        assertThat(budget.run(() -> Work.run(() -> allocate(5)).length + allocate(5).length))
                .isEqualTo(10 * MIB);
        assertThatThrownBy(() -> budget.run(() -> allocate(5).length + Work.run(() -> allocate(5)).length))
                .hasMessageContaining("more than 8 MiB");
    }

    @Test
    void storedContentsHaveTwiceTheBudget() {
        assertThat(budget.run(() -> Work.runOnStored(() -> allocate(9)))).hasSize(9 * MIB);
        assertThatThrownBy(() -> budget.run(() -> Work.runOnStored(() -> allocate(17))))
                .hasMessageContaining("more than 16 MiB");
        assertThatThrownBy(() -> budget.run(() -> Work.runOnStored(() -> 0) + allocate(9).length))
                .hasMessageContaining("more than 8 MiB");
    }

    @Test
    void aDecodedStringCounts() {
        byte[] content = new byte[5 * MIB];

        assertThatThrownBy(() -> budget.run(() -> Work.decode(content).length() + allocate(4).length))
                .hasMessageContaining("more than 8 MiB");
    }

    @Test
    void theTimeOfAllStepsAddsUp() {
        assertThatThrownBy(() -> new WorkBudget(8 * MIB, 20).run(() -> {
                    while (true) {
                        Work.execute(Work::check);
                    }
                }))
                .hasMessageContaining("of processor time");
    }

    @Test
    void aWorkGoesOnAfterAStepThatWasTooCostly() {
        String result = budget.run(() -> Work.runOr(() -> "has " + allocate(9).length, Sentence::text)
                + Work.runOr(() -> ", then has " + allocate(1).length, Sentence::text));

        assertThat(result).startsWith("it needs more than 8 MiB").endsWith(", then has " + MIB);
    }

    @Test
    void codeWithinAWorkCannotTakeItsEndForBadInput() {
        assertThatThrownBy(() -> budget.run(() -> {
                    try {
                        return Work.run(() -> allocate(9)).length;
                    } catch (RegistryException swallowed) {
                        return 0;
                    }
                }))
                .hasMessageContaining("more than 8 MiB");
    }

    @Test
    void largeWorksTakeTurnsAndSmallOnesDoNotWait() throws InterruptedException, ExecutionException {
        FutureTask<byte[]> large = new FutureTask<>(() -> budget.run(() -> allocate(7)));
        Thread second = new Thread(large);

        var unused = budget.run(() -> {
            byte[] held = allocate(7);
            second.start();
            while (second.getState() != Thread.State.WAITING && !large.isDone()) {
                Thread.onSpinWait();
            }
            assertThat(CompletableFuture.supplyAsync(
                                    () -> budget.run(() -> allocate(0)), task -> new Thread(task).start())
                            .join())
                    .isEmpty();
            assertThat(large).isNotDone();
            return held;
        });

        assertThat(large.get()).hasSize(7 * MIB);
    }
}
