// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.report;

import io.roster.client.Config;
import io.roster.client.UnusedProperties;
import io.roster.spring.internal.imports.Ciphertext;
import io.roster.spring.internal.imports.ConfigFormats;
import io.roster.spring.internal.imports.ConfigImports;
import io.roster.spring.internal.imports.ImportWatcher;
import io.roster.spring.internal.imports.ImportedConfig;
import io.roster.spring.internal.refresh.Refresher;
import io.roster.spring.internal.setup.ClientFactory;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ConfigurableApplicationContext;

/** Applies the changes of imported configurations, and reports each outcome. Confined to its own thread. */
public final class ConfigWatcher implements ImportWatcher, AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(ConfigWatcher.class);

    private final ClientFactory factory;
    private final ConfigurableApplicationContext context;
    private final Ciphertext ciphertext;

    /** Null if the application cannot refresh; then a change only needs a restart. Set before the thread starts. */
    private @Nullable Refresher refresh;

    /** That of the application; the thread that causes the first refresh may have another. */
    private final ClassLoader classLoader = Thread.currentThread().getContextClassLoader();

    /** One waiting task is enough, because each handles all imports. */
    private final ExecutorService thread = new ThreadPoolExecutor(
            1,
            1,
            0,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(1),
            task -> {
                Thread daemon = new Thread(task, "roster-refresh");
                daemon.setDaemon(true);
                daemon.setContextClassLoader(classLoader);
                return daemon;
            },
            new ThreadPoolExecutor.DiscardPolicy());

    public ConfigWatcher(ClientFactory factory, ConfigurableApplicationContext context) {
        this.factory = factory;
        this.context = context;
        this.ciphertext = new Ciphertext(
                context.getEnvironment(), factory.properties().config().ciphertext());
    }

    @Override
    public boolean start(ConfigImports imports) {
        Refresher found = context.getBeanProvider(Refresher.class).getIfAvailable();
        Object refreshLock = found == null ? null : found.lock();
        refresh = refreshLock == null ? null : found;
        if (refresh == null && imports.all().isEmpty()) {
            return false;
        }
        Object lock = refreshLock == null ? new Object() : refreshLock;
        UnusedValues unused = new UnusedValues(context, refresh, imports);
        imports.all().forEach(each -> reportStart(each, unused.overriddenAtStart(each)));
        imports.follow(
                factory,
                () -> thread.execute(() -> {
                    synchronized (lock) {
                        updateAll(imports, unused);
                    }
                }));
        return true;
    }

    /** An application that starts with a canary does not know the stable version, so any key may be a changed one. */
    private static void reportStart(ImportedConfig imported, Map<String, String> overridden) {
        if (!overridden.isEmpty()) {
            log.info("other property sources override keys of {}: {}", imported, ConfigImports.describe(overridden));
        }
        imported.setUnused(new UnusedProperties(List.of(), false, imported.stable() == null ? overridden : Map.of()));
    }

    /** A rejected content may fit once another import has changed. */
    private void updateAll(ConfigImports imports, UnusedValues unused) {
        boolean hasChanged;
        do {
            hasChanged = false;
            for (ImportedConfig each : imports.all()) {
                hasChanged |= update(imports, each, unused);
            }
            if (hasChanged) {
                imports.all().forEach(ImportedConfig::retry);
            }
        } while (hasChanged);
    }

    /** Returns whether an imported configuration has changed. */
    private boolean update(ConfigImports imports, ImportedConfig imported, UnusedValues unused) {
        ImportedConfig.Delivery delivered = imported.take();
        if (delivered == null) {
            return false;
        }
        ImportedConfig.Delivery next = imported.target(delivered);
        if (delivered.config().isEmpty() && next.config().isPresent()) {
            log.warn("{} was deleted in Roster; the application keeps its last stable values", imported);
        }
        if (next.content().equals(Optional.ofNullable(imported.inUse()).flatMap(ImportedConfig.Delivery::content))) {
            imported.use(next);
            imported.accept();
            return false;
        }
        return apply(imports, imported, next, unused);
    }

    private boolean apply(
            ConfigImports imports, ImportedConfig imported, ImportedConfig.Delivery next, UnusedValues unused) {
        long revision = next.config().map(Config::revision).orElse(0L);
        ImportedConfig.Delivery former = imported.inUse();
        List<ImportedConfig> formerImports = imports.all();
        formerImports.forEach(ImportedConfig::expectRead);
        imported.use(next);
        try {
            if (refresh == null) {
                ciphertext.check(imports.all());
                next.config().ifPresent(config -> ConfigFormats.parse(imported.toString(), config));
            } else {
                refresh.run(imports, unused.atStart(), ciphertext);
            }
        } catch (RuntimeException | LinkageError | StackOverflowError unusable) {
            String reason = imports.reason(unusable);
            Throwable logged = imports.hasSeenSecrets() ? new IllegalArgumentException(reason) : unusable;
            imported.use(former);
            imports.all().stream().filter(each -> !formerImports.contains(each)).forEach(imports::remove);
            Optional<String> damage = Optional.ofNullable(refresh)
                    .flatMap(each -> each.destroyed().problem());
            imported.reject(next, damage.map(text -> text + "; " + reason).orElse(reason));
            if (damage.isPresent()) {
                // After a rollback, the report must still ask for the restart.
                unused.find().forEach(ImportedConfig::setUnused);
            }
            log.error(
                    "rejected revision {} of {}; {}",
                    revision,
                    imported,
                    damage.orElse("the application keeps its previous values"),
                    logged);
            return false;
        }
        if (refresh != null) {
            followNestedImports(imports, formerImports);
        }
        ciphertext.mark(imports.all(), imported);
        unused.find().forEach(ImportedConfig::setUnused);
        imported.accept();
        logOutcome(imported, revision);
        return true;
    }

    /** A refresh repeats the startup, so an import that it has not read is no longer declared anywhere. */
    private static void followNestedImports(ConfigImports imports, List<ImportedConfig> former) {
        for (ImportedConfig each : imports.all()) {
            if (!each.isReadAgain()) {
                imports.remove(each);
                log.warn("stopped listening to {}, because spring.config.import no longer names it", each);
            } else if (!former.contains(each)) {
                each.logImport();
            }
        }
    }

    /** The revision is 0 after a removal. */
    private static void logOutcome(ImportedConfig imported, long revision) {
        UnusedProperties unused = imported.unused();
        String change = revision == 0 ? "was removed" : "changed to revision " + revision;
        if (!unused.needRestart().isEmpty()) {
            log.warn(
                    "{} {}, but the application may need a restart for {}",
                    imported,
                    change,
                    String.join(", ", unused.needRestart()));
        } else if (revision == 0) {
            log.info("{} was removed, so its properties are no longer set", imported);
        } else {
            log.info("applied revision {} of {}", revision, imported);
        }
        if (!unused.overridden().isEmpty()) {
            log.warn(
                    "{} {}, but other property sources override {}",
                    imported,
                    change,
                    ConfigImports.describe(unused.overridden()));
        }
    }

    /** Without its imports and beans, a running refresh would fail, and a rollout would blame the content. */
    @Override
    public void finish() {
        thread.shutdown();
        try {
            if (!thread.awaitTermination(factory.properties().timeoutOrDefault().toMillis(), TimeUnit.MILLISECONDS)) {
                log.warn("the application stops although a refresh is still running");
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
