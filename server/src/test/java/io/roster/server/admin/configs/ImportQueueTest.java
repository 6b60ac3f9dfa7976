// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.configs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.server.security.principal.Caller;
import io.roster.server.security.principal.Principal;
import io.roster.server.worker.Workers;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Imports and applies wait for their turn. Each test begins while one request is running. */
@Timeout(60)
class ImportQueueTest {

    private final Workers workers = new Workers();
    private final AtomicLong nowNs = new AtomicLong();
    private final ImportQueue queue = new ImportQueue(workers, nowNs::get);
    private final CompletableFuture<Boolean> release = new CompletableFuture<>();
    private final AtomicInteger positions = new AtomicInteger();

    @BeforeEach
    void occupy() {
        CompletableFuture<Boolean> running = new CompletableFuture<>();
        var unused = queue.run(caller(1), 1, () -> {
            running.complete(true);
            return CompletableFuture.completedFuture(release.join());
        });
        running.join();
    }

    @AfterEach
    void close() {
        release.complete(true);
        workers.close();
    }

    @Test
    void smallRequestsAllWaitAndHostsTakeTurns() {
        List<CompletableFuture<Integer>> many =
                Stream.generate(() -> send(1, 4)).limit(500).toList();
        CompletableFuture<Integer> other = send(2, 4);
        release.complete(true);

        assertThat(other.join()).isEqualTo(2);
        assertThat(many.stream().map(CompletableFuture::join)).isSorted().endsWith(501);
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 10 << 20})
    void oneHostCannotFillTheQueueForAnother(int bytes) {
        List<CompletableFuture<Integer>> many =
                Stream.generate(() -> send(1, bytes)).limit(1_001).toList();
        CompletableFuture<Integer> other = send(2, 5 << 20);
        release.complete(true);

        assertThat(other.join()).isEqualTo(2);
        assertThatThrownBy(many.get(bytes == 4 ? 999 : 10)::join).hasMessageContaining("bytes of imports that wait");
    }

    @Test
    void aRequestThatHasWaitedTooLongDoesNotRun() {
        CompletableFuture<Integer> late = send(1, 4);
        nowNs.addAndGet(TimeUnit.SECONDS.toNanos(31));
        release.complete(true);

        assertThatThrownBy(late::join).hasMessageContaining("seconds that an import waits");
        assertThat(send(1, 4).join()).isEqualTo(1);
    }

    @Test
    void aStoppedServerRejectsRequests() {
        close();

        assertThatThrownBy(send(1, 4)::join).hasMessageContaining("stopping");
    }

    private CompletableFuture<Integer> send(int host, int bytes) {
        return queue.run(caller(host), bytes, () -> CompletableFuture.completedFuture(positions.incrementAndGet()));
    }

    private static Caller caller(int host) {
        return new Caller(Principal.UNRESTRICTED, "127.0.0." + host + ":1");
    }
}
