// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.refresh;

import io.roster.spring.internal.environment.LogLevels;
import io.roster.spring.internal.environment.PropertyValues;
import io.roster.spring.internal.environment.Sources;
import io.roster.spring.internal.imports.ConfigImports;
import io.roster.spring.internal.setup.RosterProperties;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration.RefreshProperties;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;

/** One refresh to new property sources, and the way back from it. Serves one thread. */
final class RefreshAttempt implements Rebinder.Refresh {

    private static final Logger log = LoggerFactory.getLogger(RefreshAttempt.class);
    private static final Set<ConfigurationPropertyName> LOG_LEVELS = Set.of(PropertyValues.name(LogLevels.PREFIX));

    private final ConfigurableApplicationContext context;
    private final BoundBeans bound;
    private final ConfigImports imports;
    private final LogLevels levels;
    private final MutablePropertySources sources;
    private final List<PropertySource<?>> formerSources;
    private final List<PropertySource<?>> nextSources;
    private final PropertyValues before;
    private final BindingChecks checks;

    /** The names of the beans that have got new values. */
    private final Set<String> touched = new HashSet<>();

    private PropertyValues after;
    private @Nullable ConfigurationPropertiesBean failed;
    private boolean hasReachedBeans;
    private boolean isUndoing;

    RefreshAttempt(
            ConfigurableApplicationContext context,
            BoundBeans bound,
            ConfigImports imports,
            PropertyValues atStart,
            LogLevels levels,
            List<PropertySource<?>> nextSources) {
        this.context = context;
        this.bound = bound;
        this.imports = imports;
        this.levels = levels;
        this.nextSources = nextSources;
        sources = context.getEnvironment().getPropertySources();
        formerSources = sources.stream().toList();
        before = new PropertyValues(formerSources);
        after = new PropertyValues(nextSources);
        checks = new BindingChecks(context, () -> Conditions.of(context).differ(atStart, after));
        bound.all().stream()
                .filter(this::hasChanged)
                .forEach(bean -> checks.addBean(bean, bound.of(bean.getInstance())));
    }

    boolean hasReachedBeans() {
        return hasReachedBeans;
    }

    /** Whether the bean at which {@link #run} has failed did not take its former values either. */
    boolean hasSkippedFailedBean() {
        return failed != null && bound.isSkipped(failed);
    }

    /** Whether a properties singleton has stayed destroyed, although {@link #undo} has given it its former values. */
    boolean hasDestroyedBean() {
        return touched.stream().anyMatch(bound.destroyed()::includes);
    }

    /** Throws the first failure. */
    void run() {
        try {
            refreshTo(nextSources, this::check);
        } finally {
            imports.startup().reads().stop(context.getEnvironment());
        }
        useScopedBeansAndRoutes();
    }

    /** After {@link #run} has failed. It repeats the checks, because setters may have kept values in static fields. */
    void undo() {
        isUndoing = true;
        if (hasReachedBeans) {
            refreshTo(formerSources, () -> {
                levels.saveDefaults();
                checks.run();
            });
            useScopedBeansAndRoutes();
        } else {
            Sources.replace(sources, formerSources);
            checks.run();
        }
    }

    /** After {@link #undo} has failed too, goes as far as it can. Returns the keys that may have had no effect. */
    Set<ConfigurationPropertyName> applyUnchecked() {
        isUndoing = false;
        try {
            refreshTo(nextSources, levels::saveDefaults);
        } catch (RuntimeException | LinkageError expected) {
            log.debug("the refresh has failed again: {}", ConfigImports.withoutMessage(expected));
        }
        return Stream.concat(before.names().stream(), after.names().stream())
                .filter(name -> !PropertyValues.covers(LOG_LEVELS, name))
                .filter(name -> !Objects.equals(
                        before.property(name).value(), after.property(name).value()))
                .collect(Collectors.toSet());
    }

    @Override
    public boolean concerns(ConfigurationPropertiesBean bean) {
        return isUndoing ? touched.contains(bean.getName()) : hasChanged(bean);
    }

    /**
     * A destroy method may end what no init method starts again, such as scheduled tasks. The keys of a doubtful bean
     * need a restart anyway, unless the application has listed them as refreshable.
     */
    @Override
    public boolean keepsRunning(ConfigurationPropertiesBean bean) {
        ConfigurableListableBeanFactory factory = context.getBeanFactory();
        if (!PropertiesBeans.hasDestroyMethod(factory, bean)
                || !new DoubtfulBeans(factory, imports.startup()).includes(bean)) {
            return false;
        }
        Set<ConfigurationPropertyName> listed =
                PropertyValues.namesOfKeys(RosterProperties.of(Binder.get(context.getEnvironment()))
                        .config()
                        .refreshable());
        Set<ConfigurationPropertyName> own = PropertiesBeans.names(bean);
        return own.stream().noneMatch(name -> PropertyValues.covers(listed, name))
                && listed.stream().noneMatch(name -> PropertyValues.covers(own, name));
    }

    @Override
    public void rebind(ConfigurationPropertiesBean bean, Runnable rebinding) {
        touched.add(bean.getName());
        try {
            rebinding.run();
        } catch (RuntimeException | LinkageError failure) {
            if (!isUndoing) {
                failed = bean;
                throw failure;
            }
            bound.skip(bean);
            log.warn(
                    "the bean {} is no longer refreshed, because that fails with its previous values too: {}; changes of {} need a restart",
                    bean.getName(),
                    imports.reason(failure),
                    PropertiesBeans.prefix(bean));
        }
    }

    private boolean hasChanged(ConfigurationPropertiesBean bean) {
        return before.differ(after, PropertiesBeans.names(bean));
    }

    /** Runs after the environment has changed, and before the beans do. */
    private void check() {
        after = new PropertyValues(sources);
        checks.run();
        levels.saveDefaults();
        hasReachedBeans = true;
        imports.startup().reads().startRefresh(context.getEnvironment());
    }

    private void refreshTo(List<PropertySource<?>> wanted, Runnable beforeBeans) {
        try {
            new ContextRefresher(context, context.getBean(RefreshScope.class), new RefreshProperties()) {
                @Override
                protected void updateEnvironment() {
                    Sources.replace(sources, wanted);
                    Decryption.run(context);
                    beforeBeans.run();
                }
            }.refresh();
        } finally {
            // Spring Cloud may have set some levels before a failure.
            if (hasReachedBeans) {
                levels.apply();
            }
        }
    }

    /** As at the start. Spring would create them at their next use, and fail only then. */
    private void useScopedBeansAndRoutes() {
        ConfigurableListableBeanFactory factory = context.getBeanFactory();
        for (String name : factory.getBeanDefinitionNames()) {
            if (BindingChecks.isRefreshScoped(factory, name)
                    && !factory.getBeanDefinition(name).isLazyInit()) {
                createScopedBean(name);
            }
        }
        GatewayRoutes.check(context);
    }

    private void createScopedBean(String name) {
        try {
            context.getBean(name);
        } catch (RuntimeException | LinkageError failure) {
            if (isUndoing) {
                bound.destroyed().add(name, Set.of());
            }
            throw failure;
        }
    }
}
