// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

/**
 * The disk space that the durable data of a member has or can still get.
 *
 * @param recent the most that it was in the last minutes, so that a file which soon goes again costs no history
 */
public record DiskCapacity(long now, long recent) {

    /** That of a member which has not reported one. */
    public static final DiskCapacity UNKNOWN = new DiskCapacity(Long.MAX_VALUE, Long.MAX_VALUE);

    public DiskCapacity {
        recent = Math.max(now, recent);
    }

    DiskCapacity min(DiskCapacity other) {
        return new DiskCapacity(Math.min(now, other.now), Math.min(recent, other.recent));
    }
}
