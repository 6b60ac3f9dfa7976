// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.health.probe;

import io.roster.server.core.model.HealthCheck.Count;

/** The latest results of one instance's health check. Confined to one thread. */
final class ProbeHistory {

    /** One bit for each result, the latest lowest: 1 if it has failed. */
    private int failures;

    private int size;

    void add(boolean isPassed) {
        failures = failures << 1 | (isPassed ? 0 : 1);
        size = Math.min(size + 1, Integer.SIZE - 1);
    }

    /** Whether enough of the latest results are failures. */
    boolean hasFailed(Count count) {
        return failed(count) >= count.results();
    }

    /** Whether enough of the latest results are successes. */
    boolean hasPassed(Count count) {
        return Math.min(size, count.of()) - failed(count) >= count.results();
    }

    private int failed(Count count) {
        return Integer.bitCount(failures & ((1 << Math.min(size, count.of())) - 1));
    }

    /** Forgets all results: the instance has another health now. */
    void clear() {
        size = 0;
    }
}
