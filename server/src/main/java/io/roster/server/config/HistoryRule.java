// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Which versions of a configuration the {@link HistoryLimits} keep. Each command names its rule, and every member must
 * replay it with the same result, so a released rule never changes. Stateless; thread: any.
 */
public enum HistoryRule {

    /** Only in old commands: a version ages from its publication. */
    FROM_PUBLICATION,

    /** Only in old commands: the same, but a deleted version ages from its deletion. */
    FROM_PUBLICATION_OR_DELETION,

    /**
     * A version ages from the change that ended it, and a removal from its own time. The limit on the number of versions
     * spares the last two stable contents, which a rollback restores, unless it allows no earlier version at all.
     */
    FROM_END;

    /**
     * The versions that are not too many or too old, and those in force. An owned entry remembers its removal.
     *
     * @param oldestMs what ages from an earlier time is too old
     */
    List<ConfigVersion> kept(ConfigEntry entry, int maxVersions, long oldestMs) {
        List<ConfigVersion> kept = new ArrayList<>(entry.history().size());
        ConfigVersion deletion = this == FROM_PUBLICATION ? null : entry.deletion();
        Set<Long> undoable = deletion != null && deletion.change().atMs() >= oldestMs
                ? Set.of(deletion.revision(), entry.deletedRevision())
                : Set.of();
        Collection<Long> restorable = this == FROM_END && maxVersions > 1 ? lastTwoContents(entry) : Set.of();
        Map<String, ConfigVersion> successors = new HashMap<>();
        for (ConfigVersion version : entry.history()) {
            long sinceMs = version.change().atMs();
            if (this == FROM_END) {
                ConfigVersion successor = successors.put(version.gray(), version);
                if (!version.isRemoval()) {
                    // A promotion publishes the content before it records the end of the rollout's version.
                    ConfigVersion end = successor == null ? entry.history().get(0) : successor;
                    sinceMs = Math.max(sinceMs, end.change().atMs());
                }
            }
            boolean hasRoom = kept.size() < maxVersions || restorable.contains(version.revision());
            if ((hasRoom && sinceMs >= oldestMs)
                    || (kept.isEmpty() && entry.ownership() != null)
                    || entry.isInForce(version.revision())
                    || undoable.contains(version.revision())) {
                kept.add(version);
            }
        }
        return List.copyOf(kept);
    }

    /** The newest revision of each. A deleted configuration needs both, because its content may be published again. */
    private static Collection<Long> lastTwoContents(ConfigEntry entry) {
        Map<ContentDigest, Long> revisions = new HashMap<>();
        for (ConfigVersion version : entry.history()) {
            if (revisions.size() < 2 && version.gray().isEmpty() && !version.isRemoval()) {
                revisions.putIfAbsent(version.digest(), version.revision());
            }
        }
        return revisions.values();
    }
}
