// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.workload;

import io.roster.bench.load.BenchClient;
import io.roster.bench.load.ClientGroup;
import io.roster.bench.load.RequestStats;
import io.roster.bench.result.Figure;
import io.roster.bench.result.Measurement;
import io.roster.bench.result.Round;
import io.roster.bench.wire.Address;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.HdrHistogram.ConcurrentHistogram;

/**
 * Runs the rounds of {@link FanoutWorkload}. The publisher sends a change; when the last subscriber has received it,
 * the publisher sends the next one. The counter of missing subscribers also passes the other fields safely from one
 * event loop to the next.
 */
final class FanoutTrial implements Trial {

    private static final long LONGEST_NS = 120_000_000_000L;
    private static final double NS_PER_US = 1_000;
    private static final long NS_PER_S = 1_000_000_000;

    private final MeasuredServer server;
    private final ClientGroup group;
    private final ClientGroup subscribing;
    private final BenchClient publisher;
    private final List<BenchClient> subscribers;
    private final int rate;
    private final double seconds;
    private final AtomicInteger missing = new AtomicInteger();
    private final AtomicInteger changes = new AtomicInteger();
    private final ConcurrentHistogram answers = new ConcurrentHistogram(LONGEST_NS, 3);
    private volatile long sentNs;

    /**
     * @param rate changes per second at most; 0: the next one follows at once
     */
    FanoutTrial(
            MeasuredServer server,
            ClientGroup group,
            ClientGroup subscribing,
            BenchClient publisher,
            List<BenchClient> subscribers,
            int rate,
            double seconds) {
        this.server = server;
        this.group = group;
        this.subscribing = subscribing;
        this.publisher = publisher;
        this.subscribers = subscribers;
        this.rate = rate;
        this.seconds = seconds;
    }

    @Override
    public Round run() {
        RequestStats stats = new RequestStats(group.wire());
        ConcurrentHistogram last = new ConcurrentHistogram(LONGEST_NS, 3);
        CountDownLatch finished = new CountDownLatch(1);
        Measurement measurement = server.measurement(group);
        long untilNs = System.nanoTime() + (long) (seconds * 1e9);
        for (BenchClient subscriber : subscribers) {
            RequestStats.LoopStats loopStats = stats.forLoopOf(subscriber.transport());
            subscriber.setPushListener((client, message) -> {
                long nowNs = System.nanoTime();
                loopStats.recordEvent(nowNs - sentNs);
                if (missing.decrementAndGet() == 0) {
                    last.recordValue(nowNs - sentNs);
                    if (nowNs - untilNs < 0) {
                        sendNextChange(nowNs);
                    } else {
                        finished.countDown();
                    }
                }
            });
        }
        answers.reset();
        measurement.start();
        sendChange();
        group.await(finished, "the last change");
        measurement.stop();
        return measurement
                .round(stats)
                .with(Figure.ANSWER_P50, answers.getValueAtPercentile(50) / NS_PER_US)
                .withP99(Figure.ANSWER_P99, answers)
                .with(Figure.LAST_P50, last.getValueAtPercentile(50) / NS_PER_US)
                .withP99(Figure.LAST_P99, last)
                .with(Figure.LAST_MAX, last.getMaxValue() / NS_PER_US);
    }

    private void sendNextChange(long nowNs) {
        long waitNs = rate == 0 ? 0 : sentNs + NS_PER_S / rate - nowNs;
        if (waitNs <= 0) {
            sendChange();
        } else {
            CompletableFuture.delayedExecutor(waitNs, TimeUnit.NANOSECONDS).execute(this::sendChange);
        }
    }

    private void sendChange() {
        missing.set(subscribers.size());
        byte[] request = group.wire().change(Names.service(0), Address.of(0), Names.version(changes.incrementAndGet()));
        publisher.execute(() -> {
            sentNs = System.nanoTime();
            publisher.request(
                    request,
                    sentNs,
                    (client, timedFromNs, reply) -> answers.recordValue(System.nanoTime() - timedFromNs));
        });
    }

    @Override
    public void close() {
        subscribing.close();
        group.close();
    }
}
