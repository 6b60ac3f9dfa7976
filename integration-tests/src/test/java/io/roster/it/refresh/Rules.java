// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.refresh;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.it.refresh.Setting.Kind;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/** What each report promises, for an application that has started with the content {@code started}. */
record Rules(List<Setting> settings, NewStarts newStarts, Content started) {

    /** The content that the application has last accepted, and what it does. */
    record Snapshot(Content content, Map<String, String> behavior) {}

    void checkRejected(Content content, Snapshot before, Map<String, String> behavior) {
        assertThat(newStarts.with(content).failure())
                .as("the failure of a start with rejected content")
                .isNotNull();
        assertThat(differences(behavior, before.behavior()))
                .as("changes despite the rejection")
                .isEmpty();
    }

    /** Without properties that need a restart, this is the rule for "applied". */
    void checkAccepted(Snapshot now, List<String> restartProperties) {
        List<Setting> named = restartProperties.stream().map(this::settingOf).toList();
        Content usable = now.content();
        for (Setting setting : named) {
            String key = setting.key();
            assertThat(setting.kind())
                    .as("the kind of %s, which needs a restart", key)
                    .isIn(Kind.STARTUP, Kind.LIBRARY);
            assertThat(now.content().get(key))
                    .as("%s, which needs a restart", key)
                    .isNotEqualTo(started.get(key));
            if (setting.kind() == Kind.LIBRARY && setting.unusableValues().contains(String.valueOf(usable.get(key)))) {
                usable = usable.with(key, started.get(key));
            }
        }
        NewStarts.Result expected = newStarts.with(usable);
        assertThat(expected.failure())
                .as("the failure of a start with accepted content")
                .isNull();
        Map<String, String> differences = differences(now.behavior(), expected.behavior());
        named.forEach(setting -> differences.remove(setting.effect()));
        assertThat(differences).as("differences from a new start").isEmpty();
    }

    /** Requests see the old or the new value. */
    void checkReads(Snapshot before, Map<String, String> next, Map<String, List<String>> notes) {
        for (String read : notes.getOrDefault("read", List.of())) {
            String[] pair = read.split("=", 2);
            assertThat(pair[1])
                    .as("%s during the refresh", pair[0])
                    .isIn(before.behavior().get(pair[0]), next.get(pair[0]));
        }
    }

    /** A bean is rebound only if one of its keys has changed, and Spring Cloud's events announce each new value. */
    void checkRefresh(Snapshot before, Snapshot now, Map<String, List<String>> notes) {
        Set<String> effects = differences(now.behavior(), before.behavior()).keySet();
        // A profile's file does not override an import in bootstrap.yml.
        List<Setting> changed = settings.stream()
                .filter(each -> each.kind() == Kind.REFRESHABLE
                        || (each.kind() == Kind.OVERRIDDEN && effects.contains(each.effect())))
                .filter(each -> !Objects.equals(
                        before.content().get(each.key()), now.content().get(each.key())))
                .toList();
        for (String bean : notes.getOrDefault("rebound", List.of())) {
            assertThat(changed)
                    .extracting(Setting::key)
                    .as("changed keys, since the bean %s was rebound", bean)
                    .anyMatch(key -> key.startsWith(bean + '.'));
        }
        for (Setting setting : changed) {
            if (effects.contains(setting.effect())) {
                assertThat(notes.get("changed"))
                        .as("EnvironmentChangeEvent for %s", setting.key())
                        .anyMatch(setting::covers);
                assertThat(notes).as("RefreshScopeRefreshedEvent").containsKey("refreshed");
            }
        }
    }

    private Setting settingOf(String property) {
        return settings.stream()
                .filter(each -> each.covers(property))
                .findFirst()
                .orElseThrow(() -> new AssertionError(property + " needs a restart, but is not read at startup"));
    }

    private static Map<String, String> differences(Map<String, String> actual, Map<String, String> expected) {
        Map<String, String> differences = new TreeMap<>();
        expected.forEach((name, value) -> {
            if (!value.equals(actual.get(name))) {
                differences.put(name, actual.get(name) + " (expected: " + value + ')');
            }
        });
        return differences;
    }
}
