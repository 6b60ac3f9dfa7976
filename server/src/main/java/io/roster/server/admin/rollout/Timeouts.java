// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.rollout;

import io.roster.server.config.Steps;

/**
 * How long a problem may last before it is a failure. Longer steps allow more time.
 *
 * @param unhealthyMs for an unhealthy instance
 * @param reconnectMs for a broken connection
 * @param restartMs for an application to stop, start and register again
 */
record Timeouts(long unhealthyMs, long reconnectMs, long restartMs) {

    static Timeouts of(Steps.Step step) {
        long stepMs = step.timeMs();
        return new Timeouts(
                Math.min(stepMs, 5_000),
                Math.max(10_000, Math.min(stepMs, 30_000)),
                Math.max(30_000, Math.min(stepMs, 300_000)));
    }
}
