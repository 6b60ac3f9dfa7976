// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring;

import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration.RefreshProperties;
import org.springframework.cloud.context.properties.ConfigurationPropertiesRebinder;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;

/**
 * Spring Cloud's refresh, whole or not at all. The new values are checked before a bean gets them. If the refresh fails
 * all the same, a second one brings the former values back. One thread at a time, which holds {@link #lock}.
 */
final class CheckedRefresh implements Refresher {
    private final ConfigurableApplicationContext context;
    private final BoundBeans bound;

    /** The refresh that this class has started, on its thread. */
    @SuppressWarnings("ThreadLocalUsage") // Each application has its own.
    private final ThreadLocal<Attempt> attempt = new ThreadLocal<>();

    private @Nullable LogLevels logLevels;

    CheckedRefresh(ConfigurableApplicationContext context, BoundBeans bound) {
        this.context = context;
        this.bound = bound;
    }

    @Override
    public @Nullable Object lock() {
        return context.getBeanProvider(ContextRefresher.class).getIfAvailable();
    }

    @Override
    public boolean rebinds(ConfigurationPropertiesBean bean) {
        ConfigurationPropertiesRebinder rebinder =
                context.getBeanProvider(ConfigurationPropertiesRebinder.class).getIfUnique();
        BoundBean state = bound.of(bean.getInstance());
        return state != null && !state.hasRefused() && rebinder != null && Rebinder.isRefreshable(bean, rebinder);
    }

    @Override
    public Set<ConfigurationPropertyName> leftovers() {
        return bound.leftovers();
    }

    /** What others' refreshes have changed is not known, so they concern every bean. Any thread. */
    boolean concerns(ConfigurationPropertiesBean bean) {
        Attempt running = attempt.get();
        return running == null || running.before.differ(running.after, PropertiesBeans.names(bean));
    }

    @Override
    public void run(ConfigImports imports, PropertyValues atStart) {
        if (logLevels == null) {
            // A runner may still be running.
            imports.startup().reads().stop(context.getEnvironment());
            logLevels = new LogLevels(context, imports.startup().reads().initialLevels());
        }
        Attempt started = new Attempt(imports, atStart, logLevels);
        attempt.set(started);
        try {
            started.run();
        } catch (Throwable failure) {
            try {
                started.undo();
            } catch (RuntimeException second) {
                failure.addSuppressed(second);
            }
            throw failure;
        } finally {
            attempt.remove();
            bound.onRefreshEnded();
        }
    }

    private final class Attempt {
        private final ConfigurableEnvironment environment = context.getEnvironment();
        private final MutablePropertySources sources = environment.getPropertySources();
        private final List<PropertySource<?>> formerSources = sources.stream().toList();
        private final PropertyValues before = new PropertyValues(formerSources);
        private final ConfigImports imports;
        private final LogLevels levels;
        private final List<PropertySource<?>> nextSources;
        private final BindingChecks checks;
        private PropertyValues after;
        private boolean hasReachedBeans;

        Attempt(ConfigImports imports, PropertyValues atStart, LogLevels levels) {
            this.imports = imports;
            this.levels = levels;
            nextSources = NextSources.read(context, imports.startup());
            ImportCheck.run(Startup.environmentOf(nextSources), imports.readAgain());
            after = new PropertyValues(nextSources);
            checks = new BindingChecks(context, () -> Conditions.of(context).differ(atStart, after));
            PropertiesBeans.of(context).stream()
                    .filter(bean -> before.differ(after, PropertiesBeans.names(bean)))
                    .forEach(bean -> checks.addBean(bean, bound.of(bean.getInstance())));
        }

        void run() {
            try {
                refreshTo(nextSources, this::check);
            } finally {
                imports.startup().reads().stop(environment);
            }
            createScopedBeans();
            GatewayRoutes.check(context);
        }

        /** Runs after the environment has changed, and before the beans do. */
        private void check() {
            after = new PropertyValues(sources);
            checks.run();
            levels.saveDefaults();
            hasReachedBeans = true;
            imports.startup().reads().startRefresh(environment);
        }

        void undo() {
            if (hasReachedBeans) {
                refreshTo(formerSources, () -> {});
            } else {
                Sources.replace(sources, formerSources);
                // Setters that write static fields have kept the checked values.
                checks.run();
            }
        }

        private void refreshTo(List<PropertySource<?>> wanted, Runnable beforeBeans) {
            new ContextRefresher(context, context.getBean(RefreshScope.class), new RefreshProperties()) {
                @Override
                protected void updateEnvironment() {
                    Sources.replace(sources, wanted);
                    Decryption.run(context);
                    beforeBeans.run();
                }
            }.refresh();
            levels.apply();
        }

        /** As at the start. Spring would create them at their next use, and fail only then. */
        private void createScopedBeans() {
            ConfigurableListableBeanFactory factory = context.getBeanFactory();
            for (String name : factory.getBeanDefinitionNames()) {
                if (BindingChecks.isRefreshScoped(factory, name)
                        && !factory.getBeanDefinition(name).isLazyInit()) {
                    factory.getBean(name);
                }
            }
        }
    }
}
