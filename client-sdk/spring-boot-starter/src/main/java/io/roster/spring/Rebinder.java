// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring;

import java.util.Set;
import java.util.function.Predicate;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.cloud.context.properties.ConfigurationPropertiesBeans;
import org.springframework.cloud.context.properties.ConfigurationPropertiesRebinder;
import org.springframework.context.ApplicationContext;
import org.springframework.jmx.export.annotation.ManagedOperation;

/**
 * Binds only the beans that a refresh concerns, and binds them in place. Since version 5.0.2, Spring Cloud's own class
 * first resets each bean, which erases the values that code has set. Thread: any.
 */
final class Rebinder extends ConfigurationPropertiesRebinder {
    private final ApplicationContext context;
    private final Predicate<ConfigurationPropertiesBean> isConcerned;

    Rebinder(
            ConfigurationPropertiesBeans beans,
            ApplicationContext context,
            Predicate<ConfigurationPropertiesBean> isConcerned) {
        super(beans);
        this.context = context;
        this.isConcerned = isConcerned;
    }

    static boolean isRefreshable(ConfigurationPropertiesBean bean, ConfigurationPropertiesRebinder rebinder) {
        Set<String> never = rebinder.getNeverRefreshable();
        return !never.contains(bean.getName())
                && !never.contains(PropertiesBeans.type(bean).getName());
    }

    @Override
    @ManagedOperation
    public boolean rebind(String name) {
        ApplicationContext owner = context;
        while (owner != null && !owner.containsLocalBean(name)) {
            owner = owner.getParent();
        }
        if (owner == null || !getBeanNames().contains(name)) {
            return false;
        }
        Object target = PropertiesBeans.target(owner.getBean(name));
        ConfigurationPropertiesBean bean = ConfigurationPropertiesBean.get(owner, target, name);
        if (bean == null || !isRefreshable(bean, this) || !isConcerned.test(bean)) {
            return false;
        }
        try {
            synchronized (this) {
                owner.getAutowireCapableBeanFactory().destroyBean(target);
                owner.getAutowireCapableBeanFactory().initializeBean(target, name);
            }
            return true;
        } catch (RuntimeException failure) {
            getErrors().put(name, failure);
            throw failure;
        }
    }
}
