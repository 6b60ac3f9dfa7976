// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.report;

import io.roster.client.UnusedProperties;
import io.roster.spring.internal.environment.PropertyValues;
import io.roster.spring.internal.environment.Sources;
import io.roster.spring.internal.imports.ConfigFormats;
import io.roster.spring.internal.imports.ConfigImports;
import io.roster.spring.internal.imports.ImportedConfig;
import io.roster.spring.internal.refresh.Conditions;
import io.roster.spring.internal.refresh.Refresher;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.function.SingletonSupplier;

/**
 * Finds the keys of each import whose values the application may not use: it may need a restart for them, or another
 * source overrides them. The former is reported until the value is that of the start again. One thread at a time.
 */
final class UnusedValues {
    private static final Logger log = LoggerFactory.getLogger(UnusedValues.class);
    private static final ConfigurationPropertyName NESTED_IMPORTS = PropertyValues.name("spring.config.import");

    private final ConfigurableApplicationContext context;
    private final @Nullable Refresher refresher;
    private final ConfigImports imports;
    private final PropertyValues atStart;
    private final Supplier<Conditions> conditions;
    private final Map<ImportedConfig, Map<String, String>> valuesAtStart = new HashMap<>();

    /** The keys that each import had at the last check, and the removed ones whose values were still in use. */
    private final Map<ImportedConfig, Set<String>> formerKeys = new HashMap<>();

    /**
     * Before the first refresh.
     *
     * @param refresher null if the application cannot refresh; then each changed key needs a restart
     */
    UnusedValues(ConfigurableApplicationContext context, @Nullable Refresher refresher, ConfigImports imports) {
        this.context = context;
        this.refresher = refresher;
        this.imports = imports;
        atStart = new PropertyValues(context.getEnvironment().getPropertySources());
        conditions = SingletonSupplier.of(() -> Conditions.of(context));
        imports.all().forEach(each -> valuesAtStart.put(each, values(each, each.inUse())));
        valuesAtStart.forEach((each, values) -> formerKeys.put(each, new HashSet<>(values.keySet())));
    }

    PropertyValues atStart() {
        return atStart;
    }

    /** All keys of an import that were overridden at the start, with their sources. */
    Map<String, String> overriddenAtStart(ImportedConfig imported) {
        Map<String, String> values = valuesAtStart.getOrDefault(imported, Map.of());
        return overridden(imported, values.keySet(), values, atStart);
    }

    /** After the contents in use have changed. */
    Map<ImportedConfig, UnusedProperties> find() {
        PropertyValues now = new PropertyValues(context.getEnvironment().getPropertySources());
        Map<ImportedConfig, Map<String, String>> contents = new HashMap<>();
        imports.all().forEach(each -> contents.put(each, values(each, each.inUse())));
        Predicate<ConfigurationPropertyName> isOutdated = outdated(now, contents);
        Set<ConfigurationPropertyName> ofDestroyedBeans =
                refresher == null ? Set.of() : refresher.destroyed().keys();
        Map<ImportedConfig, UnusedProperties> reports = new HashMap<>();
        contents.forEach((imported, values) -> {
            Set<String> needRestart = leftovers(imported, values.keySet());
            changedSinceStart(imported, values).stream()
                    .filter(key -> isOutdated.test(whole(key)))
                    .filter(key -> whole(key).equals(NESTED_IMPORTS)
                            || now.overriding(PropertyValues.name(key), imported::owns)
                                    .isEmpty())
                    .forEach(needRestart::add);
            values.keySet().stream()
                    .filter(key -> PropertyValues.covers(ofDestroyedBeans, PropertyValues.name(key)))
                    .forEach(needRestart::add);
            Set<String> changed = changedKeys(values(imported, imported.stable()), values);
            boolean isInherited = !needRestart.isEmpty() && Collections.disjoint(wholes(needRestart), wholes(changed));
            reports.put(
                    imported,
                    new UnusedProperties(
                            List.copyOf(needRestart), isInherited, overridden(imported, changed, values, now)));
        });
        formerKeys.keySet().retainAll(contents.keySet());
        return reports;
    }

    private Set<String> leftovers(ImportedConfig imported, Set<String> present) {
        Set<ConfigurationPropertyName> left = refresher == null ? Set.of() : refresher.leftovers();
        Set<String> keys = formerKeys.computeIfAbsent(imported, added -> new HashSet<>());
        keys.removeIf(key -> !PropertyValues.covers(left, PropertyValues.name(key)));
        Set<String> removed = new TreeSet<>(keys);
        keys.addAll(present);
        return removed;
    }

