// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.workload;

import io.roster.bench.process.JvmTools;
import io.roster.bench.process.Usage;
import io.roster.bench.result.Figure;
import io.roster.bench.result.Round;
import io.roster.bench.result.Series;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalDouble;
import java.util.function.BiConsumer;

/** Runs the rounds of a workload on one server and collects the results. Used by one thread. */
final class SeriesRun implements AutoCloseable {

    private static final double MIB = 1 << 20;
    private static final int MAX_WARMUP = 60;

    private final MeasuredServer server;
    private final Trial trial;
    private final BiConsumer<MeasuredServer, Round> progress;
    private final List<Round> rounds = new ArrayList<>();
    private final RateTrend trend = new RateTrend();
    private final JvmTools tools;
    private final boolean measuresHeap;
    private double collectedBefore;
    private long startedNs;
    private double secondsInRounds;

    /**
     * @param measuresHeap whether to measure the heap after each round and not only after the last one; this collects
     *     the server's garbage
     * @param progress receives each round
     */
    SeriesRun(MeasuredServer server, Trial trial, boolean measuresHeap, BiConsumer<MeasuredServer, Round> progress) {
        this.server = server;
        this.trial = trial;
        this.measuresHeap = measuresHeap;
        this.progress = progress;
        this.tools = new JvmTools(server.pid());
    }

    /**
     * Runs rounds that are not part of the result. The servers take turns: the clients are slow at first, too, and would
     * otherwise leave the first server less warm than the others.
     */
    static void warmUp(List<SeriesRun> runs, int count, boolean untilSteady) {
        // Otherwise the first collection would copy all clients at once, and stall them in the middle of some round.
        System.gc();
        for (int i = 0; i < count; i++) {
            runs.forEach(SeriesRun::warmUpOnce);
        }
        List<SeriesRun> rising = new ArrayList<>(untilSteady ? runs : List.of());
        for (int i = count; !rising.isEmpty(); i++) {
            rising.removeIf(run -> run.trend.isSteady());
            if (i >= MAX_WARMUP) {
                rising.forEach(
                        run -> System.err.println("warning: the rate of " + run.server.name() + " is still rising"));
                break;
            }
            rising.forEach(SeriesRun::warmUpOnce);
        }
        for (SeriesRun run : runs) {
            run.collectedBefore =
                    run.server.isLaunched() ? run.tools.collectionSeconds().orElse(0) : 0;
        }
    }

    private void warmUpOnce() {
        Round round = trial.run();
        trend.add(round.figures().get(Figure.RATE));
        progress.accept(server, round);
    }

    void round() {
        startedNs = System.nanoTime();
        Round round = trial.run();
        secondsInRounds += (System.nanoTime() - startedNs) / 1e9;
        Round weighed = measuresHeap && server.isLaunched() ? weighed(round) : round;
        progress.accept(server, weighed);
        rounds.add(weighed);
    }

    private Round weighed(Round round) {
        OptionalDouble heap = tools.heapAfterCollection();
        return heap.isPresent() ? round.with(Figure.HEAP, heap.getAsDouble() / MIB) : round;
    }

    /** All rounds. Figures that are known only at the end are part of the last round. */
    Series finish() {
        Round last = rounds.remove(rounds.size() - 1);
        // A workload may have replaced the process.
        boolean isRunning = server.pid() != 0 && ProcessHandle.of(server.pid()).isPresent();
        if (isRunning) {
            last = last.with(Figure.RSS, Usage.of(server.pid()).rssBytes() / MIB);
        }
        if (isRunning && server.isLaunched()) {
            OptionalDouble collected = tools.collectionSeconds();
            if (collected.isPresent()) {
                last = last.with(
                        Figure.COLLECTION, 100 * (collected.getAsDouble() - collectedBefore) / secondsInRounds);
            }
            last = weighed(last);
        }
        rounds.add(last);
        return new Series(server.name(), rounds).withOverallP99();
    }

    @Override
    public void close() {
        trial.close();
    }
}
