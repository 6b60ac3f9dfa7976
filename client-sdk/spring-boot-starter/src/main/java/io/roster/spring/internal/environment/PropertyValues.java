// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.environment;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.ConfigurationPropertyState;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.boot.env.RandomValuePropertySource;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.PropertySourcesPropertyResolver;

/** The values of an environment at one moment. A refresh replaces sources, and does not change them. Not thread-safe. */
public final class PropertyValues {

    /** A value, and the properties from which it comes. */
    public record Resolved(@Nullable String value, Set<ConfigurationPropertyName> origins) {}

    private final List<ConfigurationPropertySource> relaxed = new ArrayList<>();
    private @Nullable List<ConfigurationPropertyName> names;

    /** Random placeholders stay unresolved, so that they equal themselves. */
    public PropertyValues(Iterable<PropertySource<?>> sources) {
        for (ConfigurationPropertySource source : ConfigurationPropertySources.from(sources)) {
            if (!underlying(source).getName().equals(RandomValuePropertySource.RANDOM_PROPERTY_SOURCE_NAME)) {
                relaxed.add(source);
            }
        }
    }

    /** The name of the list that has this key, or else the name itself. Spring takes a list whole from one source. */
    public static ConfigurationPropertyName whole(ConfigurationPropertyName name) {
        int length = 0;
        while (length < name.getNumberOfElements() && !name.isNumericIndex(length)) {
            length++;
        }
        return name.chop(length);
    }

    /** Whether a name is one of these, or below one. */
    public static boolean covers(Set<ConfigurationPropertyName> prefixes, ConfigurationPropertyName name) {
        return IntStream.rangeClosed(0, name.getNumberOfElements())
                .mapToObj(name::chop)
                .anyMatch(prefixes::contains);
    }

    /** Equal for all spellings of a key, such as {@code max-size} and {@code maxSize}. */
    public static ConfigurationPropertyName name(String key) {
        return ConfigurationPropertyName.adapt(key, '.');
    }

    /** The prefix may be empty, or end with a dot. */
    public static ConfigurationPropertyName name(String prefix, String key) {
        return name(prefix.isEmpty() || prefix.endsWith(".") ? prefix + key : prefix + "." + key);
    }

    public static Set<ConfigurationPropertyName> namesOfKeys(List<String> keys) {
        return keys.stream()
                .map(PropertyValues::name)
                .filter(name -> !name.isEmpty())
                .collect(Collectors.toSet());
    }

    public static Stream<String> keys(PropertySource<?> source) {
        return source instanceof EnumerablePropertySource<?> known ? Stream.of(known.getPropertyNames()) : Stream.of();
    }

    /** In the order of precedence. */
    public List<ConfigurationPropertyName> names() {
        if (names == null) {
            names = relaxed.stream().flatMap(PropertyValues::namesOf).distinct().toList();
        }
        return names;
    }

    /** The values that each source has for some keys, also where another source overrides them. */
    public Stream<String> allValues(Predicate<ConfigurationPropertyName> keys) {
        return relaxed.stream()
                .flatMap(source -> namesOf(source).filter(keys).map(source::getConfigurationProperty))
                .filter(Objects::nonNull)
                .flatMap(property ->
                        Stream.ofNullable(text(property.getValue().toString()).value()));
    }

    /** Whether binding one of these properties may give another result with the other values. */
    public boolean differ(PropertyValues other, Set<ConfigurationPropertyName> properties) {
        return properties.stream().anyMatch(property -> !entries(property).equals(other.entries(property)));
    }

    /** The source that decides a key before the first of an import's own sources is asked. */
    public Optional<PropertySource<?>> overriding(ConfigurationPropertyName name, Predicate<PropertySource<?>> isOwn) {
        if (relaxed.stream().map(PropertyValues::underlying).noneMatch(isOwn)) {
            return Optional.empty();
        }
        return relaxed.stream()
                .takeWhile(source -> !isOwn.test(underlying(source)))
                .filter(source -> !Sources.isDecrypted(underlying(source)) && decides(source, name))
                .findFirst()
                .map(PropertyValues::underlying);
    }

    /** Whether a key belongs to a list that a shorter one in an earlier source replaces. */
    public boolean isReplaced(ConfigurationPropertyName name) {
        return relaxed.stream()
                .filter(source -> decides(source, name))
                .findFirst()
                .filter(source -> source.getConfigurationProperty(name) == null)
                .isPresent();
    }

    public Resolved property(ConfigurationPropertyName name) {
        String unresolved = unresolved(name);
        Resolved resolved = unresolved == null ? new Resolved(null, new HashSet<>()) : text(unresolved);
        resolved.origins().add(name);
        return resolved;
    }

    public Resolved text(String withPlaceholders) {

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
        try {
            return new Resolved(resolver.resolvePlaceholders(withPlaceholders), origins);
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

    /** The spelling and the order of the keys below a property count, because a map keeps both. */
    private List<String> entries(ConfigurationPropertyName property) {
        return names().stream()
                .filter(name -> property.equals(name) || property.isAncestorOf(name))
                .map(name -> IntStream.range(property.getNumberOfElements(), name.getNumberOfElements())
                                .mapToObj(i -> name.getElement(i, ConfigurationPropertyName.Form.ORIGINAL))
                                .toList()
                        + (isReplaced(name) ? " was " : " is ")
                        + property(name).value())
                .toList();
    }

    private static boolean decides(ConfigurationPropertySource source, ConfigurationPropertyName name) {
        ConfigurationPropertyName first = whole(name).append("[0]");
        return Stream.of(name, whole(name), first).anyMatch(each -> source.getConfigurationProperty(each) != null)
                || source.containsDescendantOf(first) == ConfigurationPropertyState.PRESENT;
    }

    private static Stream<ConfigurationPropertyName> namesOf(ConfigurationPropertySource source) {
        return source instanceof IterableConfigurationPropertySource known ? known.stream() : Stream.of();
    }

    private static PropertySource<?> underlying(ConfigurationPropertySource source) {
        return (PropertySource<?>) source.getUnderlyingSource();
    }
}
