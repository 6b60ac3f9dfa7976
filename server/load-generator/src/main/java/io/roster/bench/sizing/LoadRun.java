// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.sizing;

import io.roster.bench.load.BenchException;
import io.roster.bench.load.ClientGroup;
import io.roster.bench.load.RequestStats;
import io.roster.bench.sizing.Outcome.Failure;
import io.roster.bench.sizing.Outcome.Failure.Kind;
import io.roster.bench.sizing.Outcome.Latency;
import io.roster.bench.wire.ClientLoops;
import io.roster.bench.wire.Traffic;
import io.roster.bench.wire.WireProtocol;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Raises a load step by step, and measures it. The first step that fails is the last one. Used by one thread. */
public final class LoadRun implements AutoCloseable {

    /** The steps before the measurement. They also let both sides compile their code. */
    private static final List<Integer> RAMP_PERCENT = List.of(25, 50, 75, 100);

    private static final long LONGEST_RAMP_STEP_MS = 10_000;

    /** A step ends early when its changes are so much later than allowed: more of them would only harm the cluster. */
    private static final long HOPELESS_MS = 5_000;

    private static final long POLL_MS = 50;

    private final Load load;
    private final ClientLoops loops =
            new ClientLoops(Math.max(1, Runtime.getRuntime().availableProcessors() / 2));
    private final ClientGroup group;
    private final LoadClients clients;
    private final BooleanSupplier isStopped;
    private final Consumer<String> progress;

    /**
     * @param isStopped ends the run early; its outcome then means nothing
     * @param progress gets a sentence before each step
     */
    public LoadRun(
            Load load,
            WireProtocol wire,
            List<InetSocketAddress> servers,
            BooleanSupplier isStopped,
            Consumer<String> progress) {
        this.load = load;
        this.group = new ClientGroup(wire, servers, loops, 1, new Traffic());
        this.clients = new LoadClients(load, group);
        this.isStopped = isStopped;
        this.progress = progress;
    }

    /**
     * Runs all steps.
     *
     * @param beforeStep called before each step, so that the caller can measure the last one too
     */
    public Outcome run(double connectsPerSecond, Runnable beforeStep) throws InterruptedException {
        beforeStep.run();
        Outcome outcome = connect(connectsPerSecond);
        // Otherwise the first collection would copy all clients at once, and stall them in the middle of a step.
        System.gc();
        long rampStepMs = Math.min(LONGEST_RAMP_STEP_MS, load.duration().toMillis() / 8);
        for (int percent : RAMP_PERCENT) {
            if (goesOn(outcome)) {
                beforeStep.run();
                progress.accept("Raising the rate of changes to " + percent + " %.");
                outcome = change(load.changesPerSecond() * percent / 100.0, rampStepMs);
            }
        }
        if (goesOn(outcome)) {
            beforeStep.run();
            progress.accept("Measuring the full load.");
            outcome = change(load.changesPerSecond(), load.duration().toMillis());
        }
        return outcome;
    }

    private boolean goesOn(Outcome outcome) {
        return outcome.failure() == null && !isStopped.getAsBoolean();
    }

    private Outcome connect(double perSecond) throws InterruptedException {
        progress.accept("Connecting the clients.");
        try (GeneratorWatch watch = new GeneratorWatch(loops)) {
            Failure failure = clients.connect(perSecond, isStopped);
            return new Outcome(clients.connected(), 0, Latency.NONE, Latency.NONE, watch.figures(), failure);
        }
    }

    private Outcome change(double perSecond, long ms) throws InterruptedException {
        RequestStats replies = new RequestStats(group.wire());
        RequestStats pushes = new RequestStats(group.wire());
        AtomicBoolean isEnded = new AtomicBoolean();
        try (GeneratorWatch watch = new GeneratorWatch(loops)) {
            long startNs = System.nanoTime();
            CountDownLatch answered = clients.startChanges(
                    perSecond, startNs + TimeUnit.MILLISECONDS.toNanos(ms), isEnded, replies, pushes);
            Failure failure = null;
            boolean isAnswered = false;
            double elapsedMs = 0;
            while (!isAnswered && failure == null && !isStopped.getAsBoolean()) {
                isAnswered = answered.await(POLL_MS, TimeUnit.MILLISECONDS);
                elapsedMs = (System.nanoTime() - startNs) / 1e6;
                // Each loop rounds its share of the changes down.
                double answeredMs = 1_000.0 * (replies.succeeded() + loops.all().size()) / perSecond;
                failure = failureOf(replies, isAnswered ? 0 : elapsedMs - answeredMs);
            }
            isEnded.set(true);
            Outcome.Generator generator = watch.figures();
            if (isAnswered && failure == null) {
                failure = awaitLists();
                generator = new Outcome.Generator(watch.figures().longestStallMs(), generator.busyShare());
            }
            return new Outcome(
                    clients.connected(),
                    1_000 * replies.succeeded() / elapsedMs,
                    Latency.of(replies.latency()),
                    Latency.of(pushes.latency()),
                    generator,
                    failure);
        }
    }

    private @Nullable Failure failureOf(RequestStats replies, double behindMs) {
        String refusal = replies.refusal();
        if (refusal != null) {
            return new Failure(Kind.CHANGE_REJECTED, "The server rejected a change (" + refusal + ").", 0);
        }
        if (group.failure() != null) {
            return lostConnection();
        }
        return behindMs > patienceMs()
                ? new Failure(
                        Kind.LATE,
                        "The changes fell " + Math.round(behindMs) + " ms behind their schedule.",
                        behindMs - load.maxLatency().toMillis())
                : null;
    }

    private @Nullable Failure awaitLists() {
        try {
            String wrong = clients.wrongList(patienceMs());
            return wrong == null
                    ? null
                    : new Failure(Kind.LATE, "A subscriber had a wrong list (" + wrong + ").", patienceMs());
        } catch (BenchException ended) {
            return lostConnection();
        }
    }

    private Failure lostConnection() {
        return new Failure(Kind.LATE, "A client lost its connection (" + group.failure() + ").", HOPELESS_MS);
    }

    private long patienceMs() {
        return load.maxLatency().toMillis() + HOPELESS_MS;
    }

    /** Deregisters the instances, and disconnects. */
    @Override
    public void close() {
        clients.close();
        loops.close();
    }
}
