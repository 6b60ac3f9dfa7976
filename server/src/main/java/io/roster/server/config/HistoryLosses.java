// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What the history budget has dropped, by namespace and group. Not thread-safe. */
public final class HistoryLosses {

    private static final int SHOWN_GROUPS = 3;

    /** Further groups count together. */
    private static final int MAX_GROUPS = 1_000;

    private static final Group OTHERS = new Group("", "");

    private final Map<Group, Loss> byGroup = new HashMap<>();
    private boolean isForMemory;

    record Group(String namespace, String group) {

        static Group of(ConfigKey key) {
            return new Group(key.namespace(), key.group());
        }

        @Override
        public String toString() {
            return equals(OTHERS) ? "other groups" : "group " + group + " of namespace " + namespace;
        }
    }

    private record Loss(long versions, long deleted) {

        Loss plus(Loss other) {
            return new Loss(versions + other.versions, deleted + other.deleted);
        }

        @Override
        public String toString() {
            return Stream.of(counted(versions, "old version"), counted(deleted, "deleted configuration"))
                    .filter(text -> !text.isEmpty())
                    .collect(Collectors.joining(" and "));
        }

        private static String counted(long count, String noun) {
            if (count == 0) {
                return "";
            }
            return count + " " + noun + (count == 1 ? "" : "s");
        }
    }

    void add(ConfigKey key, long versions, long deleted, boolean isForDisk) {
        add(Group.of(key), new Loss(versions, deleted));
        isForMemory |= !isForDisk;
    }

    /** Adds later losses. */
    public void add(HistoryLosses more) {
        more.byGroup.forEach(this::add);
        isForMemory |= more.isForMemory;
    }

    private void add(Group group, Loss loss) {
        byGroup.merge(byGroup.size() < MAX_GROUPS || byGroup.containsKey(group) ? group : OTHERS, loss, Loss::plus);
    }

    public boolean isEmpty() {
        return byGroup.isEmpty();
    }

    /** Whether the memory was exceeded, rather than only the disk. */
    public boolean isForMemory() {
        return isForMemory;
    }

    /** Such as {@code group G of namespace test: 3 old versions}, the largest losses first. */
    @Override
    public String toString() {
        List<Map.Entry<Group, Loss>> sorted = byGroup.entrySet().stream()
                .sorted(Comparator.comparingLong((Map.Entry<Group, Loss> each) ->
                                -each.getValue().versions() - each.getValue().deleted())
                        .thenComparing(each -> each.getKey().toString()))
                .toList();
        Stream<String> shown = sorted.stream().limit(SHOWN_GROUPS).map(each -> each.getKey() + ": " + each.getValue());
        Stream<String> rest = sorted.stream()
                .skip(SHOWN_GROUPS)
                .map(Map.Entry::getValue)
                .reduce(Loss::plus)
                .map(loss -> OTHERS + ": " + loss)
                .stream();
        return Stream.concat(shown, rest).collect(Collectors.joining("; "));
    }
}
