// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.imports;

import io.roster.spring.internal.environment.PropertyValues;
import io.roster.spring.internal.setup.RosterProperties;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.commons.logging.Log;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.Profiles;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.StandardEnvironment;

/**
 * Reads the local files ahead of Spring, which resolves the imports of {@code application.yml} before it reads
 * {@code application-prod.yml}. That file may name another namespace or server. Thread: any; guarded by this.
 */
final class ProfilePreview {
    private static final Pattern REMOTE = Pattern.compile("(?!(classpath|file|configtree|env):)[\\w-]{2,}:.*");

    /** Holds {@code bootstrap.yml}. It precedes the application's files while they are read, and follows them later. */
    private static final String BOOTSTRAP_FILES = "springCloudDefaultProperties";

    /** What the imports would use without a correction. */
    private final Set<RosterProperties> early = new HashSet<>();

    private @Nullable ConfigurableEnvironment unread;
    private @Nullable ConfigurableEnvironment corrected;
    private boolean isRunning;

    synchronized void onPass(ConfigurableEnvironment environment) {
        unread = environment;
    }

    /** A preview contacts no server, not even that of another kind of import. */
    synchronized boolean skips(ConfigDataLocation location) {
        return isRunning && REMOTE.matcher(location.getValue()).matches();
    }

    /** The properties for an import, given those that Spring knows so far. Empty within the preview itself. */
    synchronized Optional<Binder> complete(Binder soFar, Profiles profiles, Log log) {
        if (isRunning) {
            early.add(RosterProperties.of(soFar));
            return Optional.empty();
        }
        if (unread != null) {
            isRunning = true;
            try {
                read(unread, profiles);
            } catch (RuntimeException failure) {
                log.debug("cannot read the profiles' files ahead: " + ConfigImports.withoutMessage(failure));
            } finally {
                isRunning = false;
                unread = null;
                early.clear();
            }
        }
        return Optional.of(corrected == null ? soFar : withFallback(corrected, soFar));
    }

    private void read(ConfigurableEnvironment starting, Profiles profiles) {
        StandardEnvironment local = Startup.environmentOf(starting.getPropertySources());
        MutablePropertySources sources = local.getPropertySources();
        sources.addFirst(new MapPropertySource("rosterPreview", Map.of("spring.config.on-not-found", "ignore")));
        local.setActiveProfiles(profiles.getActive().toArray(String[]::new));
        local.setDefaultProfiles(profiles.getDefault().toArray(String[]::new));
        ConfigDataEnvironmentPostProcessor.applyTo(local);
        for (String name : List.of(BOOTSTRAP_FILES, ImportLifecycle.DEFAULTS)) {
            Optional.ofNullable(sources.get(name)).ifPresent(sources::addLast);
        }
        RosterProperties last = RosterProperties.of(Binder.get(local));
        if (last.config().useFinalEnvironment() && !early.equals(Set.of(last))) {
            corrected = local;
        }
    }

    /** An earlier import may have supplied a value, such as a password. */
    private static Binder withFallback(ConfigurableEnvironment local, Binder soFar) {
        StandardEnvironment both = Startup.environmentOf(local.getPropertySources());
        both.getPropertySources().addLast(new MapPropertySource("rosterFallback", Map.of()) {
            @Override
            public @Nullable Object getProperty(String key) {
                return soFar.bind(PropertyValues.name(key), Bindable.of(String.class))
                        .orElse(null);
            }
        });
        return Binder.get(both);
    }
}
