// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.sizing;

import io.grpc.netty.shaded.io.netty.channel.EventLoop;
import io.roster.bench.wire.ClientLoops;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Measures how much the generator's own event loops delay its clients. Used by one thread. */
final class GeneratorWatch implements AutoCloseable {

    private static final long PERIOD_NS = TimeUnit.MILLISECONDS.toNanos(10);

    private final List<Probe> probes;
    private final List<? extends Future<?>> timers;

    /** The timer of one loop. Only that loop writes the fields. */
    private static final class Probe implements Runnable {
        private final ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        private final long startNs = System.nanoTime();
        private long startCpuNs = -1;
        private volatile long lastNs = startNs;
        private volatile long longestGapNs;
        private volatile double busyShare;

        @Override
        public void run() {
            long nowNs = System.nanoTime();
            long cpuNs = threads.getCurrentThreadCpuTime();
            if (startCpuNs < 0) {
                startCpuNs = cpuNs;
            }
            longestGapNs = Math.max(longestGapNs, nowNs - lastNs);
            busyShare = (double) (cpuNs - startCpuNs) / (nowNs - startNs);
            lastNs = nowNs;
        }

        /** A stall that has not ended counts too. */
        long longestStallNs() {
            return Math.max(0, Math.max(System.nanoTime() - lastNs, longestGapNs) - PERIOD_NS);
        }
    }

    GeneratorWatch(ClientLoops loops) {
        List<EventLoop> all = loops.all();
        probes = Stream.generate(Probe::new).limit(all.size()).toList();
        timers = IntStream.range(0, all.size())
                .mapToObj(i -> all.get(i).scheduleWithFixedDelay(probes.get(i), 0, PERIOD_NS, TimeUnit.NANOSECONDS))
                .toList();
    }

    /** The figures of the worst loop so far. */
    Outcome.Generator figures() {
        return new Outcome.Generator(
                probes.stream().mapToLong(Probe::longestStallNs).max().orElse(0) / 1e6,
                probes.stream().mapToDouble(probe -> probe.busyShare).max().orElse(0));
    }

    @Override
    public void close() {
        timers.forEach(timer -> timer.cancel(false));
    }
}
