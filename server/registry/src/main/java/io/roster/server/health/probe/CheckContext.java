// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.health.probe;

import io.roster.server.core.command.CommandExecutor;
import io.roster.server.core.model.HealthCheck;
import io.roster.server.health.probe.Prober.Closing;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;

/**
 * What the health checks of all shards share. Thread: any.
 *
 * @param executor executes the commands that change the health of instances
 */
record CheckContext(
        Prober prober,
        CommandExecutor executor,
        CheckPeers peers,
        ProbeBudget budget,
        NetworkLossDetector networkLoss,
        Counters counters) {

    private static final long ONCE_TIMEOUT_MS = 1_000;

    /** What has happened since the start. */
    record Counters(LongAdder run, LongAdder failed, LongAdder late) {

        Counters() {
            this(new LongAdder(), new LongAdder(), new LongAdder());
        }
    }

    /** Connects at once to an instance that is not checked regularly, and waits for a second at most. */
    void probeOnce(String host, int port, HealthCheck check, Consumer<ProbeResult> done) {
        probeAtOnce(host, port, check.within(ONCE_TIMEOUT_MS), Closing.NORMAL, done);
    }

    /** Connects to an instance at once, even if many connections are open. */
    void probeAtOnce(String host, int port, HealthCheck check, Closing closing, Consumer<ProbeResult> done) {
        budget.openAnyway();
        probe(host, port, check, closing, result -> {
            budget.close();
            done.accept(result);
        });
    }

    /** Connects to an instance and counts the result. */
    void probe(String host, int port, HealthCheck check, Closing closing, Consumer<ProbeResult> done) {
        counters.run().increment();
        prober.probe(host, port, check, closing, result -> {
            if (!result.isAnswered() || result.outcome() == ProbeResult.Outcome.FAILED) {
                counters.failed().increment();
            }
            done.accept(result);
        });
    }
}
