// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.refresh;

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindingPostProcessor;
import org.springframework.cloud.context.properties.ConfigurationPropertiesBeans;
import org.springframework.cloud.context.properties.ConfigurationPropertiesRebinder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jmx.export.annotation.ManagedAttribute;
import org.springframework.jmx.export.annotation.ManagedOperation;

/**
 * Binds only the beans that a refresh concerns, and binds them in place. Since version 5.0.2, Spring Cloud's own class
 * first resets each bean, which erases the values that code has set. Thread: any.
 */
public final class Rebinder extends ConfigurationPropertiesRebinder {

    private static final Logger log = LoggerFactory.getLogger(Rebinder.class);

    /** What the running refresh wants. The defaults are those of a refresh that others have started. */
    public interface Refresh {

        /** What others' refreshes have changed is not known, so they concern every bean. */
        default boolean concerns(ConfigurationPropertiesBean bean) {
            return true;
        }

        /** Whether only the setters of the bean are called, and not its destroy and init methods. */
        default boolean keepsRunning(ConfigurationPropertiesBean bean) {
            return false;
        }

        /** Runs the rebinding of one bean, and decides what its failure means. */
        default void rebind(ConfigurationPropertiesBean bean, Runnable rebinding) {
            rebinding.run();
        }
    }

    private final ApplicationContext context;
    private final BoundBeans bound;
    private final Supplier<Refresh> running;
    private final Set<String> logged = ConcurrentHashMap.newKeySet();

    public Rebinder(
            ConfigurationPropertiesBeans beans,
            ApplicationContext context,
            BoundBeans bound,
            Supplier<Refresh> running) {
        super(beans);
        this.context = context;
        this.bound = bound;
        this.running = running;
    }

    static boolean isRefreshable(ConfigurationPropertiesBean bean, ConfigurationPropertiesRebinder rebinder) {
        Set<String> never = rebinder.getNeverRefreshable();
        return !never.contains(bean.getName())
                && !never.contains(PropertiesBeans.type(bean).getName());
    }

    /** Spring Cloud misses the beans that were created for a post-processor, before its own existed. */
    @Override
    @ManagedAttribute
    public Set<String> getBeanNames() {
        Set<String> names = new HashSet<>(super.getBeanNames());
        names.addAll(bound.names());
        return names;
    }

    @Override
    @ManagedOperation
    public void rebind() {
        getErrors().clear();
        getBeanNames().forEach(this::rebind);
    }

    @Override
    @ManagedOperation
    public boolean rebind(String name) {
        ApplicationContext found = context;
        while (found != null && !found.containsLocalBean(name)) {
            found = found.getParent();
        }
        if (!(found instanceof ConfigurableApplicationContext owner)
                || !getBeanNames().contains(name)) {
            return false;
        }
        Refresh refresh = running.get();
        ConfigurationPropertiesBean bean = bound.describe(owner, name);
        if (bean == null || bound.isSkipped(bean) || !refresh.concerns(bean)) {
            return false;
        }
        if (PropertiesBeans.isReplaced(owner, bean)) {
            if (logged.add(name)) {
                log.warn(
                        "the bean {} is not refreshed, because another object wraps or replaces it; changes of {} need a restart",
                        name,
                        PropertiesBeans.prefix(bean));
            }
            return false;
        }
        if (!isRefreshable(bean, this)) {
            return false;
        }
        try {
            refresh.rebind(bean, () -> bindInPlace(owner, bean, refresh));
            return true;
        } catch (RuntimeException failure) {
            getErrors().put(name, failure);
            throw failure;
        }
    }

    private synchronized void bindInPlace(
            ConfigurableApplicationContext owner, ConfigurationPropertiesBean bean, Refresh refresh) {
        Object instance = bean.getInstance();
        BoundBean state = bound.of(instance);
        if (state != null && refresh.keepsRunning(bean)) {
            state.withoutLifecycle(() -> owner.getBean(ConfigurationPropertiesBindingPostProcessor.class)
                    .postProcessBeforeInitialization(instance, bean.getName()));
        } else {
            rebuild(owner.getBeanFactory(), bean);
        }
    }

    private void rebuild(ConfigurableListableBeanFactory factory, ConfigurationPropertiesBean bean) {
        factory.destroyBean(bean.getInstance());
        try {
            factory.initializeBean(bean.getInstance(), bean.getName());
        } catch (RuntimeException | LinkageError failure) {
            if (PropertiesBeans.hasDestroyMethod(factory, bean)) {
                bound.destroyed().add(bean.getName(), PropertiesBeans.names(bean));
            }
            throw failure;
        }
        bound.destroyed().onRebuilt(bean.getName());
    }
}
