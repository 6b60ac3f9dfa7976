// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.workload;

import io.roster.bench.load.BenchException;
import io.roster.bench.load.ClientGroup;
import io.roster.bench.result.Round;
import io.roster.bench.result.Series;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Runs a workload on servers that take turns, round by round. A workload that needs the whole machine runs on one server
 * after the other. Used by one thread.
 *
 * @param progress receives each round
 * @param onFailure receives the failure of a server; if it returns, the others go on
 */
public record AlternatingRounds(BiConsumer<MeasuredServer, Round> progress, Consumer<BenchException> onFailure) {

    /** Ends at the first failure. */
    public AlternatingRounds(BiConsumer<MeasuredServer, Round> progress) {
        this(progress, failure -> {
            throw failure;
        });
    }

    /** Whether several servers can take turns. Otherwise each runs all its rounds before the next one begins. */
    public static boolean canAlternate(Workload workload, Plan plan) {
        return !workload.isExclusive() && !plan.hasManyStreams();
    }

    /** Returns the rounds of each server. */
    public List<Series> run(Workload workload, Plan plan, List<MeasuredServer> servers) {
        int warmup = plan.warmup(workload.warmup(plan));
        int rounds = plan.rounds(workload.rounds());
        if (!canAlternate(workload, plan)) {
            return servers.stream()
                    .map(server -> inTurns(workload, plan, List.of(server), warmup, rounds)
                            .get(0))
                    .toList();
        }
        return inTurns(workload, plan, servers, warmup, rounds);
    }

    private List<Series> inTurns(Workload workload, Plan plan, List<MeasuredServer> servers, int warmup, int rounds) {
        List<SeriesRun> runs = new ArrayList<>();
        List<ClientGroup> backgrounds = new ArrayList<>();
        try {
            for (MeasuredServer server : servers) {
                if (plan.background() > 0) {
                    backgrounds.add(Preload.background(server, plan.background()));
                }
                runs.add(new SeriesRun(
                        server,
                        new GuardedTrial(server, () -> workload.prepare(server, plan), onFailure),
                        plan.measuresHeap(),
                        progress));
            }
            SeriesRun.warmUp(runs, warmup, plan.warmsUntilSteady());
            List<SeriesRun> order = new ArrayList<>(runs);
            for (int i = 0; i < rounds; i++) {
                order.forEach(SeriesRun::round);
                // Each server is the first one equally often.
                Collections.rotate(order, 1);
            }
            return runs.stream().map(SeriesRun::finish).toList();
        } finally {
            runs.forEach(SeriesRun::close);
            backgrounds.forEach(ClientGroup::close);
        }
    }
}
