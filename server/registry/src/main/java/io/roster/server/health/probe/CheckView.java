// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.health.probe;

import io.roster.server.core.model.HealthCheck;
import io.roster.server.core.model.InstanceKey;
import org.jspecify.annotations.Nullable;

/**
 * The health check of one instance, for operators.
 *
 * @param isHealthy whether the instance counts as healthy as far as its health check decides
 * @param last the latest result, or null if there is none
 * @param lastAgoMs the time since that result
 * @param sinceMs how long the instance has had its present health on this server
 * @param nextMs the time until the next check
 * @param checkedBy the name of the server that checks it; empty: this one
 * @param skipped why the last check did not run, or empty
 */
public record CheckView(
        InstanceKey instance,
        HealthCheck check,
        boolean isHealthy,
        @Nullable ProbeResult last,
        long lastAgoMs,
        long sinceMs,
        long nextMs,
        String checkedBy,
        String skipped) {}
