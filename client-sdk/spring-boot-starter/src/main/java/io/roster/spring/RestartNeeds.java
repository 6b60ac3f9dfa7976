// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring;

import io.roster.client.Config;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Finds the keys of each import whose values the application uses only after a restart. It compares with the start, not
 * with the last content, so a need lasts until the value changes back. One thread at a time.
 */
final class RestartNeeds {

    private static final Logger log = LoggerFactory.getLogger(RestartNeeds.class);

    private final ConfigurableApplicationContext context;
    private final @Nullable Refresher refresher;
    private final PropertyValues atStart;
    private final Map<ImportedConfig, Map<String, String>> valuesAtStart = new HashMap<>();

    /** The keys that each import had at the last check, and the removed ones whose values were still in use. */
    private Map<ImportedConfig, Set<String>> formerKeys = new HashMap<>();

    /**
     * Before the first refresh.
     *
     * @param refresher null if the application cannot refresh; then each changed key needs a restart
     */
    RestartNeeds(ConfigurableApplicationContext context, @Nullable Refresher refresher, List<ImportedConfig> imports) {
        this.context = context;
        this.refresher = refresher;
        atStart = new PropertyValues(context.getEnvironment());
        for (ImportedConfig each : imports) {
            Map<String, String> values = values(each);
            valuesAtStart.put(each, values);
            formerKeys.put(each, values.keySet());
        }
    }

    /** After the contents in use have changed. */
    Map<ImportedConfig, SortedSet<String>> find(List<ImportedConfig> imports) {
        Map<ImportedConfig, SortedSet<String>> needs = new HashMap<>();
        Map<ImportedConfig, Set<String>> keys = new HashMap<>();
        for (ImportedConfig each : imports) {
            Map<String, String> values = values(each);
            needs.put(each, changedKeys(valuesAtStart.getOrDefault(each, Map.of()), values));
            keys.put(each, new HashSet<>(values.keySet()));
        }
        if (refresher != null) {
            try {
                correctForRefresh(refresher, needs, keys);
            } catch (RuntimeException | LinkageError failure) {
                log.warn(
                        "cannot determine which changed properties need a restart, so all of them are"
                                + " reported as needing one: {}",
                        ConfigImports.withoutMessage(failure));
            }
        }
        formerKeys = keys;
        return needs;
    }

    /** Takes out the keys that the refresh has dealt with, and adds the removed ones whose values it has left. */
    private void correctForRefresh(
            Refresher refresh, Map<ImportedConfig, SortedSet<String>> needs, Map<ImportedConfig, Set<String>> keys) {
        List<ConfigurationPropertiesBean> beans = BindingChecks.propertiesBeans(context);
        List<ConfigurationPropertiesBean> rebound =
                beans.stream().filter(refresh::rebinds).toList();
        PropertyValues now = new PropertyValues(context.getEnvironment());
        Set<ConfigurationPropertyName> outdated = outdated(
                new StartupUses(
                        context,
                        beans.stream().filter(bean -> !rebound.contains(bean)).toList()),
                now);
        Leftovers leftovers = new Leftovers(context, rebound);
        needs.forEach((imported, changed) -> {
            Set<String> present = Objects.requireNonNull(keys.get(imported));
            List<String> left = formerKeys.getOrDefault(imported, Set.of()).stream()
                    .filter(key -> !present.contains(key) && now.property(key).value() == null && leftovers.has(key))
                    .toList();
            changed.removeIf(key -> !outdated.contains(PropertyValues.name(key)));
            changed.addAll(left);
            present.addAll(left);
        });
    }

    /** The properties behind each value that only the startup has read, and that is different now. */
    private Set<ConfigurationPropertyName> outdated(StartupUses uses, PropertyValues now) {
        Stream<ConfigurationPropertyName> ofKeys = Stream.concat(atStart.keys(), now.keys())
                .distinct()
                .filter(uses::includes)
                .flatMap(key -> originsIfDifferent(atStart.property(key), now.property(key)));
        Stream<ConfigurationPropertyName> ofTexts =
                uses.texts().stream().flatMap(text -> originsIfDifferent(atStart.text(text), now.text(text)));
        return Stream.concat(ofKeys, ofTexts).collect(Collectors.toSet());
    }

    private static Stream<ConfigurationPropertyName> originsIfDifferent(
            PropertyValues.Resolved one, PropertyValues.Resolved other) {
        return Objects.equals(one.value(), other.value())
                ? Stream.of()
                : Stream.concat(one.origins().stream(), other.origins().stream());
    }

    private static SortedSet<String> changedKeys(Map<String, String> one, Map<String, String> other) {
        return Stream.concat(one.keySet().stream(), other.keySet().stream())
                .filter(key -> !Objects.equals(one.get(key), other.get(key)))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Those of the content in use, without the documents for other profiles. */
    private Map<String, String> values(ImportedConfig imported) {
        ImportedConfig.Delivery used = imported.inUse();
        Config config = used == null ? null : used.config().orElse(null);
        return config == null
                ? Map.of()
                : ConfigFormats.activeValues(imported.toString(), config, context.getEnvironment());
    }
}
