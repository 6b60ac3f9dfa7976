// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.core.model.Lineage;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The parents that namespaces have, and had before. Immutable.
 *
 * @param changes the oldest first; all that came after {@code knownSinceMs}
 */
record PastParents(Lineage present, List<Change> changes, long knownSinceMs) {
    static final PastParents NONE = new PastParents(Lineage.NONE, List.of(), 0);

    /** Each namespace of a pull request takes two. */
    private static final int MAX_CHANGES = 1_000;

    record Change(long atMs, String namespace, @Nullable String before) {}

    PastParents with(Lineage next, long nowMs) {
        Set<Change> added = new LinkedHashSet<>();
        next.forEachChanged(present, (heir, ancestor) -> added.add(new Change(nowMs, heir, present.parentOf(heir))));
        List<Change> all = Stream.concat(changes.stream(), added.stream()).toList();
        int surplus = Math.max(0, all.size() - MAX_CHANGES);
        return new PastParents(
                next,
                List.copyOf(all.subList(surplus, all.size())),
                surplus == 0 ? knownSinceMs : all.get(surplus - 1).atMs());
    }

    @Nullable
    String parentAt(String namespace, long atMs) {
        String parent = present.parentOf(namespace);
        for (int i = changes.size() - 1; i >= 0 && changes.get(i).atMs() > atMs; i--) {
            Change change = changes.get(i);
            parent = change.namespace().equals(namespace) ? change.before() : parent;
        }
        return parent;
    }

    List<Long> times(Set<String> namespaces) {
        return changes.stream()
                .filter(change -> namespaces.contains(change.namespace()))
                .map(Change::atMs)
                .toList();
    }

    /** A namespace, and all that may have been its ancestors. */
    List<String> withAncestors(String namespace) {
        return reachable(
                namespace,
                each -> Stream.concat(
                        present.withAncestors(each).stream(),
                        changes.stream()
                                .filter(change -> change.namespace().equals(each))
                                .flatMap(change -> Stream.ofNullable(change.before()))));
    }

    /** A namespace, and all that may have been its descendants. */
    List<String> withDescendants(String namespace) {
        return reachable(
                namespace,
                each -> Stream.concat(
                        present.descendants(each).stream(),
                        changes.stream()
                                .filter(change -> each.equals(change.before()))
                                .map(Change::namespace)));
    }

    private static List<String> reachable(String first, Function<String, Stream<String>> next) {
        List<String> found = new ArrayList<>(List.of(first));
        Set<String> seen = new HashSet<>(found);
        for (int i = 0; i < found.size(); i++) {
            next.apply(found.get(i)).filter(seen::add).forEach(found::add);
        }
        return found;
    }
}
