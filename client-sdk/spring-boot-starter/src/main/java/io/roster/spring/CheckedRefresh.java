// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.boot.context.properties.bind.BindMethod;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.properties.ConfigurationPropertiesRebinder;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.PriorityOrdered;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.util.ClassUtils;

/**
 * Spring Cloud's refresh, whole or not at all. The new values are checked before a bean gets them. If the refresh fails
 * all the same, environment and beans get their former values back. One thread at a time, which holds {@link #lock}.
 */
final class CheckedRefresh implements Refresher, ApplicationListener<EnvironmentChangeEvent>, PriorityOrdered {

    private final ConfigurableApplicationContext context;

    /** The refresh that this class has started, if one runs. */
    private volatile @Nullable Attempt attempt;

    CheckedRefresh(ConfigurableApplicationContext context) {
        this.context = context;
    }

    @Override
    public @Nullable Object lock() {
        return context.getBeanProvider(ContextRefresher.class).getIfAvailable();
    }

    @Override
    public boolean rebinds(ConfigurationPropertiesBean bean) {
        ConfigurationPropertiesRebinder rebinder =
                context.getBeanProvider(ConfigurationPropertiesRebinder.class).getIfUnique();
        if (rebinder == null || bean.asBindTarget().getBindMethod() == BindMethod.VALUE_OBJECT) {
            return false;
        }
        Set<String> never = rebinder.getNeverRefreshable();
        return !never.contains(bean.getName())
                && !never.contains(ClassUtils.getUserClass(bean.getInstance()).getName());
    }

    @Override
    public void run(Predicate<PropertySource<?>> isOutdated, boolean isWithdrawal) {
        Attempt started = new Attempt(isOutdated, isWithdrawal);
        attempt = started;
        try {
            context.getBean(ContextRefresher.class).refresh();
            started.createScopedBeans();
            GatewayRefresh.checkRoutes(context);
        } catch (Throwable failure) {
            attempt = null;
            try {
                started.undo();
            } catch (RuntimeException second) {
                failure.addSuppressed(second);
            }
            throw failure;
        } finally {
            attempt = null;
        }
    }

    /** Runs after the environment has changed, and before the other listeners. */
    @Override
    public void onApplicationEvent(EnvironmentChangeEvent event) {
        Attempt running = attempt;
        if (running != null && running.thread.equals(Thread.currentThread())) {
            attempt = null;
            running.check(event.getKeys());
        }
        GatewayRefresh.protectLocator(context);
    }

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public boolean supportsAsyncExecution() {
        return false;
    }

    private final class Attempt {

        private final Thread thread = Thread.currentThread();
        private final MutablePropertySources sources = context.getEnvironment().getPropertySources();
        private final List<PropertySource<?>> formerSources = sources.stream().toList();
        private final Collection<ConfigurationPropertiesBean> beans = BindingChecks.propertiesBeans(context);
        private final BindingChecks checks = new BindingChecks(context, beans);
        private final FormerValues formerValues = new FormerValues();
        private final Set<String> changedKeys = new HashSet<>();
        private final Predicate<PropertySource<?>> isOutdated;
        private final LogLevels logLevels = new LogLevels(context);
        private final boolean isWithdrawal;
        private boolean hasReachedBeans;

        Attempt(Predicate<PropertySource<?>> isOutdated, boolean isWithdrawal) {
            this.isWithdrawal = isWithdrawal;
            this.isOutdated = isOutdated;
        }

        @SuppressWarnings("ReferenceEquality") // Property sources are equal if their names are.
        void check(Set<String> keys) {
            changedKeys.addAll(keys);
            for (PropertySource<?> former : formerSources) {
                if (isOutdated.test(former) && sources.get(former.getName()) == former) {
                    sources.remove(former.getName());
                    if (former instanceof EnumerablePropertySource<?> document) {
                        changedKeys.addAll(List.of(document.getPropertyNames()));
                    }
                }
            }
            checks.run();
            beans.forEach(bean -> formerValues.add(bean, changedKeys));
            logLevels.save();
            hasReachedBeans = true;
            if (isWithdrawal) {
                List<String> removed = changedKeys.stream()
                        .filter(key -> !context.getEnvironment().containsProperty(key))
                        .toList();
                beans.forEach(bean -> checks.copyOf(bean).ifPresent(copy -> RemovedValues.reset(bean, copy, removed)));
                logLevels.resetRemoved();
            }
        }

        /** As at the start. Spring would create them at their next use, and fail only then. */
        void createScopedBeans() {
            ConfigurableListableBeanFactory factory = context.getBeanFactory();
            for (String name : factory.getBeanDefinitionNames()) {
                if (BindingChecks.isRefreshScoped(factory, name)
                        && !factory.getBeanDefinition(name).isLazyInit()) {
                    factory.getBean(name);
                }
            }
        }

        void undo() {
            sources.stream()
                    .filter(each -> !formerSources.contains(each))
                    .forEach(added -> sources.remove(added.getName()));
            String previous = null;
            for (PropertySource<?> former : formerSources) {
                if (sources.contains(former.getName())) {
                    sources.replace(former.getName(), former);
                } else if (previous == null) {
                    sources.addFirst(former);
                } else {
                    sources.addAfter(previous, former);
                }
                previous = former.getName();
            }
            if (hasReachedBeans) {
                formerValues.restore();
                context.publishEvent(new EnvironmentChangeEvent(context, changedKeys));
                logLevels.restore();
                context.getBean(RefreshScope.class).refreshAll();
            } else {
                // Setters that write static fields have kept the checked values.
                checks.run();
            }
        }
    }
}
