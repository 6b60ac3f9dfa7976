// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.cluster;

import io.roster.it.fixture.Seed;
import io.roster.it.fixture.cluster.ClusterFault;
import io.roster.it.fixture.cluster.ClusterFaultRun;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * The long form of {@link ClusterFaultSuiteIT}: all kinds of faults again and again for a number of minutes. It prints
 * one line of figures for each kind.
 */
@Tag("histories")
@Tag("nightly")
@EnabledIfSystemProperty(named = "roster.soak.minutes", matches = "\\d+")
class ClusterFaultSoakIT {

    private static final long SEED = Seed.VALUE;
    private static final Set<ClusterFault> ALL = EnumSet.allOf(ClusterFault.class);

    @Test
    @Timeout(value = 25, unit = TimeUnit.HOURS)
    void allPromisesHoldForTheConfiguredTime() throws Exception {
        System.out.println("-Droster.seed=" + SEED);
        long endNs = System.nanoTime() + TimeUnit.MINUTES.toNanos(Long.getLong("roster.soak.minutes", 5));
        Random random = new Random(SEED);
        try (ClusterFaultRun run = new ClusterFaultRun(SEED, ClusterFault.Form.LONG)) {
            run.startNacosPrograms();
            run.startClients();
            Iterator<ClusterFault> kinds = ClusterFault.shuffled(ALL, random).iterator();
            while (System.nanoTime() < endNs) {
                run.run(kinds.next());
                if (!kinds.hasNext()) {
                    kinds = ClusterFault.shuffled(ALL, random).iterator();
                }
            }
            run.finish();
        }
    }
}
