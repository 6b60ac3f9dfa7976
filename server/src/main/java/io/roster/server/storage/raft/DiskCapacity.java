// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

/**
 * The disk of a member, in bytes.
 *
 * @param usable what its durable data has or can still get; other files lower it, and it limits publishes
 * @param size the whole disk, whatever is on it; it limits the history
 */
public record DiskCapacity(long usable, long size) {

    /** That of a member which has not reported one. */
    public static final DiskCapacity UNKNOWN = new DiskCapacity(Long.MAX_VALUE, Long.MAX_VALUE);
}
