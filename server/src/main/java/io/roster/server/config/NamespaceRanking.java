// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;

/**
 * Chooses what the history budget drops next: in the largest namespace, the largest group; there, the largest history,
 * and when no old version is left, the configuration that was deleted first. Only what can be dropped counts. This
 * choice is part of the Raft log's format. Not thread-safe.
 */
final class NamespaceRanking {

    private final SizeRanking<String> namespaces = new SizeRanking<>();
    private final Map<String, SizeRanking<String>> groupsByNamespace = new HashMap<>();
    private final Map<HistoryLosses.Group, Contents> contentsByGroup = new HashMap<>();

    private static final class Contents {
        final SizeRanking<ConfigKey> histories = new SizeRanking<>();
        final NavigableSet<OldVersions.Droppable> deleted = new TreeSet<>(
                Comparator.comparingLong(OldVersions.Droppable::revision).thenComparing(OldVersions.Droppable::key));
    }

    /** Adds a configuration or, with the sign -1, removes it. */
    void add(OldVersions.Droppable config, int sign) {
        ConfigKey key = config.key();
        HistorySize all = config.old().plus(1, config.deleted());
        namespaces.add(key.namespace(), sign, all);

        SizeRanking<String> groups = groupsByNamespace.computeIfAbsent(key.namespace(), absent -> new SizeRanking<>());
        groups.add(key.group(), sign, all);
        if (groups.isEmpty()) {
            groupsByNamespace.remove(key.namespace());
        }

        HistoryLosses.Group group = HistoryLosses.Group.of(key);
        Contents contents = contentsByGroup.computeIfAbsent(group, absent -> new Contents());
        contents.histories.add(key, sign, config.old());
        if (sign < 0) {
            contents.deleted.remove(config);
        } else if (!config.deleted().equals(HistorySize.ZERO)) {
            contents.deleted.add(config);
        }
        if (contents.histories.isEmpty() && contents.deleted.isEmpty()) {
            contentsByGroup.remove(group);
        }
    }

    /** It must not be empty. */
    ConfigKey next(boolean isForDisk) {
        String namespace = namespaces.largest(isForDisk);
        String group = Objects.requireNonNull(groupsByNamespace.get(namespace)).largest(isForDisk);
        Contents contents = Objects.requireNonNull(contentsByGroup.get(new HistoryLosses.Group(namespace, group)));
        return contents.histories.isEmpty() ? contents.deleted.first().key() : contents.histories.largest(isForDisk);
    }
}
