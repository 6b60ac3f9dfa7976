// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.workload;

import io.roster.bench.load.BenchException;
import io.roster.bench.load.RequestStats;
import io.roster.bench.result.Figure;
import io.roster.bench.result.Round;
import java.util.EnumMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Reports the failure of a trial with the name of its server. Later rounds have no figures. Used by one thread. */
final class GuardedTrial implements Trial {

    private final MeasuredServer server;
    private final Consumer<BenchException> onFailure;

    /** Null after a failure. */
    private @Nullable Trial trial;

    GuardedTrial(MeasuredServer server, Supplier<Trial> prepare, Consumer<BenchException> onFailure) {
        this.server = server;
        this.onFailure = onFailure;
        try {
            trial = prepare.get();
        } catch (BenchException failure) {
            fail(failure);
        }
    }

    @Override
    public Round run() {
        try {
            if (trial != null) {
                return trial.run();
            }
        } catch (BenchException failure) {
            fail(failure);
        }
        return new Round(new EnumMap<>(Figure.class), new RequestStats(server.wire()).latency());
    }

    private void fail(BenchException failure) {
        close();
        onFailure.accept(new BenchException(server.name() + ": " + failure.getMessage(), failure));
    }

    @Override
    public void close() {
        if (trial != null) {
            trial.close();
            trial = null;
        }
    }
}
