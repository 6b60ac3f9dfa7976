// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The plan of a migration, and which member does which part of the work.
 *
 * <p>The {@link SharedPlan} is outside the Raft log, because it holds a password and must work without a quorum. It is
 * saved in the file {@code move.plan}.
 */
@NullMarked
package io.roster.server.migration.plan;

import org.jspecify.annotations.NullMarked;
