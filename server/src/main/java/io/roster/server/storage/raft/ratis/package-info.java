// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The durable log on Apache Ratis; no other package uses that library.
 *
 * <p>A write is one Raft round with one {@code fdatasync} per member. Each member has one entry in flight and batches
 * the commands that arrive meanwhile ({@code Writes}). {@code FollowerAppender} sends the commit index in an empty
 * append, or with the next entry ({@code CommitNotices}). Members keep it in a {@code CommitMark}, so that they can
 * start alone.
 *
 * <p>An election starts after 1 to 1.8 s without a leader, because shorter timeouts misfire on busy machines. A leader
 * whose process has ended is replaced at once ({@code CrashElection}). One whose disk ({@code DiskWatch}) or
 * snapshots fail leaves the leadership to the others ({@code Withdrawal}).
 *
 * <p>Each log has a random ID ({@code LogIdentity}), stored with every replica and sent with every call, so unrelated
 * logs never mix. Members validate entries before writing them ({@code LogEntries}), and without certificates
 * authenticate through {@code KeyProofs}. Frequent calls share a {@code LogCallStream}, falling back to unary calls
 * until it is open.
 *
 * <h2>Files, and what faults leave of them</h2>
 *
 * <p>All paths are below {@code durable/}, and {@code G} is Ratis's directory, which is named by the ID of the group.
 * The rows for Ratis's files follow the sources of Ratis 3.3.0. A crash ends the process, so everything that it has
 * written stays. A power failure also loses what was not synced. Ratis syncs no directory, so a new or renamed file of
 * its own is safe only if the file system commits that change with the next sync of a file, as ext4 and XFS do.
 * {@code LogFiles.prepare} makes the repairs before Ratis opens the log. If it cannot, a member copies the log from the
 * others, and a standalone server needs {@code roster recover}.
 *
 * <table>
 *   <caption>The files that Ratis writes</caption>
 *   <tr><th>File<th>How it is written<th>Failed write<th>Crash<th>Power failure
 *   <tr><td>{@code G/current/raft-meta}
 *       <td>At each new term or vote: a synced draft, {@code raft-meta.tmp}, is renamed.
 *       <td>The empty draft is renamed all the same, and Ratis stays in the unsaved term. {@code VoteGuard} prevents
 *           the attempt on a full disk. If it fails anyway, the log is reopened, and the file is rebuilt from
 *           {@code vote}.
 *       <td>The old or the new file. Ratis deletes the draft.
 *       <td>The rename may be undone. The file is then rebuilt from {@code vote}.
 *   <tr><td>{@code G/current/raft-meta.conf}
 *       <td>The same way, when an entry with the group is applied, or a snapshot brings one.
 *       <td>An empty or outdated file, and Ratis only logs the error. {@code LogMachine} stops the log, so that the
 *           entry stays, and the file is rebuilt from it. After a snapshot, the member copies the log.
 *       <td>The old or the new file. The next write replaces the draft.
 *       <td>The old file. Ratis takes later groups from the entries.
 *   <tr><td>{@code G/current/log_inprogress_N}
 *       <td>Appended to and synced before each acknowledgement. Each term and each 8 MB begin a new one.
 *       <td>A torn or missing last entry. Ratis writes no more, and the log is reopened when there is room.
 *       <td>A torn last entry, which was not acknowledged and is removed.
 *       <td>The same.
 *   <tr><td>{@code G/current/log_N-N}
 *       <td>The open file is truncated and renamed. A new leader may truncate it. It is deleted after a snapshot.
 *       <td>It keeps its former name, and the log is reopened.
 *       <td>Either name. Files before a gap that a snapshot covers are deleted.
 *       <td>The same.
 *   <tr><td>{@code G/tmp/snapshot-ID/}
 *       <td>The parts of a received snapshot. {@code SnapshotReceiver} checks and syncs the file.
 *       <td>It is deleted, and the leader sends the snapshot again.
 *       <td>It is deleted at the start. If Ratis has already saved the leader's group, the member copies the log.
 *       <td>The same.
 *   <tr><td>{@code G/sm.tmpTIME/}
 *       <td>The old snapshots, while the received directory is renamed to {@code G/sm}.
 *       <td>The transfer fails, and is repeated.
 *       <td>It is renamed back if {@code G/sm} is missing, and deleted otherwise.
 *       <td>The same. The renames are synced before the leader gets its reply.
 *   <tr><td>{@code G/in_use.lock}
 *       <td>Created and locked at each start.
 *       <td>The log cannot be opened, and is only read.
 *       <td>It stays, without its lock.
 *       <td>The same, or it is missing.
 * </table>
 *
 * <table>
 *   <caption>The files that Roster writes</caption>
 *   <tr><th>File<th>How it is written<th>Failed write<th>Crash<th>Power failure
 *   <tr><td>{@code G/sm/snapshot.T_N}
 *       <td>A synced draft is renamed, and the directory is synced.
 *       <td>The draft is deleted, and the log grows until a later attempt succeeds.
 *       <td>The draft is deleted at the start.
 *       <td>The same.
 *   <tr><td>{@code G/sm/snapshot.T_N.md5}
 *       <td>A draft is renamed, after the snapshot and at each start of a member.
 *       <td>The old file stays, and Ratis is not told of a new snapshot.
 *       <td>It may be missing, and is computed again.
 *       <td>It may be missing or empty, and is computed again.
 *   <tr><td>{@code vote}
 *       <td>Overwritten in place and synced, before a message with a new term or vote is sent.
 *       <td>The old content stays, and the message is not sent.
 *       <td>The old or the new content.
 *       <td>The same, because it lies within one sector.
 *   <tr><td>{@code committed}
 *       <td>Overwritten in place for each entry, and synced every 3 s.
 *       <td>The old content stays, and the server reports its disk.
 *       <td>It has the last applied entry.
 *       <td>An older entry, so the member applies the rest when there is a leader.
 *   <tr><td>{@code id}, {@code log}, {@code role}, {@code version}
 *       <td>Written in place and synced, when the log is created, joined or repaired.
 *       <td>A new file stays empty, which counts as missing.
 *       <td>The same.
 *       <td>The same.
 *   <tr><td>{@code common-version}, {@code opened-by}
 *       <td>A draft is renamed, after an upgrade.
 *       <td>The old file stays.
 *       <td>The old or the new file.
 *       <td>It may be empty. The members then compare their versions again, and an upgrade's backup is kept.
 *   <tr><td>{@code lock}, {@code rebuilt}, {@code probe-N}
 *       <td>Without content. A probe tests whether files can be created, and is deleted at once.
 *       <td>The start, the recovery or the probe fails.
 *       <td>Nothing to repair.
 *       <td>Nothing to repair.
 * </table>
 */
@NullMarked
package io.roster.server.storage.raft.ratis;

import org.jspecify.annotations.NullMarked;
