// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

import java.util.Collections;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The keys that the latest revisions of a service changed. With them, a subscriber that is a few revisions behind gets
 * only the differences. Immutable; a linked list, newest revision first. It covers at least the last
 * {@value #MAX_DEPTH} revisions, as far as they fit into the memory that it is given.
 */
final class ChangeLog {

    /**
     * A subscriber that is further behind may get the full list. A reconnect usually misses fewer revisions than this.
     */
    static final int MAX_DEPTH = 32;

    /** The memory of a revision without its keys, by estimate. */
    private static final int REVISION_BYTES = 64;

    /** The memory of a key whose instance has ended, without the characters of its host. */
    private static final int KEY_BYTES = 80;

    private final long revision;
    private final InstanceKey[] changed;

    /** The digest of the list before this revision. */
    private final long digestBefore;

    private final int depth;

    /** The memory of this revision and the older ones. */
    private final long bytes;

    private final @Nullable ChangeLog older;

    private ChangeLog(
            long revision, InstanceKey[] changed, long ownBytes, long digestBefore, @Nullable ChangeLog older) {
        this.revision = revision;
        this.digestBefore = digestBefore;
        this.changed = changed;
        this.older = older;
        this.depth = older == null ? 1 : older.depth + 1;
        this.bytes = older == null ? ownBytes : older.bytes + ownBytes;
    }

    /** Adds a revision to a log. Returns null if that revision alone takes more than {@code maxBytes}. */
    static @Nullable ChangeLog of(
            long revision, InstanceKey[] changed, long digestBefore, @Nullable ChangeLog older, long maxBytes) {
        long ownBytes = REVISION_BYTES;
        for (InstanceKey key : changed) {
            ownBytes += KEY_BYTES + key.ip().length();
        }
        if (ownBytes > maxBytes) {
            return null;
        }

        // A full log is cut in half, so that it is seldom copied.
        boolean isFull = older != null && (older.depth >= 2 * MAX_DEPTH || older.bytes + ownBytes > maxBytes);
        ChangeLog kept = older != null && isFull ? older.newest(MAX_DEPTH, maxBytes / 2 - ownBytes) : older;
        return new ChangeLog(revision, changed, ownBytes, digestBefore, kept);
    }

    private @Nullable ChangeLog newest(int count, long maxBytes) {
        long ownBytes = older == null ? bytes : bytes - older.bytes;
        if (count == 0 || ownBytes > maxBytes) {
            return null;
        }
        ChangeLog rest = older == null ? null : older.newest(count - 1, maxBytes - ownBytes);
        return new ChangeLog(revision, changed, ownBytes, digestBefore, rest);
    }

    long bytes() {
        return bytes;
    }

    /** The newest earlier revision whose list had this digest; -1 if the log has none. */
    long revisionWith(long digest) {
        for (ChangeLog entry = this; entry != null; entry = entry.older) {
            if (entry.digestBefore == digest) {
                return entry.revision - 1;
            }
        }
        return -1;
    }

    /**
     * The keys changed after a revision.
     *
     * @return null if the log does not reach back that far, or if more than {@code most} keys were changed
     */
    @Nullable
    Set<InstanceKey> changedSince(long since, int most) {
        Set<InstanceKey> keys = new HashSet<>();
        for (ChangeLog entry = this; entry != null; entry = entry.older) {
            Collections.addAll(keys, entry.changed);
            if (keys.size() > most) {
                return null;
            }
            if (entry.revision == since + 1) {
                return keys;
            }
        }
        return null;
    }
}
