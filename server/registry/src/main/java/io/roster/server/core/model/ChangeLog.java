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
 * {@value #MAX_DEPTH} revisions.
 */
final class ChangeLog {

    /**
     * A subscriber that is further behind may get the full list. A reconnect usually misses fewer revisions than this.
     */
    static final int MAX_DEPTH = 32;

    private final long revision;
    private final InstanceKey[] changed;

    /** The digest of the list before this revision. */
    private final long digestBefore;

    private final int depth;
    private final @Nullable ChangeLog older;

    private ChangeLog(long revision, InstanceKey[] changed, long digestBefore, @Nullable ChangeLog older) {
        this.revision = revision;
        this.digestBefore = digestBefore;
        this.changed = changed;
        this.older = older;
        this.depth = older == null ? 1 : older.depth + 1;
    }

    static ChangeLog of(long revision, InstanceKey[] changed, long digestBefore, @Nullable ChangeLog older) {
        return new ChangeLog(
                revision,
                changed,
                digestBefore,
                older != null && older.depth >= 2 * MAX_DEPTH ? older.newest(MAX_DEPTH) : older);
    }

    private ChangeLog newest(int count) {
        return new ChangeLog(
                revision, changed, digestBefore, count == 1 || older == null ? null : older.newest(count - 1));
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
