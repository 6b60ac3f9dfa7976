// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.linearizability;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.it.fixture.Seed;
import io.roster.it.fixture.Timeouts;
import io.roster.it.linearizability.ReceivedContents.Version;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.opentest4j.TestAbortedException;

/**
 * A new cluster for each seed, with competing clients, a fault of its storage, overlapping faults of its network and
 * processes, and a change of members. The promises:
 *
 * <ul>
 *   <li>writes, linearizable reads, dry runs and the responses "unchanged", "conflict" and "no such drain" are
 *       linearizable, at any server, also a partitioned or removed one
 *   <li>a read that is not marked as stale shows every publish that was acknowledged before it began
 *   <li>each acknowledged content is in the history of its configuration
 *   <li>no listener gets an older content or a false deletion
 *   <li>after the faults, each member accepts writes and has unmarked reads, and each listener gets the last content
 * </ul>
 *
 * A seed fixes the faults and the calls, but not the order of threads. So a violation may need several runs to return.
 */
@Tag("histories")
@Execution(ExecutionMode.CONCURRENT)
class ClusterHistoryIT {

    private static final int SEEDS = 10;

    /** So many writes are acknowledged before the first fault. */
    private static final int FIRST_WRITES = 5;

    @BeforeAll
    static void assumeChecker() {
        Operations.assumeChecker();
    }

    static LongStream seeds() {
        double tries = Double.parseDouble(System.getProperty("roster.tries", "1"));
        return LongStream.range(0, (long) Math.ceil(SEEDS * tries)).map(i -> Seed.VALUE + i);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void allPromisesHold(long seed, @TempDir Path data) throws Exception {
        Path report = Files.createDirectories(Path.of("target", "histories", "seed-" + seed));
        // The first values of neighboring seeds are much alike.
        Random random = new Random(new SplittableRandom(seed).nextLong());
        Operations operations = new Operations();
        try (Cluster cluster = new Cluster(data);
                Faults faults = new Faults(cluster, new Random(random.nextLong()), operations::nowUs);
                Workload workload = new Workload(cluster, operations, new Random(random.nextLong()))) {
            try {
                StorageFaults.Fault ofStorage = StorageFaults.Fault.of(seed);
                if (ofStorage == StorageFaults.Fault.FULL_DISKS) {
                    for (Member member : cluster.members()) {
                        member.useSmallDisk();
                    }
                }
                cluster.start();
                workload.prepare();
                try (Listeners listeners =
                        new Listeners(cluster, workload.shared().all(), operations::nowUs)) {
                    listeners.start(random);
                    workload.start();
                    await().atMost(Timeouts.PROCESS).until(() -> operations.acknowledgedWrites() >= FIRST_WRITES);
                    faults.inject(ofStorage);
                    faults.inject();
                    workload.finish();
                    check(operations, workload, listeners, report);
                    System.out.printf(
                            "seed %d: %d ms, %s, %s%n", seed, operations.nowUs() / 1_000, operations, listeners);
                }
            } catch (TestAbortedException skipped) {
                throw skipped;
            } catch (Exception | AssertionError failure) {
                String text = "seed %d has failed: %s%n%s%s%nRepeat it with -Droster.seed=%1$d -Droster.tries=0.1"
                        .formatted(seed, failure, faults, cluster);
                // A long run shows it at once.
                System.out.println(text);
                throw new AssertionError(text, failure);
            }
        }
    }

    private static void check(Operations operations, Workload workload, Listeners listeners, Path report)
            throws Exception {
        Map<String, List<Version>> versions = new TreeMap<>();
        workload.shared().used().forEach(key -> versions.put(key, workload.versions(key)));
        List<String> violations = new ArrayList<>(operations.violations(report));
        // A lost write is linearizable if another one follows before any read.
        versions.forEach((key, all) -> operations.acknowledged(key).stream()
                .filter(content ->
                        all.stream().noneMatch(version -> version.content().equals(content)))
                .forEach(content -> violations.add(key + " has lost the acknowledged content " + content)));
        violations.addAll(listeners.violations(versions));
        if (!violations.isEmpty()) {
            throw new AssertionError(String.join("\n", violations) + "\nThe history is in " + report);
        }
        listeners.awaitLast(versions);
        assertThat(listeners.violations(versions)).isEmpty();
    }
}
