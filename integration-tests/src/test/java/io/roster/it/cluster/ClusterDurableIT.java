// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.it.fixture.Seed;
import io.roster.it.fixture.cluster.ClusterProcesses;
import io.roster.it.fixture.workload.DurableWriters;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Durable data on three servers as separate processes, of which some are killed. */
@Tag("storage")
@Tag("gate")
@Execution(ExecutionMode.CONCURRENT)
class ClusterDurableIT {

    private static final int SIZE = 3;
    private static final int ROUNDS = Integer.getInteger("roster.cluster.rounds", 2);
    private static final long SEED = Seed.VALUE;

    private final Random random = new Random(SEED);
    private ClusterProcesses cluster;
    private DurableWriters writers;

    @BeforeEach
    void start() {
        cluster = new ClusterProcesses(SIZE, "--log-level=INFO");
        writers = new DurableWriters(cluster.ports(), random, 0);
    }

    @AfterEach
    void stop() {
        writers.close();
        cluster.close();
    }

    @Test
    void killedMembersLoseNoAcknowledgedChange() throws Exception {
        System.out.println("-Droster.seed=" + SEED + " -Droster.cluster.rounds=" + ROUNDS);
        writers.check();
        for (int round = 0; round < ROUNDS; round++) {
            writers.start();
            writers.awaitAcknowledgement();
            TimeUnit.MILLISECONDS.sleep(random.nextInt(1_000));
            int first = random.nextInt(SIZE);
            cluster.kill(first);
            // The majority that is left accepts changes.
            writers.put((first + 1) % SIZE, "survivor", round);
            int second = (first + 1 + random.nextInt(SIZE - 1)) % SIZE;
            cluster.kill(second);
            writers.awaitEnd();
            cluster.restart(second);
            cluster.restart(first);
            writers.check();
            System.out.println("round " + round + ": " + writers.changes() + " changes so far");
        }
        assertThat(writers.acknowledgements()).isPositive();
    }
}
