// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.imports;

import io.roster.spring.internal.environment.Sources;
import io.roster.spring.internal.setup.Aot;
import io.roster.spring.internal.setup.RosterProperties;
import io.roster.spring.internal.setup.SetupException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.event.ApplicationFailedEvent;
import org.springframework.boot.context.event.ApplicationPreparedEvent;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.boot.context.event.SpringApplicationEvent;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.Ordered;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;

/**
 * Creates the {@link ConfigImports} of an application, reports how its start has ended, and closes them.
 * Thread: any; the fields are guarded by this.
 */
final class ImportLifecycle implements ApplicationListener<SpringApplicationEvent>, Ordered {

    /** Spring Cloud copies only this property source and the command line into the environment of a refresh. */
    static final String DEFAULTS = "defaultProperties";

    static final String ID = "io.roster.imports-id";

    /**
     * By {@link #ID}. It is static because Spring loads configurations outside of the application's context, and its
     * bootstrap registry has different types in Boot 3 and 4.
     */
    private static final Map<String, ConfigImports> OPEN = new ConcurrentHashMap<>();

    private String id = "";
    private boolean isReady;

    /** The events of its children arrive here, too. */
    private @Nullable SpringApplication application;

    /** Null if the environment is not that of an application, or if nothing watches its imports. */
    static @Nullable ConfigImports find(Binder binder) {
        return OPEN.get(binder.bind(ID, String.class).orElse(""));
    }

    /** Just before Spring Cloud's bootstrap context starts, which shares the imports. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE + 4;
    }

    @Override
    public boolean supportsAsyncExecution() {
        return false;
    }

    @Override
    public synchronized void onApplicationEvent(SpringApplicationEvent event) {
        if (event instanceof ApplicationEnvironmentPreparedEvent prepared) {
            application = event.getSpringApplication();
            open(prepared.getEnvironment());
        }
        ConfigImports imports = OPEN.get(id);
        if (imports == null || !event.getSpringApplication().equals(application)) {
            return;
        }
        if (event instanceof ApplicationPreparedEvent && Aot.isBuilding()) {
            // No further event follows, and a rollout would take the end of the process for a crash.
            close(id);
        } else if (event instanceof ApplicationPreparedEvent prepared) {
            attach(id, imports, prepared.getApplicationContext());
            imports.all().forEach(ImportedConfig::logImport);
            checkSwitch(imports, prepared.getApplicationContext().getEnvironment());
            checkImports(imports, prepared.getApplicationContext().getEnvironment());
        } else if (event instanceof ApplicationStartedEvent started
                && !imports.all().isEmpty()) {
            ConfigurableApplicationContext context = started.getApplicationContext();
            // A runner may never return.
            Duration patience =
                    RosterProperties.of(Binder.get(context.getEnvironment())).timeoutOrDefault();
            CompletableFuture.delayedExecutor(
                            patience.toMillis(),
                            TimeUnit.MILLISECONDS,
                            task -> new Thread(task, "roster-ready").start())
                    .execute(() -> onReady(imports, context));
        } else if (event instanceof ApplicationReadyEvent ready) {
            onReady(imports, ready.getApplicationContext());
        } else if (event instanceof ApplicationFailedEvent failed) {
            onFailed(imports, failed.getException());
        }
    }

    private void open(ConfigurableEnvironment environment) {
        // The start of Spring Cloud's bootstrap context says nothing about a content.
        if (Sources.isBootstrap(environment)) {
            return;
        }
        MutablePropertySources sources = environment.getPropertySources();
        id = UUID.randomUUID().toString();
        isReady = false;
        OPEN.put(id, new ConfigImports());
        Map<String, Object> defaults = new HashMap<>();
        if (sources.get(DEFAULTS) instanceof EnumerablePropertySource<?> present) {
            for (String key : present.getPropertyNames()) {
                defaults.put(key, present.getProperty(key));
            }
        }
        defaults.put(ID, id);
        sources.addLast(new MapPropertySource(DEFAULTS, defaults));
    }

    private static void attach(String id, ConfigImports imports, ConfigurableApplicationContext context) {
        context.getBeanFactory().registerSingleton("rosterConfigImports", imports);
        context.addApplicationListener(event -> {
            if (event instanceof ContextClosedEvent closed
                    && closed.getApplicationContext().equals(context)) {
                context.getBeansOfType(ImportWatcher.class, false, false)
                        .values()
                        .forEach(ImportWatcher::finish);
                close(id);
            } else if (event instanceof AvailabilityChangeEvent<?> change
                    && change.getState() == ReadinessState.ACCEPTING_TRAFFIC) {
                // This follows the runners and the listeners of the ready event.
                imports.startup().reads().stopIfObserved(context.getEnvironment());
            }
        });
    }

    /** Code, an import or a file after the bootstrap context may set the switch, which no preview sees. */
    private static void checkSwitch(ConfigImports imports, ConfigurableEnvironment environment) {
        boolean isEnabled =
                Binder.get(environment).bind("roster.enabled", Boolean.class).orElse(true);
        String advice = "Set roster.enabled in the file that has spring.config.import, on the command line or as"
                + " ROSTER_ENABLED. Or put the import into the profile-specific file that sets roster.enabled.";
        if (isEnabled && !imports.skipped().isEmpty()) {
            throw new SetupException(
                    String.join(", ", imports.skipped())
                            + " was skipped, because roster.enabled=true was set only after Spring had"
                            + " processed the imports",
                    advice);
        } else if (!isEnabled && !imports.all().isEmpty()) {
            LoggerFactory.getLogger(ImportLifecycle.class)
                    .warn(
                            "{} was imported, because roster.enabled=false was set only after Spring had"
                                    + " processed the imports. {}",
                            imports.all(),
                            advice);
        }
    }

