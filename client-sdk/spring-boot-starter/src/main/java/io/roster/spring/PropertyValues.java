// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.env.RandomValuePropertySource;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertyResolver;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.PropertySourcesPropertyResolver;

/** The values of an environment at one moment. A refresh replaces sources, and does not change them. Not thread-safe. */
final class PropertyValues {

    /** A value, and the properties from which it comes. */
    record Resolved(@Nullable String value, Set<ConfigurationPropertyName> origins) {}

    private final List<PropertySource<?>> sources;
    private final Iterable<ConfigurationPropertySource> relaxed;

    /** Random placeholders stay unresolved, so that they equal themselves. */
    PropertyValues(ConfigurableEnvironment environment) {
        sources = environment.getPropertySources().stream()
                .filter(source -> !(source instanceof RandomValuePropertySource))
                .toList();
        relaxed = ConfigurationPropertySources.from(sources);
    }

    /** Equal for all spellings of a key, such as {@code max-size} and {@code maxSize}. */
    static ConfigurationPropertyName name(String key) {
        return ConfigurationPropertyName.adapt(key, '.');
    }

    static Stream<String> keys(PropertySource<?> source) {
        return source instanceof EnumerablePropertySource<?> known ? Stream.of(known.getPropertyNames()) : Stream.of();
    }

    Stream<String> keys() {
        return sources.stream().flatMap(PropertyValues::keys);
    }

    Resolved property(String key) {
        return resolve(resolver -> resolver.getProperty(key));
    }

    Resolved text(String withPlaceholders) {
        return resolve(resolver -> resolver.resolvePlaceholders(withPlaceholders));
    }

    private Resolved resolve(Function<PropertyResolver, @Nullable String> query) {
        Set<ConfigurationPropertyName> origins = new HashSet<>();
        MutablePropertySources recording = new MutablePropertySources();
        recording.addFirst(new PropertySource<Object>("recording") {
            @Override
            public @Nullable Object getProperty(String key) {
                origins.add(name(key));
                return unresolved(name(key));
            }
        });
        PropertySourcesPropertyResolver resolver = new PropertySourcesPropertyResolver(recording);
        resolver.setIgnoreUnresolvableNestedPlaceholders(true);
        try {
            return new Resolved(query.apply(resolver), origins);
        } catch (IllegalArgumentException circular) {
            return new Resolved(null, origins);
        }
    }

    private @Nullable String unresolved(ConfigurationPropertyName name) {
        for (ConfigurationPropertySource source : relaxed) {
            ConfigurationProperty property = source.getConfigurationProperty(name);
            if (property != null) {
                return property.getValue().toString();
            }
        }
        return null;
    }
}
