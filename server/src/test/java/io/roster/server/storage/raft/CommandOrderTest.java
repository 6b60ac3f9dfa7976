// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Commands reach the log on the caller's thread or on the writing one, and keep their order. */
class CommandOrderTest {

    @Test
    void aCommandDoesNotOvertakeOneThatWaitsForTheLog() throws IOException {
        SlowLog slow = new SlowLog();
        try (ReopeningLog log = new ReopeningLog(() -> slow, ReopeningLog::thread)) {
            log.open().join();
            CompletableFuture<Void> first = log.append(bytes("first"));
            slow.isBusy = true;
            CompletableFuture<Void> second = log.append(bytes("second"));

            slow.turns.release(3);
            CompletableFuture.allOf(first, second).join();
            log.append(bytes("third")).join();

            assertThat(slow.taken).containsExactly("first", "second", "third at once");
        }
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /** A real log cannot be held at the moment when it takes a command. */
    private static final class SlowLog implements CommandLog {

        private final Semaphore turns = new Semaphore(0);
        private final List<String> taken = new CopyOnWriteArrayList<>();
        private volatile boolean isBusy;

        @Override
        public CompletableFuture<Void> append(byte[] command) {
            turns.acquireUninterruptibly();
            return take(new String(command, StandardCharsets.UTF_8));
        }

        @Override
        public @Nullable CompletableFuture<Void> tryAppend(byte[] command) {
            return isBusy ? take(new String(command, StandardCharsets.UTF_8) + " at once") : null;
        }

        private CompletableFuture<Void> take(String command) {
            taken.add(command);
            return CompletableFuture.allOf();
        }

        @Override
        public CompletableFuture<Void> transferLead(String server) {
            throw new UnsupportedOperationException();
        }

        @Override
        public DurableLogView view() {
            return DurableLogView.CLOSED;
        }

        @Override
        public boolean isUsable() {
            return true;
        }

        @Override
        public void close() {}
    }
}
