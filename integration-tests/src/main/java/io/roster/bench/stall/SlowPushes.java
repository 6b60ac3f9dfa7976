// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.stall;

import com.google.common.util.concurrent.Uninterruptibles;
import io.roster.bench.load.BenchException;
import java.io.IOException;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;

/**
 * Records each push over 5 ms in the measured rounds, and finally writes them with their causes to a file. The sampling
 * costs CPU time itself, so the run's other figures are worse than usual. Used by one thread, except for {@link #onPush}.
 */
public final class SlowPushes implements AutoCloseable {
    /** Without them, the flight recorder may use a clock that drifts from that of the load generator. */
    public static final List<String> JVM_OPTIONS =
            List.of("-XX:+UnlockExperimentalVMOptions", "-XX:-UseFastUnorderedTimeStamps");

    private static final long SLOW_NS = 5_000_000;
    private static final long SAMPLE_NS = 2_000_000;

    private final Path file;
    private final long serverPid;
    private final ServerRecording recording;
    private final FutureTask<List<Timeline>> sampling = new FutureTask<>(this::sample);
    private final Queue<Push> slow = new ConcurrentLinkedQueue<>();
    private final LongAdder pushes = new LongAdder();
    private final long startNs = System.nanoTime();
    private int warmupLeft;
    private volatile boolean isMeasuring;
    private volatile boolean isClosed;

    private record Push(long dueNs, long seenNs) {}

    /** Begins to sample at once, so that this code gets warm too. */
    public SlowPushes(Path file, long serverPid, int warmupRounds) {
        this.file = file;
        this.serverPid = serverPid;
        this.warmupLeft = warmupRounds;
        this.recording = new ServerRecording(serverPid);
        Thread sampler = new Thread(sampling, "bench-sampler");
        sampler.setDaemon(true);
        sampler.start();
    }

    /** A round begins. */
    public void onRound() {
        isMeasuring = warmupLeft-- <= 0;
    }

    /** A subscriber has seen a change. Any thread. */
    public void onPush(long dueNs, long seenNs) {
        if (isMeasuring) {
            pushes.increment();
            if (seenNs - dueNs > SLOW_NS) {
                slow.add(new Push(dueNs, seenNs));
            }
        }
    }

    @Override
    public void close() {
        isClosed = true;
        try {
            List<Timeline> threads = new ArrayList<>(Uninterruptibles.getUninterruptibly(sampling));
            Timeline pauses = new Timeline();
            Timeline tasks = new Timeline();
            recording.finish(pauses, tasks);
            threads.add(pauses);
            report(new Causes(threads, tasks));
        } catch (IOException | ExecutionException failure) {
            throw new BenchException("The slow pushes were not recorded: " + failure, failure);
        }
    }

    private List<Timeline> sample() throws IOException {
        List<ThreadSchedule> loops = new ArrayList<>(
                ThreadSchedule.of(serverPid, ServerRecording.LOOPS, Causes.SERVER_BUSY, "server: waiting for a core"));
        loops.addAll(ThreadSchedule.of(
                ProcessHandle.current().pid(),
                "bench-loop",
                "load generator: loop busy",
                "load generator: waiting for a core"));
        List<GarbageCollectorMXBean> collectors = ManagementFactory.getGarbageCollectorMXBeans();
        Timeline ownPauses = new Timeline();
        long pausedMs = pausedMs(collectors);
        while (!isClosed) {
            LockSupport.parkNanos(SAMPLE_NS);
            for (ThreadSchedule loop : loops) {
                loop.sample();
            }
            long newMs = pausedMs(collectors) - pausedMs;
            long nowNs = System.nanoTime();
            ownPauses.add(nowNs - newMs * 1_000_000, nowNs, "load generator: GC pause");
            pausedMs += newMs;
        }
        List<Timeline> timelines = new ArrayList<>(List.of(ownPauses));
        for (ThreadSchedule loop : loops) {
            timelines.addAll(loop.timelines());
            loop.close();
        }
        return timelines;
    }

    private static long pausedMs(List<GarbageCollectorMXBean> collectors) {
        return collectors.stream()
                .mapToLong(GarbageCollectorMXBean::getCollectionTime)
                .sum();
    }

    private void report(Causes causes) throws IOException {
        List<String> lines = new ArrayList<>(List.of("due_s,latency_ms,cause"));
        Map<String, DoubleSummaryStatistics> byCause = new TreeMap<>();
        for (Push push : slow) {
            String cause = causes.of(push.dueNs(), push.seenNs());
            double ms = (push.seenNs() - push.dueNs()) / 1e6;
            lines.add(String.format(Locale.ROOT, "%.3f,%.1f,%s", (push.dueNs() - startNs) / 1e9, ms, cause));
            byCause.computeIfAbsent(cause, first -> new DoubleSummaryStatistics())
                    .accept(ms);
        }
        Files.write(file, lines);
        System.out.printf(
                Locale.ROOT,
                "%n%,d of %,d pushes took over 5 ms, and are listed in %s.%n",
                lines.size() - 1,
                pushes.sum(),
                file);
        byCause.forEach((cause, ms) ->
                System.out.printf(Locale.ROOT, "  %-44s%,d, up to %.0f ms%n", cause, ms.getCount(), ms.getMax()));
    }
}
