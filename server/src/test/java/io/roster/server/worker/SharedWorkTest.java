// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.worker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class SharedWorkTest {
    private final Workers workers = new Workers();
    private final Lane lane = workers.open(new Purpose("test", "searches", 1, 1_000));
    private final BlockingQueue<CompletableFuture<String>> started = new LinkedBlockingQueue<>();
    private final SharedWork<Integer, String> shared = new SharedWork<>(lane, key -> {
        CompletableFuture<String> result = new CompletableFuture<>();
        started.add(result);
        return result;
    });

    @AfterEach
    void close() {
        workers.close();
    }

    @Test
    void callsShareAComputationThatStartsAfterThem() throws InterruptedException {
        CompletableFuture<String> first = shared.call("", 1, value -> value);
        List<CompletableFuture<String>> later = IntStream.range(0, 32)
                .mapToObj(user -> shared.call("", 1, value -> value + user))
                .toList();

        started.take().complete("old");
        started.take().complete("new");

        assertThat(first.join()).isEqualTo("old");
        assertThat(later.stream().map(CompletableFuture::join))
                .startsWith("new0")
                .endsWith("new31");
        assertThat(started).isEmpty();
    }

    @Test
    void aFailureEndsOnlyItsOwnCalls() throws InterruptedException {
        CompletableFuture<String> failed = shared.call("", 1, value -> value);
        CompletableFuture<Integer> unreadable = shared.call("", 1, Integer::valueOf);
        CompletableFuture<String> good = shared.call("", 1, value -> value);

        started.take().completeExceptionally(new IllegalStateException());
        started.take().complete("text");

        assertThatThrownBy(failed::join).hasCauseInstanceOf(IllegalStateException.class);
        assertThatThrownBy(unreadable::join).hasCauseInstanceOf(NumberFormatException.class);
        assertThat(good.join()).isEqualTo("text");
    }

    @Test
    void aCallerLeavesKeysToTheOthers() {
        List<CompletableFuture<String>> calls = IntStream.range(0, 2 * SharedWork.MAX_WAITING_KEYS)
                .mapToObj(key -> shared.call("shop", key, value -> value))
                .toList();

        assertThat(calls.get(calls.size() - 1)).isCompletedExceptionally();
        assertThat(shared.call("cart", -1, value -> value)).isNotDone();
    }

    @Test
    void onlyAFewComputationsRunAndTheQueueIsBounded() {
        List<CompletableFuture<String>> calls = IntStream.rangeClosed(
                        0, SharedWork.MAX_RUNNING + SharedWork.MAX_WAITING_KEYS)
                .mapToObj(key -> shared.call("", key, value -> value))
                .toList();

        assertThat(lane.submit(started::size).join()).isEqualTo(SharedWork.MAX_RUNNING);
        assertThat(calls)
                .filteredOn(CompletableFuture::isCompletedExceptionally)
                .hasSize(1);
    }
}
