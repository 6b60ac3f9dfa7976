// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The metadata view of drains and traffic rules: a drain is an override with a mark in its metadata, and a rule is
 * metadata of the service. The APIs and a source registry show this view, and stored data may have it until its next
 * change.
 *
 * <p>The Raft log is applied with these methods, so their results must never change. Stateless; thread: any.
 */
public final class MetadataView {

    private static final String MARK = "roster.drained.";

    /** The mark of an override that said {@code enabled} before the first drain. */
    private static final String WAS_ENABLED = "roster.drained-was-enabled";

    /** The value that removes a rule. */
    public static final String OFF = "off";

    private MetadataView() {}

    /** The drains that have marked an override. */
    public static List<Drain> drainsIn(@Nullable InstanceOverride marked) {
        if (marked == null || !Boolean.FALSE.equals(marked.enabled())) {
            return List.of();
        }
        return Stream.of(Drain.By.APP, Drain.By.IP, Drain.By.ZONE)
                .flatMap(by -> Stream.ofNullable(metadata(marked).get(MARK + by.word()))
                        .map(value -> new Drain.Selector(by, value)))
                .map(selector -> Drain.of(selector, Drain.Scope.ALL))
                .toList();
    }

    /** An override as it was before drains marked it; null if there was none. */
    public static @Nullable InstanceOverride withoutDrains(@Nullable InstanceOverride marked) {
        if (marked == null || drainsIn(marked).isEmpty()) {
            return marked;
        }
        InstanceOverride rest = withoutMarks(marked);
        InstanceOverride own = new InstanceOverride(
                metadata(marked).containsKey(WAS_ENABLED) ? Boolean.TRUE : null,
                rest.weight(),
                metadata(rest).isEmpty() ? null : rest.metadata());
        return own.equals(InstanceOverride.NONE) ? null : own;
    }

    /** Whether a metadata key of an override describes a drain. */
    public static boolean isMark(String key) {
        return key.startsWith(MARK) || key.equals(WAS_ENABLED);
    }

    /** The values of a request without the marks that its sender has read and sent back. */
    public static InstanceOverride withoutMarks(InstanceOverride values) {
        Map<String, String> rest = new HashMap<>(metadata(values));
        return rest.keySet().removeIf(MetadataView::isMark)
                ? new InstanceOverride(values.enabled(), values.weight(), rest)
                : values;
    }

    /** One override with the effect of an operator's own and of drains. */
    public static InstanceOverride override(@Nullable InstanceOverride own, List<Drain> drains) {
        InstanceOverride all = own == null ? InstanceOverride.NONE : own;
        Map<String, String> marked = new HashMap<>(metadata(withoutMarks(all)));
        if (Boolean.TRUE.equals(all.enabled())) {
            marked.put(WAS_ENABLED, "true");
        }
        for (Drain drain : drains) {
            if (drain.isSingle()) {
                all = all.patchedWith(
                        drain.keepsListed()
                                ? new InstanceOverride(null, 0.0, null)
                                : new InstanceOverride(false, null, null));
            } else {
                marked.put(MARK + drain.selector().by().word(), drain.selector().text());
                all = all.patchedWith(new InstanceOverride(false, null, marked));
            }
        }
        return all;
    }

    /** Whether a log entry that sets these values ends a drain. */
    public static boolean ends(InstanceOverride patch, Drain drain) {
        return drain.isSingle()
                && !drain.isHeld()
                && (drain.keepsListed()
                        ? patch.weight() != null && patch.weight() > 0
                        : Boolean.TRUE.equals(patch.enabled()));
    }

    private static Map<String, String> metadata(InstanceOverride override) {
        return Objects.requireNonNullElse(override.metadata(), Map.of());
    }

    /** The rules that metadata names, as {@link TrafficPolicy#with} takes them. */
    public static Map<TrafficPolicy.Rule, String> rulesIn(@Nullable Map<String, String> metadata) {
        Map<TrafficPolicy.Rule, String> rules = new HashMap<>();
        for (TrafficPolicy.Rule rule : TrafficPolicy.Rule.values()) {
            String value = metadata == null ? null : metadata.get(rule.key());
            if (value != null) {
                rules.put(rule, value.equals(OFF) ? "" : value);
            }
        }
        return rules;
    }

    /** The same for metadata that replaces all rules: those that it omits are off. */
    public static Map<TrafficPolicy.Rule, String> allRulesIn(Map<String, String> metadata) {
        Map<TrafficPolicy.Rule, String> rules = rulesIn(metadata);
        Stream.of(TrafficPolicy.Rule.values()).forEach(rule -> rules.putIfAbsent(rule, ""));
        return rules;
    }

    public static Map<String, String> withoutRules(Map<String, String> metadata) {
        Map<String, String> rest = new HashMap<>(metadata);
        Stream.of(TrafficPolicy.Rule.values()).forEach(rule -> rest.remove(rule.key()));
        return rest;
    }

    /** Moves rules from the metadata to the policy. A service that had only rules there is not a declared one. */
    public static ServiceSettings typed(ServiceSettings stored) {
        Map<String, String> metadata = stored.declared();
        if (metadata == null || rulesIn(metadata).isEmpty()) {
            return stored;
        }
        Map<String, String> rest = withoutRules(metadata);
        TrafficPolicy policy = stored.policy().with(rulesIn(metadata));
        boolean hasOnlyRules = rest.isEmpty() && stored.selector().isEmpty() && !policy.isEmpty();
        return stored.declaredWith(hasOnlyRules ? null : rest, stored.selector())
                .withPolicy(policy);
    }

    /** Moves rules from the policy to the metadata. */
    public static ServiceSettings settings(ServiceSettings typed) {
        if (typed.policy().isEmpty()) {
            return typed;
        }
        Map<String, String> metadata = new HashMap<>(Objects.requireNonNullElse(typed.declared(), Map.of()));
        typed.policy().written().forEach((rule, value) -> metadata.putIfAbsent(rule.key(), value));
        return typed.declaredWith(metadata, typed.selector()).withPolicy(TrafficPolicy.NONE);
    }
}
