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
 * whose process has ended is replaced at once ({@code CrashElection}). One whose disk fails ({@code DiskWatch})
 * leaves the leadership to the others ({@code Withdrawal}).
 *
 * <p>Each log has a random ID ({@code LogIdentity}), stored with every replica and sent with every call, so unrelated
 * logs never mix. Members validate entries before writing them ({@code LogEntries}), and without certificates
 * authenticate through {@code KeyProofs}. Frequent calls share a {@code LogCallStream}, falling back to unary calls
 * until it is open.
 */
@NullMarked
package io.roster.server.storage.raft.ratis;

import org.jspecify.annotations.NullMarked;
