// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.imports;

import io.roster.client.Config;
import io.roster.spring.internal.environment.PropertyValues;
import io.roster.spring.internal.setup.Advice;
import io.roster.spring.internal.setup.RosterProperties.CiphertextPolicy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.StreamSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;

/** Finds the sealed values that the server has not decrypted, and that the application would take for its passwords. */
public record Ciphertext(ConfigurableEnvironment environment, CiphertextPolicy policy) {

    private static final Logger log = LoggerFactory.getLogger(Ciphertext.class);

    private static final String PREFIX = "roster-sealed.v1.";

    /** Its message has only names, so operators may always see it. */
    static final class FoundException extends IllegalStateException {

        private static final long serialVersionUID = 1L;

        private FoundException(String message) {
            super(message);
        }
    }

    static String describe(List<String> keys) {
        return "ciphertext in " + String.join(", ", keys)
                + ", because the application lacks the secrets grant to decrypt sealed values";
    }

    /**
     * Throws if the contents in use have ciphertext that the policy forbids. All are checked, because a change of one may
     * uncover a key of another.
     */
    public void check(List<ImportedConfig> imports) {
        check(imports, sources());
    }

    /** The same for the property sources that a refresh is about to use. They may have further imports. */
    public void check(List<ImportedConfig> imports, List<PropertySource<?>> sources) {
        for (ImportedConfig each : imports) {
            List<String> keys = isForbidden(each, policy) ? keys(each, imports, sources) : List.of();
            if (!keys.isEmpty()) {
                throw denial(each, describe(keys));
            }
        }
    }

    /** For an import without an application, so that nothing knows which of its keys are used. */
    static void checkWhole(ImportedConfig imported, CiphertextPolicy policy) {
        if (lacksGrant(imported) && isForbidden(imported, policy)) {
            throw denial(imported, "sealed values, and the application lacks the secrets grant to decrypt them");
        }
    }

    private static boolean isForbidden(ImportedConfig imported, CiphertextPolicy policy) {
        return policy == CiphertextPolicy.FAIL || (policy == CiphertextPolicy.DENY && lacksGrant(imported));
    }

    private static boolean lacksGrant(ImportedConfig imported) {
        ImportedConfig.Delivery used = imported.inUse();
        return used != null && used.acknowledgement().lacksSecretsGrant();
    }

    private static FoundException denial(ImportedConfig imported, String found) {
        return Advice.add(
                new FoundException("PERMISSION_DENIED: " + imported + " has " + found + " (\"secrets\": true)"),
                Advice.forCiphertext(imported.name()));
    }

    /** Marks the imports that have ciphertext, and returns the keys that had none before. */
    Set<String> mark(List<ImportedConfig> imports) {
        Set<String> added = new TreeSet<>();
        for (ImportedConfig each : imports) {
            List<String> keys = policy == CiphertextPolicy.IGNORE ? List.of() : keys(each, imports, sources());
            if (!keys.isEmpty() && !keys.equals(each.sealedProperties())) {
                log.warn("{} has {}. {}", each, describe(keys), Advice.forCiphertext(each.name()));
            }
            keys.stream().filter(key -> !each.sealedProperties().contains(key)).forEach(added::add);
            each.setSealedProperties(keys);
        }
        return added;
    }

    /** The same after a change. It is also marked for the keys that it has uncovered, so that no rollout spreads it. */
    public void mark(List<ImportedConfig> imports, ImportedConfig changed) {
        Set<String> keys = mark(imports);
        keys.addAll(changed.sealedProperties());
        changed.setSealedProperties(List.copyOf(keys));
    }

    /** Without comments, the documents for other profiles, and the keys that another source overrides. */
    private List<String> keys(ImportedConfig imported, List<ImportedConfig> imports, List<PropertySource<?>> sources) {
        if (!lacksGrant(imported)
                && inUse(imported)
                        .filter(config -> config.content().contains(PREFIX))
                        .isEmpty()) {
            return List.of();
        }
        Iterable<ConfigurationPropertySource> overriding =
                ConfigurationPropertySources.from(preceding(imported, sources).stream()
                        .<PropertySource<?>>map(source -> current(source, imports))
                        .toList());
        return values(imported).entrySet().stream()
                .filter(entry -> entry.getValue().contains(PREFIX))
                .map(Map.Entry::getKey)
                .filter(key -> StreamSupport.stream(overriding.spliterator(), false)
                        .noneMatch(source -> source.getConfigurationProperty(PropertyValues.name(key)) != null))
                .sorted()
                .toList();
    }

    /** Until the refresh, the environment has the former content of a changed import. */
    private PropertySource<?> current(PropertySource<?> source, List<ImportedConfig> imports) {
        for (ImportedConfig each : imports) {
            if (each.owns(source)) {
                return new MapPropertySource(source.getName(), Map.<String, Object>copyOf(values(each)));
            }
        }
        return source;
    }

    private Map<String, String> values(ImportedConfig imported) {
        return inUse(imported)
                .map(config -> ConfigFormats.activeValues(imported.toString(), config, environment))
                .orElse(Map.of());
    }

    private static Optional<Config> inUse(ImportedConfig imported) {
        return Optional.ofNullable(imported.inUse()).flatMap(ImportedConfig.Delivery::config);
    }

    private List<PropertySource<?>> sources() {
        return environment.getPropertySources().stream().toList();
    }

    /** None if the import is not in the environment yet, because its place is not known then. */
    private static List<PropertySource<?>> preceding(ImportedConfig imported, List<PropertySource<?>> all) {
        return all.stream().anyMatch(imported::owns)
                ? all.stream().takeWhile(source -> !imported.owns(source)).toList()
                : List.of();
    }
}
