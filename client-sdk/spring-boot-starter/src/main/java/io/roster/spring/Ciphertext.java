// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring;

import io.roster.client.Config;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.StreamSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertySource;

/** Finds the sealed values that the server has not decrypted, and that the application would take for its passwords. */
record Ciphertext(ConfigurableEnvironment environment, Policy policy) {

    private static final Logger log = LoggerFactory.getLogger(Ciphertext.class);

    private static final String PREFIX = "roster-sealed.v1.";

    /** The values of {@code roster.config.ciphertext}. */
    enum Policy {
        /** The application uses the content, but logs a warning and reports it as rejected. */
        WARN,
        /** The start fails; a running application keeps its values. */
        FAIL,
        IGNORE
    }

    /** Its message has only names, so operators may always see it. */
    static final class FoundException extends IllegalStateException {

        private static final long serialVersionUID = 1L;

        private FoundException(String message) {
            super(message);
        }
    }

    static String describe(List<String> keys) {
        return "ciphertext in " + String.join(", ", keys) + ", because the secrets grant is missing";
    }

    /** Throws if the content in use has ciphertext that the policy forbids. */
    void check(ImportedConfig imported) {
        List<String> keys = policy == Policy.FAIL ? keys(imported) : List.of();
        if (!keys.isEmpty()) {
            throw Advice.add(
                    new FoundException(imported + " has " + describe(keys)), Advice.forCiphertext(imported.name()));
        }
    }

    /** After the contents in use have changed. All are checked, because one may have overridden a key of another. */
    void mark(List<ImportedConfig> imports) {
        for (ImportedConfig each : imports) {
            List<String> keys = policy == Policy.IGNORE ? List.of() : keys(each);
            if (!keys.isEmpty() && !keys.equals(each.sealedProperties())) {
                log.warn("{} has {}. {}", each, describe(keys), Advice.forCiphertext(each.name()));
            }
            each.setSealedProperties(keys);
        }
    }

    /** Without comments, the documents for other profiles, and the keys that another source overrides. */
    private List<String> keys(ImportedConfig imported) {
        Optional<Config> config = Optional.ofNullable(imported.inUse()).flatMap(ImportedConfig.Delivery::config);
        if (config.isEmpty() || !config.get().content().contains(PREFIX)) {
            return List.of();
        }
        Iterable<ConfigurationPropertySource> overriding = ConfigurationPropertySources.from(preceding(imported));
        return ConfigFormats.activeValues(imported.toString(), config.get(), environment).entrySet().stream()
                .filter(entry -> entry.getValue().contains(PREFIX))
                .map(Map.Entry::getKey)
                .filter(key -> StreamSupport.stream(overriding.spliterator(), false)
                        .noneMatch(source -> source.getConfigurationProperty(PropertyValues.name(key)) != null))
                .sorted()
                .toList();
    }

    /** None if the import is not in the environment yet, because its place is not known then. */
    private List<PropertySource<?>> preceding(ImportedConfig imported) {
        List<PropertySource<?>> all = environment.getPropertySources().stream().toList();
        return all.stream().anyMatch(imported::owns)
                ? all.stream().takeWhile(source -> !imported.owns(source)).toList()
                : List.of();
    }
}
