// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.server.core.model.Budget;
import io.roster.server.outcome.RegistryException;
import io.roster.server.storage.format.NewerVersionException;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** A durable log that cannot be opened. */
class FailingLogTest {

    private final ReopeningLog log = new ReopeningLog(
            () -> {
                throw new IOException("the disk is full");
            },
            ReopeningLog::thread);

    @Test
    void itsProblemIsKnownBeforeAnyChangeFails() throws IOException {
        assertThat(log.view().problem()).isEmpty();
        assertThatThrownBy(() -> log.open().join()).hasMessageContaining("the disk is full");
        assertThat(log.view().problem()).isEqualTo("the disk is full");
        log.close();
    }

    @Test
    void failedChangesAreCounted() throws IOException {
        WaitingCommands commands = new WaitingCommands(log, 1);
        assertThat(refusal(commands)).hasMessageContaining("the disk is full");
        assertThat(commands.failed()).isEqualTo(1);
        log.close();
    }

    @Test
    void aLogOfANewerServerIsNotOpenedAgain() throws IOException {
        AtomicInteger attempts = new AtomicInteger();
        ReopeningLog newer = new ReopeningLog(
                () -> {
                    attempts.incrementAndGet();
                    throw new NewerVersionException("the log", 2);
                },
                ReopeningLog::thread);
        WaitingCommands commands = new WaitingCommands(newer, 1);
        for (int i = 0; i < 2; i++) {
            assertThat(refusal(commands))
                    .hasMessageContaining("a newer release of Roster wrote it, so upgrade this server");
        }
        assertThat(attempts).hasValue(1);
        assertThat(newer.state()).isEqualTo(LocalLog.State.CLOSED);
        newer.close();
    }

    @Test
    void aChangeThatNeedsAnUpdateIsNoFailureOfTheLog() throws IOException {
        ReopeningLog mixed = new ReopeningLog(
                () -> {
                    throw new CommandLog.NotUpdatedException("b:1 cannot apply this change");
                },
                ReopeningLog::thread);
        WaitingCommands commands = new WaitingCommands(mixed, 1);
        RegistryException refusal = refusal(commands);
        assertThat(refusal.code()).isEqualTo(RegistryException.Code.FAILED_PRECONDITION);
        assertThat(refusal).hasMessage("b:1 cannot apply this change");
        assertThat(commands.failed()).isZero();
        mixed.close();
    }

    @Test
    void aSenderLeavesPlacesAndBytesToTheOthers() throws IOException {
        CompletableFuture<Boolean> failure = new CompletableFuture<>();
        ReopeningLog hanging = new ReopeningLog(
                () -> {
                    failure.join();
                    throw new IOException("the disk is full");
                },
                ReopeningLog::thread);
        WaitingCommands commands = new WaitingCommands(hanging, Budget.MOST);
        int number = 0;
        assertThat(commands.write("shop", ++number, new byte[CommandLog.MAX_COMMAND_BYTES]))
                .isNotDone();
        while (!commands.write("cart", ++number, new byte[0]).isDone()) {
            assertThat(number).isLessThan(WaitingCommands.MAX_WAITING);
        }

        assertThat(commands.write("stock", ++number, new byte[100_000])).isNotDone();
        failure.complete(true);
        hanging.close();
    }

    private static RegistryException refusal(WaitingCommands commands) {
        return (RegistryException) commands.write("", 1, new byte[0])
                .handle((outcome, failure) -> failure)
                .join();
    }
}
