// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.wire;

import java.util.List;

/**
 * A service's full list or the difference to an earlier list.
 *
 * @param fromRevision the revision to which the difference applies, or {@link #FULL}
 * @param toRevision the revision of the resulting list, or 0 if the protocol has no revisions
 * @param upserted all instances of a full list, or those that are new or have changed
 * @param removed the removed instances
 * @param digest the digest of the resulting list, or 0 if the protocol has no digests
 */
public record ListUpdate(
        String service,
        long epoch,
        long fromRevision,
        long toRevision,
        List<Listed> upserted,
        List<Address> removed,
        long digest) {

    /** The value of {@code fromRevision} in a full list. */
    public static final long FULL = -1;

    public boolean isFull() {
        return fromRevision == FULL;
    }

    /** Whether the protocol has revisions. The Nacos protocols have none. */
    public boolean hasRevision() {
        return toRevision > 0;
    }
}
