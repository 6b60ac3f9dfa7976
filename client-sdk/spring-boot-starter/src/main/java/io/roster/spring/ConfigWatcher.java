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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies the changes of imported configurations, and reports each outcome. Confined to its own thread. */
final class ConfigWatcher implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(ConfigWatcher.class);

    private final RosterProperties properties;
    private final String application;
    private final CheckedRefresh refresh;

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

    ConfigWatcher(RosterProperties properties, String application, CheckedRefresh refresh) {
        this.properties = properties;
        this.application = application;
        this.refresh = refresh;
    }

    /** Returns false if the application has turned refreshing off. Any thread. */
    boolean start(ConfigImports imports) {
        Object lock = refresh.lock();
        if (lock == null) {
            return false;
        }
        imports.follow(
                properties,
                application,
                () -> thread.execute(() -> {
                    synchronized (lock) {
                        updateAll(imports);
                    }
                }));
        return true;
    }

    /** A rejected content may fit once another import has changed. */
    private void updateAll(ConfigImports imports) {
        boolean hasChanged;
        do {
            hasChanged = false;
            for (ImportedConfig each : imports.all()) {
                hasChanged |= update(imports, each);
            }
            if (hasChanged) {
                imports.all().forEach(ImportedConfig::retry);
            }
        } while (hasChanged);
    }

    /** Returns whether the environment has changed. */
    private boolean update(ConfigImports imports, ImportedConfig imported) {
        ImportedConfig.Delivery delivered = imported.take();
        if (delivered == null) {
            return false;
        }
        ImportedConfig.Delivery next = imported.target(delivered);
        if (delivered.config().isEmpty() && next.config().isPresent()) {
            log.warn("{} was removed; the application keeps its values", imported);
        }
        if (next.content().equals(Optional.ofNullable(imported.inUse()).flatMap(ImportedConfig.Delivery::content))) {
            imported.use(next);
            imported.accept();
            return false;
        }
        return apply(imports, imported, next);
    }

    private boolean apply(ConfigImports imports, ImportedConfig imported, ImportedConfig.Delivery next) {
        long revision = next.config().map(Config::revision).orElse(0L);
        ImportedConfig.Delivery former = imported.inUse();
        boolean isWithdrawal = next.config().isEmpty() || (former != null && former.isCanary());
        List<ImportedConfig> formerImports = imports.all();
        int reads = imported.reads();
        imported.use(next);
        try {
            refresh.run(source -> imported.reads() > reads && imported.owns(source), isWithdrawal);
        } catch (RuntimeException | LinkageError | StackOverflowError unusable) {
            String reason = imports.reason(unusable);
            Throwable logged = imports.hasSeenSecrets() ? new IllegalArgumentException(reason) : unusable;
            imported.use(former);
            imports.all().stream().filter(each -> !formerImports.contains(each)).forEach(imports::remove);
            imported.reject(next, reason);
            log.error(
                    "{} cannot be used with revision {}; the application keeps its values", imported, revision, logged);
            return false;
        }
        if (imported.reads() > reads) {
            imported.accept();
            if (next.config().isPresent()) {
                log.info("{} is in use with revision {}", imported, revision);
            } else {
                log.info("{} was removed, and its values with it", imported);
            }
        } else {
            imports.remove(imported);
            log.warn("changes of {} are ignored: a refresh does not find it in spring.config.import", imported);
        }
        return true;
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
