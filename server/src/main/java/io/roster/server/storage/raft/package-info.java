// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Data that outlives the server: it is on disk before it takes effect.
 *
 * <p>{@code DurableCommands} checks a command against limits and ephemeral instances before it is logged, because the
 * check could turn out differently on replay. {@code DurableStore} appends it to the {@code CommandLog}, and each
 * server applies it to its {@code DurableState}. The result reaches the registry as one {@code DurableChange} before
 * the client gets a response. {@code AppliedRequests} deduplicates retries.
 *
 * <p>Every member, the submitting one too, decodes an entry and applies it with {@code DurableState.apply}, as a start
 * does. No lock is held across a write. The cluster version is the lowest format version of the members; code asks
 * {@code DurableStore.view} for it. {@code ReleaseCheck} keeps out members that are older than the previous release.
 *
 * <p>The Raft log is the source of truth. {@code LocalLog} decides when to open it, and detects missing or lost data.
 * Before Ratis opens it, {@code LogFiles} and {@code LogMetadata} check that it is complete and rebuild what they
 * can. {@code ContentStore} is a verified cache, repaired through {@code LoggedContents}. Each member's
 * {@code Problem} list feeds the status and the metrics.
 *
 * <p>A network backup waits for Raft's read index and streams a {@code LiveBackup}, which is encoded twice so that it
 * needs no disk. {@code UpgradeBackup} and {@code UpgradeSnapshot} keep the former version's data for a downgrade.
 *
 * <p>Restored data begins a new range of revisions ({@code RevisionRanges}). A server takes a listener to a lower
 * revision, or away from an MD5, only after a round that began later than the listener came
 * ({@code ReturningListeners}).
 */
@NullMarked
package io.roster.server.storage.raft;

import org.jspecify.annotations.NullMarked;