    /** Before the first bean exists: it may connect to another stage's database, or send it ciphertext. */
    private static void checkImports(ConfigImports imports, ConfigurableEnvironment environment) {
        if (!imports.all().isEmpty()) {
            for (ImportedConfig each : ImportCheck.run(environment, imports.all())) {
                LoggerFactory.getLogger(ImportLifecycle.class)
                        .warn(
                                "{} was imported, although the final roster.group is {}. If that is intended, name the group in the import, as in roster:{}/{}.",
                                each,
                                RosterProperties.of(Binder.get(environment)).group(),
                                each.name().group(),
                                each.name().dataId());
            }
            Ciphertext ciphertext = new Ciphertext(
                    environment,
                    RosterProperties.of(Binder.get(environment)).config().ciphertext());
            ciphertext.check(imports.all());
            ciphertext.mark(imports.all());
        }
    }

    /** Not earlier: a refresh must not meet beans that are being made. */
    private synchronized void onReady(ConfigImports imports, ConfigurableApplicationContext context) {
        if (isReady || !imports.equals(OPEN.get(id))) {
            return;
        }
        isReady = true;
        var watchers = context.getBeansOfType(ImportWatcher.class).values();
        if (watchers.isEmpty() || !watchers.iterator().next().start(imports)) {
            imports.all().forEach(ImportedConfig::accept);
            close(id);
        }
    }

    /** Any of the contents may be the cause. */
    private void onFailed(ConfigImports imports, Throwable failure) {
        for (ImportedConfig each : imports.all()) {
            ImportedConfig.Delivery used = each.inUse();
            if (used != null) {
                List<String> sealed = each.sealedProperties();
                String note = sealed.isEmpty() ? "" : " with " + Ciphertext.describe(sealed);
                each.reject(used, "the application failed to start" + note + ": " + imports.reason(failure));
            }
        }
        close(id);
    }

    private static void close(String id) {
        ConfigImports imports = OPEN.remove(id);
        if (imports != null) {
            imports.close();
        }
    }
}
