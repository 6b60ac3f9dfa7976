// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.sync;

import static io.roster.server.core.model.OverrideFields.ENABLED;
import static io.roster.server.core.model.OverrideFields.WEIGHT;
import static io.roster.server.core.model.OverrideFields.isDisabled;

import com.google.common.collect.Sets;
import io.roster.server.core.model.AttributedOverride;
import io.roster.server.core.model.InstanceOverride;
import io.roster.server.core.model.OverrideFields;
import io.roster.server.migration.source.OverrideEdit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Finds out which values of one ephemeral instance were set in the source. Used by one thread at a time.
 *
 * <p>Nacos shows only the effect of an override. On a replica, that is whatever differs from its registration. On an
 * original it cannot be known, so values are copied as a precaution: those that stop traffic, and all of them just before
 * a redirect. The replica shows the truth after the move. Fields with the {@link OverrideMark} are never copied.
 *
 * <p>A value that was set here gives way only to a later change that was seen in the source and cannot be an expiry.
 */
final class OverrideMerge {
    private static final String NO_WEIGHT = "0.0";
    private static final String DEFAULT_WEIGHT = "1.0";

    private final OverrideMark mark;

    /** What the source showed at the last comparison. Without {@code enabled}, there was a gap since then. */
    private final Map<String, String> before = new HashMap<>();

    /** The values that were sent to the source and have not shown up; null for a removal. */
    private final Map<String, @Nullable String> sent = new HashMap<>();

    /** The source has lost the replica, and perhaps its override. Copies that it lacks are restored there. */
    private boolean mayBeLost;

    /** @param marked the fields whose values in the source come from this side */
    record Result(AttributedOverride override, Map<String, String> marked) {}

    OverrideMerge(OverrideMark mark) {
        this.mark = mark;
    }

    /** The copies for an instance whose client has just come here: what the source showed in addition. */
    static AttributedOverride onArrival(
            AttributedOverride stored, Map<String, String> original, Map<String, String> registered) {
        OverrideDraft draft = new OverrideDraft(stored);
        original.forEach((field, value) -> {
            if (!field.equals(ENABLED)) {
                draft.setCopy(field, value.equals(registered.get(field)) ? null : value);
            }
        });
        return draft.result();
    }

    /** The source will show another registration of the instance, or show it on another connection. */
    void onGap() {
        before.clear();
    }

    /** A weight that is left in the source from an earlier registration must not count as an operator's. */
    void onReplicaRemoved(Map<String, String> replica) {
        before.entrySet()
                .removeIf(each ->
                        !each.getKey().equals(WEIGHT) || !each.getValue().equals(replica.get(WEIGHT)));
    }

    void onLoss() {
        mayBeLost = true;
    }

    void onSending(List<OverrideEdit> edits, Map<String, String> shown) {
        sent.clear();
        for (OverrideEdit edit : edits) {
            if (edit instanceof OverrideEdit.SetTraffic traffic) {
                sent.putAll(OverrideFields.of(new InstanceOverride(traffic.isEnabled(), traffic.weight(), null)));
            } else if (edit instanceof OverrideEdit.PutMetadata put) {
                put.entries().forEach((key, value) -> sent.put(OverrideFields.metadata(key), value));
            } else if (edit instanceof OverrideEdit.RemoveMetadata remove) {
                remove.keys().forEach(key -> sent.put(OverrideFields.metadata(key), null));
            }
        }
        mayBeLost &= !edits.isEmpty();
        confirm(shown);
    }

    /** Notes the sent values that the source shows, so that they do not count as changes. */
    void confirm(Map<String, String> shown) {
        for (String field : List.copyOf(sent.keySet())) {
            String value = shown.get(field);
            // A removal may uncover a registered value.
            if (Objects.equals(value, sent.get(field)) || (sent.get(field) == null && isChanged(field, shown))) {
                sent.remove(field);
                before.compute(field, (same, former) -> before.containsKey(ENABLED) ? value : former);
            }
        }
    }

    boolean isConfirmed() {
        return sent.isEmpty();
    }

