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
                        imports.all().forEach(each -> update(imports, each));
                    }
                }));
        return true;
    }

    private void update(ConfigImports imports, ImportedConfig imported) {
        ImportedConfig.Delivery next = imported.take();
        if (next == null) {
            return;
        }
        Optional<String> content = Optional.ofNullable(imported.inUse())
                .flatMap(ImportedConfig.Delivery::config)
                .map(Config::content);
        if (content.equals(next.config().map(Config::content))) {
            imported.use(next);
            imported.accept();
        } else if (next.config().isEmpty()) {
            log.warn("{} was removed; the application keeps its values", imported);
        } else {
            apply(imports, imported, next);
        }
    }

    private void apply(ConfigImports imports, ImportedConfig imported, ImportedConfig.Delivery next) {
        long revision = next.config().orElseThrow().revision();
        ImportedConfig.Delivery former = imported.inUse();
        List<ImportedConfig> formerImports = imports.all();
        int reads = imported.reads();
        imported.use(next);
        try {
            refresh.run(source -> imported.reads() > reads && imported.owns(source));
        } catch (RuntimeException | LinkageError | StackOverflowError unusable) {
            imported.use(former);
            imports.all().stream().filter(each -> !formerImports.contains(each)).forEach(imports::remove);
            imported.reject(next, ConfigImports.reason(unusable));
            log.error(
                    "{} cannot be used with revision {}; the application keeps its values",
                    imported,
                    revision,
                    unusable);
            return;
        }
        if (imported.reads() > reads) {
            imported.accept();
            log.info("{} is in use with revision {}", imported, revision);
        } else {
            imports.remove(imported);
            log.warn("changes of {} are ignored: a refresh does not find it in spring.config.import", imported);
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
