// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring;

import io.roster.client.Config;
import java.util.List;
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
final class ConfigWatcher implements AutoCloseable {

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

    ConfigWatcher(ClientFactory factory, ConfigurableApplicationContext context) {
        this.factory = factory;
        this.context = context;
        this.ciphertext = new Ciphertext(
                context.getEnvironment(), factory.properties().config().ciphertext());
    }

    /** Returns false if there will be nothing to watch. Any thread. */
    boolean start(ConfigImports imports) {
        Refresher found = context.getBeanProvider(Refresher.class).getIfAvailable();
        Object refreshLock = found == null ? null : found.lock();
        refresh = refreshLock == null ? null : found;
        if (refresh == null && imports.all().isEmpty()) {
            return false;
        }
        Object lock = refreshLock == null ? new Object() : refreshLock;
        RestartNeeds needs = new RestartNeeds(context, refresh, imports.all());
        imports.follow(
                factory,
                () -> thread.execute(() -> {
                    synchronized (lock) {
                        updateAll(imports, needs);
                    }
                }));
        return true;
    }

    /** A rejected content may fit once another import has changed. */
    private void updateAll(ConfigImports imports, RestartNeeds needs) {
        boolean hasChanged;
        do {
            hasChanged = false;
            for (ImportedConfig each : imports.all()) {
                hasChanged |= update(imports, each, needs);
            }
            if (hasChanged) {
                imports.all().forEach(ImportedConfig::retry);
            }
        } while (hasChanged);
    }

    /** Returns whether an imported configuration has changed. */
    private boolean update(ConfigImports imports, ImportedConfig imported, RestartNeeds needs) {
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
        return apply(imports, imported, next, needs);
    }

    private boolean apply(
            ConfigImports imports, ImportedConfig imported, ImportedConfig.Delivery next, RestartNeeds needs) {
        long revision = next.config().map(Config::revision).orElse(0L);
        ImportedConfig.Delivery former = imported.inUse();
        boolean isWithdrawal = next.config().isEmpty() || (former != null && former.isCanary());
        List<ImportedConfig> formerImports = imports.all();
        int reads = imported.reads();
        imported.use(next);
        try {
            ciphertext.check(imports.all());
            if (refresh == null) {
                next.config().ifPresent(config -> ConfigFormats.parse(imported.toString(), config));
            } else {
                refresh.run(source -> imported.reads() > reads && imported.owns(source), isWithdrawal);
            }
        } catch (RuntimeException | LinkageError | StackOverflowError unusable) {
            String reason = imports.reason(unusable);
            Throwable logged = imports.hasSeenSecrets() ? new IllegalArgumentException(reason) : unusable;
            imported.use(former);
            imports.all().stream().filter(each -> !formerImports.contains(each)).forEach(imports::remove);
            imported.reject(next, reason);
            log.error(
                    "rejected revision {} of {}; the application keeps its previous values",
                    revision,
                    imported,
                    logged);
            return false;
        }
        if (refresh == null || imported.reads() > reads) {
            ciphertext.mark(imports.all(), imported);
            needs.find(imports.all()).forEach(ImportedConfig::setRestartProperties);
            imported.accept();
            String keys = String.join(", ", imported.restartProperties());
            if (!keys.isEmpty()) {
                String change = next.config().isPresent() ? "changed to revision " + revision : "was removed";
                log.warn("{} {}, but the application needs a restart for {}", imported, change, keys);
            } else if (next.config().isPresent()) {
                log.info("applied revision {} of {}", revision, imported);
            } else {
                log.info("{} was removed, so its properties are no longer set", imported);
            }
        } else {
            imports.remove(imported);
            log.warn(
                    "changes to {} are ignored, because the refresh did not find it in"
                            + " spring.config.import. If you still need it, declare the import in a file such as"
                            + " application.yml.",
                    imported);
        }
        return true;
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
