// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Publishes a configuration in steps, and rolls it back if the clients that have it fail.
 *
 * <p>A {@code Rollout} is part of its {@code ConfigEntry}, with one revision for all steps. Twice a second, each member
 * checks it:
 *
 * <ol>
 *   <li>{@code Observer} asks all members for listeners, their reports and instances, and how former listeners ended.
 *   <li>{@code Judge}, a pure function, returns the next state or a reason to wait. {@code PlaceChecker} follows each
 *       {@code Place}, {@code Participants} remembers each application, {@code StepTally} counts
 *       by application, and {@code CanarySelection} chooses running clients.
 *   <li>{@code RolloutChecks} stores the result by compare-and-set, so it takes effect once. Only timers stay in memory.
 * </ol>
 *
 * <p>Observations, checks, status calls and aborts have lanes of their own, so searches and drains delay no rollback.
 *
 * <p>Each member repeats a rollout's query itself ({@code QueryResults}) and gives the judge an {@code Analysis}; no
 * check waits for it. A starting process gets its place from {@code StartingClients}, with a write before its first read
 * is answered. The read waits at most a second for that.
 */
@NullMarked
package io.roster.server.admin.rollout;

import org.jspecify.annotations.NullMarked;