    /** A key counts as used if the other source has the same value. */
    private static Map<String, String> overridden(
            ImportedConfig imported, Set<String> keys, Map<String, String> values, PropertyValues now) {
        Map<String, String> sources = new TreeMap<>();
        for (String key : keys) {
            ConfigurationPropertyName name = PropertyValues.name(key);
            String own = values.get(key);
            // Spring reads these from each source by itself.
            if (!key.startsWith("spring.config.")) {
                now.overriding(name, imported::owns)
                        .filter(source -> own == null
                                || now.isReplaced(name)
                                || !Objects.equals(
                                        now.text(own).value(),
                                        now.property(name).value()))
                        .ifPresent(source -> sources.put(key, Sources.shortName(source)));
            }
        }
        return sources;
    }

    private Predicate<ConfigurationPropertyName> outdated(
            PropertyValues now, Map<ImportedConfig, Map<String, String>> contents) {
        if (refresher == null) {
            return name -> true;
        }
        try {
            StartupUses uses = new StartupUses(context, refresher, imports.startup(), atStart, conditions.get());
            List<Set<ConfigurationPropertyName>> differences = differences(uses, now);
            Set<ConfigurationPropertyName> changed = new HashSet<>();
            contents.forEach((each, values) -> {
                if (valuesAtStart.containsKey(each)) {
                    changed.addAll(wholes(changedSinceStart(each, values)));
                }
            });
            Set<ConfigurationPropertyName> outdated = new HashSet<>();
            for (Set<ConfigurationPropertyName> origins : differences) {
                outdated.addAll(origins);
                // No changed key explains this one, so it may have come or gone with a whole import.
                if (Collections.disjoint(origins, changed)) {
                    outdated.add(NESTED_IMPORTS);
                }
            }
            return outdated::contains;
        } catch (RuntimeException | LinkageError failure) {
            log.warn(
                    "cannot determine which changed properties need a restart, so all of them may" + " need one: {}",
                    ConfigImports.withoutMessage(failure));
            return name -> true;
        }
    }

    /** For each value that only the startup has read and that is different now, the properties behind it. */
    private List<Set<ConfigurationPropertyName>> differences(StartupUses uses, PropertyValues now) {
        Stream<Set<ConfigurationPropertyName>> ofKeys = Stream.concat(atStart.names().stream(), now.names().stream())
                .distinct()
                .filter(uses::includes)
                .map(name -> atStart.isReplaced(name) == now.isReplaced(name)
                        ? originsIfDifferent(atStart.property(name), now.property(name))
                        : Set.of(PropertyValues.whole(name)));
        Stream<Set<ConfigurationPropertyName>> ofTexts =
                uses.texts().stream().map(text -> originsIfDifferent(atStart.text(text), now.text(text)));
        return Stream.concat(ofKeys, ofTexts)
                .filter(origins -> !origins.isEmpty())
                .toList();
    }

    private static Set<ConfigurationPropertyName> originsIfDifferent(
            PropertyValues.Resolved one, PropertyValues.Resolved other) {
        return Objects.equals(one.value(), other.value())
                ? Set.of()
                : Stream.concat(one.origins().stream(), other.origins().stream())
                        .map(PropertyValues::whole)
                        .collect(Collectors.toSet());
    }

    private Set<String> changedSinceStart(ImportedConfig imported, Map<String, String> values) {
        return changedKeys(valuesAtStart.getOrDefault(imported, Map.of()), values);
    }

    private static Set<String> changedKeys(Map<String, String> one, Map<String, String> other) {
        return Stream.concat(one.keySet().stream(), other.keySet().stream())
                .filter(key -> !Objects.equals(one.get(key), other.get(key)))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static ConfigurationPropertyName whole(String key) {
        return PropertyValues.whole(PropertyValues.name(key));
    }

    private static Set<ConfigurationPropertyName> wholes(Collection<String> keys) {
        return keys.stream().map(UnusedValues::whole).collect(Collectors.toSet());
    }

    /** Without the documents for other profiles. */
    private Map<String, String> values(ImportedConfig imported, ImportedConfig.@Nullable Delivery delivery) {
        return Optional.ofNullable(delivery)
                .flatMap(ImportedConfig.Delivery::config)
                .map(config -> ConfigFormats.activeValues(imported.toString(), config, context.getEnvironment()))
                .orElse(Map.of());
    }
}
