// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Checks instances by connecting to them.
 *
 * <p>{@code ShardChecks} schedules the checks, and {@code NetworkProber} connects. Crash detection uses the same probes.
 */
@NullMarked
package io.roster.server.health.probe;

import org.jspecify.annotations.NullMarked;
