// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Keeps this side and the source registry equal while a migration runs.
 *
 * <p>The {@link MigrationRunner} starts and stops a {@link Synchronizer} as the plan says. That has a {@link SyncItem} for
 * each service and configuration that is assigned to this member. An item compares both sides when either changes.
 *
 * <p>Ephemeral instances have one owner, so they are replicated with a marker; see {@link WantedReplicas}. Replicas in
 * Nacos use heartbeats, so that they survive a lost connection. Their overrides and drains are stored on both
 * sides, each value with its origin; see {@link OverrideSync}.
 *
 * <p>Durable values have no owner. The plan keeps a digest of the last value that both sides had. {@link ValueMerge}
 * changes the source only for an entry in the journal. It deletes or reverts a value here only with {@link
 * ChangeEvidence}, and holds any other change for an operator. Each comparison finds the held changes again, so they need
 * no storage.
 */
@NullMarked
package io.roster.server.migration.sync;

import org.jspecify.annotations.NullMarked;
