// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.sync;

import static io.roster.server.core.model.OverrideFields.ENABLED;
import static io.roster.server.core.model.OverrideFields.WEIGHT;
import static io.roster.server.core.model.OverrideFields.isDisabled;

import com.google.common.collect.Maps;
import io.roster.server.core.model.AttributedOverride;
import io.roster.server.core.model.MigrationMarks;
import io.roster.server.core.model.OverrideFields;
import io.roster.server.migration.source.OverrideEdit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/** Plans the requests that give the source the override and the drains of one instance, and that take them back. */
final class OverrideEdits {
    private final InstanceSides sides;
    private final Map<String, String> marked;
    private final Map<String, String> stored;
    private final boolean isDisabledInSource;

    /** The fields that were set here. */
    private final Map<String, String> own;

    /** What the source should show without them, and with them. */
    private final Map<String, String> base;

    private final Map<String, String> wanted;

    OverrideEdits(InstanceSides sides, OverrideMerge.Result merged) {
        AttributedOverride override = merged.override();
        this.sides = sides;
        this.marked = merged.marked();
        this.stored = withoutMarks(override.fields());
        this.isDisabledInSource = override.origins().isDisabledInSource();
        this.own = withoutMarks(override.withoutCopies());
        own.putAll(sides.drained());
        this.base = new HashMap<>(sides.hasOriginalThere() ? sides.shown() : sides.registered());
        if (sides.hasOriginalThere()) {
            base.putAll(marked);
            // A disabled original has a copy, unless an operator has removed it.
            base.put(ENABLED, "true");
        }
        base.putAll(Maps.filterKeys(stored, override.origins().copied()::contains));
        this.wanted = new HashMap<>(base);
        wanted.putAll(own);
    }

    /** The requests in their order; none if the source has all values. */
    List<OverrideEdit> plan(OverrideMark mark) {
        Map<String, String> shownMark = mark.read(sides.shown());
        if (sides.hasOriginalThere() && isDisabledInSource && isDisabled(wanted) && shownMark.isEmpty()) {
            // Its application may have registered it as disabled. An override would keep it so.
            return List.of();
        }
        Map<String, String> nextMark = fieldsToMark();
        Map<String, String> put = metadataToPut(nextMark.keySet());
        Set<String> removed = metadataToRemove();
        boolean isTrafficDifferent = differs(ENABLED) || differs(WEIGHT);
        boolean needsOverride =
                isDisabled(own) || isTrafficDifferent || !marked.isEmpty() || !nextMark.isEmpty() || !put.isEmpty();
        if (isDisabled(wanted) && !isDisabledInSource && needsOverride) {
            nextMark.put(ENABLED, "true");
        }

        if (nextMark.isEmpty() && !shownMark.isEmpty()) {
            removed.add(MigrationMarks.OVERRIDE);
        } else if (!nextMark.equals(shownMark)) {
            put.put(MigrationMarks.OVERRIDE, mark.write(nextMark));
        }

        List<OverrideEdit> edits = new ArrayList<>();
        boolean mayCreateOverride = shownMark.isEmpty() && !(put.isEmpty() && removed.isEmpty());
        if (isTrafficDifferent || mayCreateOverride || !shownMark.keySet().containsAll(nextMark.keySet())) {
            edits.add(new OverrideEdit.SetTraffic(
                    !isDisabled(wanted), Double.parseDouble(Objects.requireNonNull(wanted.get(WEIGHT)))));
        }
        if (!put.isEmpty()) {
            edits.add(new OverrideEdit.PutMetadata(put));
        }
        if (!removed.isEmpty()) {
            edits.add(new OverrideEdit.RemoveMetadata(removed));
        }
        return edits;
    }

    /** A tool that writes all values back also overrides the marks of a replica. */
    private static Map<String, String> withoutMarks(Map<String, String> fields) {
        Map<String, String> rest = new HashMap<>(fields);
        MigrationMarks.ADDED.forEach(key -> rest.remove(OverrideFields.metadata(key)));
        rest.remove(OverrideMark.FIELD);
        return rest;
    }

    private Map<String, String> fieldsToMark() {
        Map<String, String> fields = new HashMap<>();
        own.forEach((field, value) -> {
            if (!field.equals(ENABLED) && (marked.containsKey(field) || !value.equals(base.get(field)))) {
                String replaced = OverrideMark.noted(field, base.getOrDefault(field, ""));
                fields.put(field, sides.hasOriginalThere() ? marked.getOrDefault(field, replaced) : replaced);
            }
        });
        return fields;
    }

    private Map<String, String> metadataToPut(Set<String> nextMark) {
        return stored.entrySet().stream()
                .filter(each -> OverrideFields.isMetadata(each.getKey()))
                .filter(each -> differs(each.getKey())
                        || (nextMark.contains(each.getKey()) && !marked.containsKey(each.getKey())))
                .collect(Collectors.toMap(
                        each -> OverrideFields.key(each.getKey()),
                        Map.Entry::getValue,
                        (first, same) -> first,
                        HashMap::new));
    }

    /**
     * Returns the keys that this side no longer overrides, and those that hide a new registration here. If an operator
     * has removed a copied override, it also returns the registered keys that Nacos's console has saved in it.
     */
    private Set<String> metadataToRemove() {
        boolean isReset = !sides.hasOriginalThere()
                && stored.isEmpty()
                && own.isEmpty()
                && marked.isEmpty()
                && (differs(ENABLED) || differs(WEIGHT));
        return sides.shown().keySet().stream()
                .filter(field -> OverrideFields.isMetadata(field)
                        && !field.equals(OverrideMark.FIELD)
                        && !stored.containsKey(field))
                .filter(field -> isReset
                        || marked.containsKey(field)
                        || (differs(field)
                                && !Objects.equals(
                                        sides.shown().get(field),
                                        sides.replica().get(field))))
                .map(OverrideFields::key)
                .collect(Collectors.toCollection(HashSet::new));
    }

    private boolean differs(String field) {
        return !Objects.equals(wanted.get(field), sides.shown().get(field));
    }
}
