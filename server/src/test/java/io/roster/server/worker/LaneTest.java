// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.worker;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.server.outcome.RegistryException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LaneTest {

    private static final long TIMEOUT_S = 60;

    private final Workers workers = new Workers();
    private final CountDownLatch release = new CountDownLatch(1);

    @AfterEach
    void close() {
        workers.close();
    }

    @Test
    void oneThreadRunsTasksInOrder() {
        Lane lane = open(1, 1_000);
        List<Integer> order = new ArrayList<>();

        IntStream.range(0, 1_000).forEach(i -> lane.execute(() -> order.add(i)));

        assertThat(lane.finish(SECONDS.toMillis(TIMEOUT_S))).isTrue();
        assertThat(order).isEqualTo(IntStream.range(0, 1_000).boxed().toList());
    }

    @Test
    void anInterruptedCallerStillWaitsForTheLastTasks() {
        Lane lane = open(1, 1);
        Thread caller = Thread.currentThread();
        CompletableFuture<Boolean> last = lane.submit(() -> {
            while (caller.getState() != Thread.State.TIMED_WAITING && release.getCount() > 0) {
                Thread.onSpinWait();
            }
            return true;
        });

        caller.interrupt();
        boolean hasEnded = lane.finish(SECONDS.toMillis(TIMEOUT_S));
        release.countDown();

        assertThat(Thread.interrupted()).isTrue();
        assertThat(hasEnded).isTrue();
        assertThat(last).isCompletedWithValue(true);
    }

    @Test
    void aTaskThatFinishesItsLaneDoesNotWaitForItself() throws Exception {
        Lane lane = open(1, 0);

        assertThat(lane.submit(() -> lane.finish(Long.MAX_VALUE)).get(TIMEOUT_S, SECONDS))
                .isTrue();
    }

    @Test
    void closingEndsIdleThreadsAtOnce() throws Exception {
        Lane lane = open(1, 0);
        Thread worker = lane.submit(Thread::currentThread).get(TIMEOUT_S, SECONDS);
        assertThat(lane.finish(SECONDS.toMillis(TIMEOUT_S))).isTrue();

        workers.close();

        // Without the shutdown, it would idle for 10 s.
        worker.join(9_000);
        assertThat(worker.isAlive()).isFalse();
    }

    @Test
    void aFullLaneRejectsTasksAndDelaysNoOtherLane() throws Exception {
        Lane full = open(2, 1);
        List<CompletableFuture<Boolean>> accepted = List.of(occupy(full), occupy(full), full.submit(() -> true));

        assertThatThrownBy(() -> full.execute(() -> {}))
                .isInstanceOf(RegistryException.class)
                .hasMessageContaining("searches that wait: limit of 1");
        assertThat(full.submit(() -> true)).isCompletedExceptionally();
        assertThat(workers.open(new Purpose("other", "others", 1, 0))
                        .submit(() -> 7)
                        .get(TIMEOUT_S, SECONDS))
                .isEqualTo(7);
        assertThat(workers.stats().get("search"))
                .extracting(LaneStats::running, LaneStats::waiting, LaneStats::rejected)
                .containsExactly(2L, 1L, 2L);

        release.countDown();
        assertThat(full.finish(SECONDS.toMillis(TIMEOUT_S))).isTrue();
        assertThat(accepted).allSatisfy(each -> assertThat(each).isCompletedWithValue(true));
        assertThat(workers.stats().get("search"))
                .extracting(LaneStats::running, LaneStats::waiting, LaneStats::finished)
                .containsExactly(0L, 0L, 3L);
    }

    @Test
    void aFailureGoesToTheFutureAndTheLaneGoesOn() throws Exception {
        Lane lane = open(1, 1);

        CompletableFuture<String> failed = lane.submit(() -> {
            throw new IOException("the disk is full");
        });

        assertThat(lane.submit(() -> "next").get(TIMEOUT_S, SECONDS)).isEqualTo("next");
        assertThatThrownBy(failed::join).hasCauseInstanceOf(IOException.class);
    }

    @Test
    void closingEndsEveryWait() throws Exception {
        Lane lane = open(1, 1);
        CompletableFuture<Boolean> running = occupy(lane);
        CompletableFuture<Boolean> waiting = lane.submit(() -> true);

        workers.close();

        assertThatThrownBy(() -> running.get(TIMEOUT_S, SECONDS)).hasCauseInstanceOf(InterruptedException.class);
        assertThatThrownBy(waiting::join).hasMessageContaining("stopping");
        assertThatThrownBy(() -> lane.execute(() -> {})).hasMessageContaining("stopping");
        assertThat(open(1, 1).submit(() -> true)).isCompletedExceptionally();
    }

    @Test
    void aRepeatedTaskSurvivesItsFailureAndAFullLane() throws Exception {
        Lane lane = open(1, 0);
        CompletableFuture<Boolean> unused = occupy(lane);
        CountDownLatch runs = new CountDownLatch(3);
        lane.every(1, () -> {
            runs.countDown();
            if (runs.getCount() == 2) {
                throw new IllegalStateException("the first run fails");
            }
        });

        release.countDown();

        assertThat(runs.await(TIMEOUT_S, SECONDS)).isTrue();
    }

    @Test
    void aCancelledTimerDoesNotRunEvenIfItWasDue() throws Exception {
        Lane lane = open(1, 0);
        CompletableFuture<Boolean> unused = occupy(lane);
        AtomicInteger runs = new AtomicInteger();
        CountDownLatch later = new CountDownLatch(1);

        lane.after(0, runs::incrementAndGet).cancel();
        lane.after(1, later::countDown);
        release.countDown();

        assertThat(later.await(TIMEOUT_S, SECONDS)).isTrue();
        assertThat(runs).hasValue(0);
    }

    @Test
    void aCallerLeavesPlacesAndAThreadToTheOthers() throws Exception {
        Lane lane = open(8, 100);
        List<CompletableFuture<Boolean>> calls = IntStream.range(0, 108)
                .mapToObj(i -> lane.submit("shop", () -> release.await(TIMEOUT_S, SECONDS)))
                .toList();

        assertThat(calls).filteredOn(CompletableFuture::isDone).hasSize(14);
        assertThat(lane.submit("cart", release::getCount).get(TIMEOUT_S / 2, SECONDS))
                .isEqualTo(1);
        release.countDown();
        assertThat(lane.finish(SECONDS.toMillis(TIMEOUT_S))).isTrue();
        assertThat(calls.subList(0, 94)).allMatch(CompletableFuture::join);
    }

    @Test
    void callersTakeTurns() throws InterruptedException {
        Lane lane = open(1, 100);
        List<String> order = new ArrayList<>();
        var unused = occupy(lane);
        for (String caller : List.of("shop", "shop", "shop", "cart")) {
            lane.of(caller).execute(() -> order.add(caller));
        }
        release.countDown();

        assertThat(lane.finish(SECONDS.toMillis(TIMEOUT_S))).isTrue();
        assertThat(order).containsExactly("shop", "cart", "shop", "shop");
    }

    private Lane open(int threads, int maxWaiting) {
        return workers.open(new Purpose("search", "searches", threads, maxWaiting));
    }

    /** Returns when a task runs that waits for {@link #release}. */
    private CompletableFuture<Boolean> occupy(Lane lane) throws InterruptedException {
        CountDownLatch hasStarted = new CountDownLatch(1);
        CompletableFuture<Boolean> result = lane.submit(() -> {
            hasStarted.countDown();
            return release.await(TIMEOUT_S, SECONDS);
        });
        assertThat(hasStarted.await(TIMEOUT_S, SECONDS)).isTrue();
        return result;
    }
}
