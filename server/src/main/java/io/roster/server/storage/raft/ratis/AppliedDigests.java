// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft.ratis;

import io.roster.proto.cluster.v1.LogStatus;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The digests of the durable data after the latest entries. Other servers have the same ones at the same entries. Thread: any. */
final class AppliedDigests {

    /** More than are applied until the next comparison. */
    private static final int MAX = 4_096;

    /** By the indexes of the entries. Guarded by this, like the other field. */
    private final TreeMap<Long, Long> digests = new TreeMap<>();

    private long applied;

    /** An entry with commands was applied. */
    synchronized void add(long index, long digest) {
        digests.put(index, digest);
        if (digests.size() > MAX) {
            digests.pollFirstEntry();
        }
        onApplied(index);
    }

    /** All entries until this one were applied; those of Ratis itself change nothing. */
    synchronized void onApplied(long index) {
        applied = index;
    }

    /** A snapshot has replaced everything. */
    synchronized void restart(long index, long digest) {
        digests.clear();
        add(index, digest);
    }

    /** Adds the latest digest to what this server says of its copy. */
    synchronized LogStatus.Builder addTo(LogStatus.Builder status) {
        Map.Entry<Long, Long> last = digests.lastEntry();
        return last == null ? status : status.setDigestAt(last.getKey()).setDigest(last.getValue());
    }

    /** Whether the data of another server was the same at the same entry; null if this is not known, or not yet. */
    synchronized @Nullable Boolean isSame(LogStatus other) {
        Map.Entry<Long, Long> own = digests.floorEntry(other.getDigestAt());
        if (!other.hasDigest() || own == null || applied < other.getDigestAt()) {
            return null;
        }
        return own.getValue() == other.getDigest();
    }
}
