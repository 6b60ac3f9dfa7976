// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

import io.roster.server.outcome.RegistryException;
import io.roster.server.text.ErrorText;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Which namespaces inherit from which. Immutable. */
public final class Lineage {

    public static final Lineage NONE = new Lineage(List.of());

    /** Each level costs one more lookup for each query. */
    private static final int MAX_LEVELS = 3;

    private static final int MAX_NAMED = 20;

    private final Map<String, String> parents = new TreeMap<>();
    private final Map<String, List<String>> ids = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    private final Map<String, List<String>> descendants = new HashMap<>();

    public Lineage(Collection<Namespace> namespaces) {
        namespaces.stream()
                .filter(each -> !each.parent().isEmpty())
                .forEach(each -> parents.put(each.id(), each.parent()));
        for (String id : parents.keySet()) {
            ids.computeIfAbsent(id, first -> new ArrayList<>()).add(id);
            withAncestors(id).stream()
                    .skip(1)
                    .forEach(ancestor -> descendants
                            .computeIfAbsent(ancestor, first -> new ArrayList<>())
                            .add(id));
        }
    }

    /** Whether no namespace inherits. */
    public boolean isEmpty() {
        return parents.isEmpty();
    }

    /** The sorted ids of the children that a text names without regard to case. The list must not be changed. */
    public List<String> spellings(String text) {
        return ids.getOrDefault(text, List.of());
    }

    public @Nullable String parentOf(String namespace) {
        return parents.get(namespace);
    }

    /** The namespaces in which a name is looked up: this one, its parent, and the parent of that. */
    public List<String> withAncestors(String namespace) {
        return Stream.iterate(namespace, Objects::nonNull, parents::get)
                .limit(MAX_LEVELS)
                .toList();
    }

    /** The children of a namespace, and theirs. The list must not be changed. */
    public List<String> descendants(String namespace) {
        return descendants.getOrDefault(namespace, List.of());
    }

    /** Visits each namespace that inherits differently than before, with each of its former and present ancestors. */
    public void forEachChanged(Lineage before, BiConsumer<String, String> visitor) {
        Set<String> all = new TreeSet<>(parents.keySet());
        all.addAll(before.parents.keySet());
        for (String id : all) {
            if (!withAncestors(id).equals(before.withAncestors(id))) {
                Stream.concat(withAncestors(id).stream(), before.withAncestors(id).stream())
                        .distinct()
                        .skip(1)
                        .forEach(ancestor -> visitor.accept(id, ancestor));
            }
        }
    }

    /** Throws FAILED_PRECONDITION if a namespace cannot get this parent. */
    public void checkParent(String id, String parent) {
        List<String> above = withAncestors(parent);
        String chain = id + " -> " + String.join(" -> ", above);
        if (above.contains(id)) {
            throw RegistryException.precondition("parent: " + parent + " would create a cycle: " + id + " -> "
                    + String.join(" -> ", above.subList(0, above.indexOf(id) + 1)));
        }
        int below = descendants(id).stream()
                .mapToInt(each -> withAncestors(each).indexOf(id))
                .max()
                .orElse(0);
        if (below + 1 + above.size() > MAX_LEVELS) {
            throw RegistryException.precondition("parent: " + chain + (below == 0 ? "" : ", with the children of " + id)
                    + " has too many levels (expected: at most " + MAX_LEVELS + ")");
        }
    }

    /** Throws FAILED_PRECONDITION if a namespace has children. */
    public void checkChildless(String id) {
        List<String> children = descendants(id).stream()
                .filter(each -> id.equals(parents.get(each)))
                .toList();
        if (!children.isEmpty()) {
            throw RegistryException.precondition(ErrorText.HAS_CHILDREN.of(
                    id,
                    children.stream().limit(MAX_NAMED).collect(Collectors.joining(", ")),
                    children.size() > MAX_NAMED ? " and " + (children.size() - MAX_NAMED) + " more" : ""));
        }
    }

    /** The first service that a lookup finds in a namespace or its ancestors, under its name in this namespace. */
    public @Nullable ServiceName nearest(String namespace, Function<String, @Nullable ServiceName> lookup) {
        ServiceName own = lookup.apply(namespace);
        String parent = own == null ? parents.get(namespace) : null;
        ServiceName inherited = parent == null ? null : nearest(parent, lookup);
        return inherited == null ? own : inherited.in(namespace);
    }
}
