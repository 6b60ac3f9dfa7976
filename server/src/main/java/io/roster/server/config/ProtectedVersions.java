// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import java.util.ArrayList;
import java.util.List;

/**
 * The versions that the history budget never drops. They count toward quotas instead. Like {@link HistorySize}, these
 * rules are part of the Raft log's format. Stateless; thread: any.
 *
 * <ul>
 *   <li>The latest change, and the versions in force.
 *   <li>The last stable version with other content, which a rollback restores.
 *   <li>The deletion and the last content of a deleted configuration. If nothing of it is in force, the budget may
 *       still drop it as a whole, and it counts toward no quota.
 *   <li>The last rollout, and all since the last publish: an apply must not repeat one that has failed.
 * </ul>
 */
final class ProtectedVersions {

    private ProtectedVersions() {}

    /** The entry without its other versions. */
    static ConfigEntry of(ConfigEntry entry) {
        if (entry.history().size() <= 1) {
            return entry;
        }
        ConfigVersion deletion = entry.deletion();
        long stable = deletion == null ? entry.currentRevision() : deletion.revision();
        long restorable = restorable(entry);
        long published = Math.max(entry.currentRevision(), entry.deletedRevision());
        Rollout last = entry.rollout();
        long firstRollout = last == null ? published : Math.min(published, last.revision());
        boolean mayNeedGray = last != null || !entry.grays().isEmpty();
        List<ConfigVersion> kept = new ArrayList<>();
        for (ConfigVersion version : entry.history()) {
            long revision = version.revision();
            if (!mayNeedGray && revision < Math.min(published, restorable)) {
                break;
            }
            boolean isNeededGray = !version.gray().isEmpty()
                    && (entry.isInForce(revision) || (revision >= firstRollout && Steps.isRolloutName(version.gray())));
            if (kept.isEmpty() || revision == stable || revision == restorable || isNeededGray) {
                kept.add(version);
            }
        }
        return entry.withHistory(kept);
    }

    /** The revision of the last stable content that is not in force, or 0. */
    private static long restorable(ConfigEntry entry) {
        ConfigVersion current = entry.current();
        for (ConfigVersion version : entry.history()) {
            if (version.gray().isEmpty()
                    && !version.isRemoval()
                    && (current == null || !version.digest().equals(current.digest()))) {
                return version.revision();
            }
        }
        return 0;
    }
}
