// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.imports;

import io.roster.client.Config;
import io.roster.client.ConfigName;
import io.roster.client.RosterException;
import io.roster.spring.internal.environment.Sources;
import io.roster.spring.internal.setup.Advice;
import io.roster.spring.internal.setup.Aot;
import io.roster.spring.internal.setup.ClientFactory;
import io.roster.spring.internal.setup.PropertiesConnectionDetails;
import io.roster.spring.internal.setup.RosterProperties;
import io.roster.spring.internal.setup.SetupException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.commons.logging.Log;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.config.ConfigDataLoader;
import org.springframework.boot.context.config.ConfigDataLoaderContext;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataLocationResolver;
import org.springframework.boot.context.config.ConfigDataLocationResolverContext;
import org.springframework.boot.context.config.ConfigDataResource;
import org.springframework.boot.context.config.ConfigDataResourceNotFoundException;
import org.springframework.boot.context.config.Profiles;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.logging.DeferredLogFactory;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/** Reads {@code spring.config.import=roster:app.yaml} and {@code roster:GROUP/app.yaml}. Thread: any. */
@Order(Ordered.HIGHEST_PRECEDENCE) // A preview takes the locations of other resolvers away.
final class ConfigImport
        implements ConfigDataLocationResolver<ConfigImport.Location>, ConfigDataLoader<ConfigImport.Location> {

    static final String PREFIX = Sources.IMPORT_PREFIX;

    private static final Pattern GROUP_PARAMETER = Pattern.compile("[?&]group=([^&]+)");

    /** Spring's logging starts after the imports; this log keeps its lines until then. */
    private final Log log;

    /** An imported configuration. */
    static final class Location extends ConfigDataResource {

        private final RosterProperties properties;
        private final ClientFactory factory;
        private final @Nullable ConfigImports imports;
        private final ConfigName name;
        private final boolean isOptional;

        private Location(Binder binder, ConfigName name, boolean isOptional) {
            this.properties = RosterProperties.of(binder);
            this.factory = new ClientFactory(
                    properties, RosterProperties.application(binder), new PropertiesConnectionDetails(binder, null));
            this.imports = ImportLifecycle.find(binder);
            this.name = name;
            // A build machine need not reach the servers.
            this.isOptional = isOptional || Aot.isBuilding();
        }

        private ImportedConfig in(ConfigImports all) {
            return all.open(name, factory);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Location that && name.equals(that.name);
        }

        @Override
        public int hashCode() {
            return name.hashCode();
        }

        @Override
        public String toString() {
            return PREFIX + name;
        }
    }

    ConfigImport(DeferredLogFactory logs) {
        log = logs.getLog(ConfigImport.class);
    }

    @Override
    public boolean isResolvable(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        if (location.hasPrefix(PREFIX)) {
            return true;
        }
        ConfigImports imports = ImportLifecycle.find(context.getBinder());
        return imports != null && imports.startup().preview().skips(location);
    }

    /** Nothing yet: the active profiles decide where an import comes from. */
    @Override
    public List<Location> resolve(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        return List.of();
    }

    @Override
    public List<Location> resolveProfileSpecific(
            ConfigDataLocationResolverContext context, ConfigDataLocation location, Profiles profiles) {
        Binder soFar = context.getBinder();
        ConfigImports imports = ImportLifecycle.find(soFar);
        Optional<Binder> complete = imports == null
                ? Optional.of(soFar)
                : imports.startup().preview().complete(soFar, profiles, log);
        return complete.map(binder -> locations(binder, location, profiles)).orElse(List.of());
    }

    private static List<Location> locations(Binder binder, ConfigDataLocation location, Profiles profiles) {
        RosterProperties properties = RosterProperties.of(binder);
        ConfigName name = name(location.getNonPrefixedValue(PREFIX), properties.namespace(), properties.group());
        List<Location> all = new ArrayList<>(List.of(new Location(binder, name, location.isOptional())));
        if (properties.config().importProfiles() || properties.config().configServerOrder()) {
            profiles.forEach(profile -> all.add(new Location(binder, ofProfile(name, profile), true)));
        }
        if (!properties.enabled()) {
            return all;
        }
        for (Location each : all) {
            if (each.imports != null) {
                // All are requested now, so that they wait for a server together.
                each.in(each.imports);
            }
        }
        Location named = all.get(0);
        if (named.imports != null) {
            named.in(named.imports).markNamed();
        }
        return all;
    }

    static ConfigName name(String path, String namespace, String defaultGroup) {
        if (path.contains("?")) {
            Matcher group = GROUP_PARAMETER.matcher(path);
            throw new SetupException("spring.config.import: " + PREFIX + path + " (expected: " + PREFIX
                    + (group.find() ? group.group(1) + "/" : "") + path.substring(0, path.indexOf('?')) + ")");
        }
        int slash = path.indexOf('/');
        return new ConfigName(
                namespace, slash < 0 ? defaultGroup : path.substring(0, slash), path.substring(slash + 1));
    }

    private static ConfigName ofProfile(ConfigName name, String profile) {
        String id = name.dataId();
        int end = id.contains(".") ? id.lastIndexOf('.') : id.length();
        return new ConfigName(name.namespace(), name.group(), id.substring(0, end) + "-" + profile + id.substring(end));
    }

    @Override
    public ConfigData load(ConfigDataLoaderContext context, Location location) {
        if (!location.properties.enabled()) {
            log.info("skipping " + location + ", because roster.enabled is false");
            if (location.imports != null) {
                location.imports.skip(location.toString());
            }
            return new ConfigData(List.of());
        }
        if (location.imports != null) {
            return load(location, location.in(location.imports));
        }
        try (ConfigImports once = new ConfigImports()) {
            ImportedConfig imported = location.in(once);
            ConfigData data = load(location, imported);
            Ciphertext.checkWhole(imported, location.properties.config().ciphertext());
            return data;
        }
    }

    private ConfigData load(Location location, ImportedConfig imported) {
        Optional<Config> config;
        try {
            config = imported.read();
        } catch (RosterException | SetupException failure) {
            if (!location.isOptional
                    || (failure instanceof RosterException call && call.code() != RosterException.Code.TIMEOUT)) {
                throw failure instanceof RosterException call
                        ? Advice.add(call, Advice.forImport(call, location.name, location.properties.cache()))
                        : failure;
            }
            log.warn("continuing without the optional " + location + ", which cannot be read: " + failure.getMessage());
            return new ConfigData(List.of());
        }
        // A rejection was logged when it happened, and this read may be that of the next version.
        if (imported.status().rejection().isEmpty()) {
            imported.problem().ifPresent(problem -> log.warn(location + ": " + problem));
        }
        if (config.isEmpty() && !location.isOptional && !imported.existedAtStart()) {
            throw new ConfigDataResourceNotFoundException(
                    location,
                    new SetupException(
                            location + " does not exist",
                            "Check roster.namespace and roster.group, and publish the configuration with"
                                    + " `roster config put`."
                                    + " To start without it, make the import optional with optional:roster:NAME."));
        }
        try {
            return new ConfigData(config.map(found -> ConfigFormats.parse(location.toString(), found))
                    .orElse(List.of()));
        } catch (IllegalArgumentException broken) {
            // Parsers quote the lines around a mistake.
            throw Advice.add(
                    imported.hasSeenSecrets()
                            ? new IllegalArgumentException(
                                    location + " cannot be parsed: " + ConfigImports.withoutMessage(broken))
                            : broken,
                    "Correct it with `roster config edit`, or restore an earlier version with `roster config rollback`.");
        }
    }
}
