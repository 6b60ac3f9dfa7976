// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring;

import io.roster.client.Config;
import io.roster.client.RosterClient;
import io.roster.client.RosterException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.core.env.ConfigurableEnvironment;

/** Refreshes the application when an imported configuration changes. Confined to its own thread. */
final class ConfigWatcher implements ApplicationListener<ApplicationReadyEvent>, AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(ConfigWatcher.class);

    private static final long RETRY_MS = 5_000;

    private final RosterClient client;
    private final Runnable refresh;
    private final List<ConfigImport.Imported> imports;
    private final AtomicBoolean isStarted = new AtomicBoolean();

    /** It drops what comes after its end. */
    private final ScheduledExecutorService thread = new ScheduledThreadPoolExecutor(
            1,
            task -> {
                Thread daemon = new Thread(task, "roster-refresh");
                daemon.setDaemon(true);
                return daemon;
            },
            new ThreadPoolExecutor.DiscardPolicy());

    ConfigWatcher(RosterClient client, ConfigurableEnvironment environment, Runnable refresh) {
        this.client = client;
        this.refresh = refresh;
        this.imports = environment.getPropertySources().stream()
                .filter(ConfigImport.Imported.class::isInstance)
                .map(ConfigImport.Imported.class::cast)
                .toList();
    }

    /** Not earlier: a refresh must not meet beans that are being made. */
    @Override
    public void onApplicationEvent(ApplicationReadyEvent ready) {
        if (!isStarted.getAndSet(true)) {
            imports.forEach(each -> ConfigImport.PUSHED.put(each.location, each.config));
            imports.forEach(each -> thread.execute(() -> subscribe(each.location)));
        }
    }

    private void subscribe(ConfigImport.Location location) {
        try {
            client.configs().subscribe(location.name(), config -> thread.execute(() -> apply(location, config)));
        } catch (RosterException failure) {
            log.warn("changes of {} are not received yet: {}", location, failure.getMessage());
            var unused = thread.schedule(() -> subscribe(location), RETRY_MS, TimeUnit.MILLISECONDS);
        }
    }

    private void apply(ConfigImport.Location location, Optional<Config> config) {
        Optional<Config> before = ConfigImport.PUSHED.getOrDefault(location, Optional.empty());
        if (config.map(Config::md5).equals(before.map(Config::md5))) {
            return;
        }
        if (config.isEmpty()) {
            log.warn("{} was removed; the application keeps its values", location);
            return;
        }
        ConfigImport.PUSHED.replace(location, config);
        try {
            refresh.run();
            log.info("{} is in use with revision {}", location, config.get().revision());
        } catch (RuntimeException unusable) {
            // Otherwise the changes of all other configurations would fail, too.
            ConfigImport.PUSHED.replace(location, before);
            log.error(
                    "{} cannot be used with revision {}", location, config.get().revision(), unusable);
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
        imports.forEach(each -> ConfigImport.PUSHED.remove(each.location));
    }
}
