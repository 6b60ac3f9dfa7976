// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring;

import io.roster.client.Config;
import io.roster.client.ConfigName;
import io.roster.client.RosterClient;
import io.roster.client.RosterException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.config.ConfigDataLoader;
import org.springframework.boot.context.config.ConfigDataLoaderContext;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataLocationResolver;
import org.springframework.boot.context.config.ConfigDataLocationResolverContext;
import org.springframework.boot.context.config.ConfigDataResource;
import org.springframework.boot.context.config.ConfigDataResourceNotFoundException;
import org.springframework.boot.context.config.Profiles;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ByteArrayResource;

/** Reads {@code spring.config.import=roster:app.yaml} and {@code roster:GROUP/app.yaml}. Thread: any. */
final class ConfigImport
        implements ConfigDataLocationResolver<ConfigImport.Location>, ConfigDataLoader<ConfigImport.Location> {

    private static final Logger log = LoggerFactory.getLogger(ConfigImport.class);

    private static final String PREFIX = "roster:";

    /**
     * What {@link ConfigWatcher} has received last. A refresh uses this: another server of the cluster may not have it yet. It is static
     * because Spring loads configurations outside of the application's context.
     */
    static final Map<Location, Optional<Config>> PUSHED = new ConcurrentHashMap<>();

    /** An imported configuration. */
    static final class Location extends ConfigDataResource {

        private final RosterProperties properties;
        private final String application;
        private final ConfigName name;
        private final boolean isOptional;

        private Location(RosterProperties properties, String application, ConfigName name, boolean isOptional) {
            this.properties = properties;
            this.application = application;
            this.name = name;
            this.isOptional = isOptional;
        }

        ConfigName name() {
            return name;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Location that
                    && name.equals(that.name)
                    && properties.server().equals(that.properties.server());
        }

        @Override
        public int hashCode() {
            return Objects.hash(name, properties.server());
        }

        @Override
        public String toString() {
            return PREFIX + name;
        }
    }

    /** Has no properties; it shows {@link ConfigWatcher} what was imported, also if that did not exist. */
    static final class Imported extends MapPropertySource {

        final Location location;
        final Optional<Config> config;

        private Imported(Location location, Optional<Config> config) {
            super(location + " (import)", Map.of());
            this.location = location;
            this.config = config;
        }
    }

    @Override
    public boolean isResolvable(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        return location.hasPrefix(PREFIX);
    }

    /** Nothing yet: the file of a profile may name another server. */
    @Override
    public List<Location> resolve(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        return List.of();
    }

    @Override
    public List<Location> resolveProfileSpecific(
            ConfigDataLocationResolverContext context, ConfigDataLocation location, Profiles profiles) {
        RosterProperties properties = RosterProperties.of(context.getBinder());
        String path = location.getNonPrefixedValue(PREFIX);
        int slash = path.indexOf('/');
        ConfigName name = new ConfigName(
                properties.namespace(),
                slash < 0 ? properties.group() : path.substring(0, slash),
                path.substring(slash + 1));
        return List.of(new Location(
                properties, RosterProperties.application(context.getBinder()), name, location.isOptional()));
    }

    @Override
    public ConfigData load(ConfigDataLoaderContext context, Location location) throws IOException {
        Optional<Config> pushed = PUSHED.get(location);
        Optional<Config> config = pushed == null ? read(location) : pushed;
        List<PropertySource<?>> sources = new ArrayList<>(List.of(new Imported(location, config)));
        if (config.isPresent()) {
            sources.addAll(parse(location.toString(), config.get()));
        }
        return new ConfigData(sources);
    }

    private static Optional<Config> read(Location location) {
        if (location.isOptional && location.properties.server().isEmpty()) {
            return Optional.empty();
        }
        try (RosterClient client = location.properties.connect(location.application)) {
            Optional<Config> config = client.configs().get(location.name);
            if (config.isEmpty() && !location.isOptional) {
                throw new ConfigDataResourceNotFoundException(location);
            }
            return config;
        } catch (RosterException failure) {
            if (!location.isOptional || failure.code() != RosterException.Code.TIMEOUT) {
                throw failure;
            }
            log.warn("{} is read as soon as a server answers: {}", location, failure.getMessage());
            return Optional.empty();
        }
    }

    private static List<PropertySource<?>> parse(String name, Config config) throws IOException {
        if (name.matches(".*\\.(ya?ml|json)") || List.of("yaml", "json").contains(config.type())) {
            return new YamlPropertySourceLoader()
                    .load(name, new ByteArrayResource(config.content().getBytes(StandardCharsets.UTF_8)));
        }
        // Spring reads properties as ISO 8859-1.
        String escaped = config.content()
                .chars()
                .mapToObj(c -> c < 128 ? Character.toString(c) : "\\u%04x".formatted(c))
                .collect(Collectors.joining());
        return new PropertiesPropertySourceLoader().load(name, new NamedBytes(escaped));
    }

    /** Spring's reader of properties needs a file name. */
    private static final class NamedBytes extends ByteArrayResource {

        NamedBytes(String text) {
            super(text.getBytes(StandardCharsets.US_ASCII));
        }

        @Override
        public String getFilename() {
            return "imported.properties";
        }
    }
}