    /** The override with the present copies. Call {@link #onStored} once it is stored. */
    Result merge(AttributedOverride stored, InstanceSides sides) {
        OverrideDraft draft = new OverrideDraft(stored);
        Map<String, String> marked = mark.read(sides.shown());
        marked.putAll(
                mark.read(Map.of(OverrideMark.FIELD, Objects.requireNonNullElse(sent.get(OverrideMark.FIELD), ""))));
        for (String field : List.copyOf(marked.keySet())) {
            // Nacos's console writes the mark back, whereas an expiry removes it.
            if (isEdited(field, sides) && sides.shown().containsKey(OverrideMark.FIELD)) {
                marked.remove(field);
                draft.removeOwn(field);
            }
        }
        for (String field : Sets.difference(
                Sets.union(sides.shown().keySet(), stored.origins().copied()), marked.keySet())) {
            if (field.equals(ENABLED)) {
                mergeEnabled(draft, sides);
            } else if (!field.equals(OverrideMark.FIELD)) {
                mergeValue(draft, sides, field);
            }
        }
        return new Result(draft.result(), marked);
    }

    void onStored(Result result, InstanceSides sides) {
        before.clear();
        before.putAll(sides.shown());
        if (isDisabled(sides.replica())
                && !result.marked().containsKey(ENABLED)
                && !result.override().origins().isDisabledInSource()) {
            // An operator may disable it unnoticed. That shows when the replica is enabled again.
            before.put(ENABLED, "true");
        }
    }

    private void mergeEnabled(OverrideDraft draft, InstanceSides sides) {
        if (!isDisabled(sides.shown())) {
            if (!mayBeLost) {
                draft.onEnabledInSource();
            }
            return;
        }
        boolean isNew = before.containsKey(ENABLED) ? isChanged(ENABLED, sides.shown()) : !draft.isDisabledInSource();
        boolean hasReplacedOurs = mark.read(before).containsKey(ENABLED);
        if (hasReplacedOurs || (isNew && !isDisabled(sides.replica()))) {
            draft.onDisabledInSource();
        }
    }

    private void mergeValue(OverrideDraft draft, InstanceSides sides, String field) {
        String value = sides.shown().get(field);
        if (value != null
                && isEdited(field, sides)
                && !value.equals(draft.own(field))
                && !mayBeExpiry(sides, field, value)) {
            draft.removeOwn(field);
        }
        if (value != null && !value.equals(sides.registered().get(field)) && isOverride(draft, sides, field, value)) {
            draft.setCopy(field, value);
        } else if (!mayBeLost) {
            draft.setCopy(field, null);
        }
    }

    private boolean isOverride(OverrideDraft draft, InstanceSides sides, String field, String value) {
        boolean isCopied = value.equals(draft.copy(field));
        if (sides.hasOriginalThere()) {
            // A registration here, such as one in its grace period, hides the replica that would show an edit.
            boolean needsCopy = draft.copy(field) != null || isEdited(field, sides);
            return (field.equals(WEIGHT) && value.equals(NO_WEIGHT))
                    || (sides.registered().isEmpty() ? sides.isMoving() : needsCopy);
        }
        return isCopied
                || (isChanged(field, sides.shown())
                        && !value.equals(sides.replica().get(field)));
    }

    /** Whether the source would show this value if it had dropped the override. */
    private boolean mayBeExpiry(InstanceSides sides, String field, String value) {
        if (!sides.hasOriginalThere()) {
            return value.equals(sides.replica().get(field));
        }
        String replaced = mark.read(before).get(field);
        return replaced != null
                && (replaced.equals(OverrideMark.noted(field, value))
                        || (field.equals(WEIGHT) && value.equals(DEFAULT_WEIGHT)));
    }

    private boolean isChanged(String field, Map<String, String> shown) {
        return !Objects.equals(shown.get(field), before.get(field));
    }

    /** Whether it changed while the migration was watching. */
    private boolean isEdited(String field, InstanceSides sides) {
        return before.containsKey(ENABLED) && isChanged(field, sides.shown());
    }
}
