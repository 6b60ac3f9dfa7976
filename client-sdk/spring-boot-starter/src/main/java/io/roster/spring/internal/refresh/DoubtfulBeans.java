// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.refresh;

import io.roster.spring.internal.imports.Startup;
import java.util.ArrayList;
import java.util.List;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.context.Lifecycle;
import org.springframework.context.annotation.ScannedGenericBeanDefinition;

/**
 * Finds the properties beans that may keep an old value although they are bound again: those of libraries, those that
 * Spring starts once, and those with a destroy method but no init method to undo it. Not thread-safe.
 */
public final class DoubtfulBeans {

    private final ConfigurableListableBeanFactory factory;
    private final List<String> ownPackages = new ArrayList<>();

    public DoubtfulBeans(ConfigurableListableBeanFactory factory, Startup startup) {
        this.factory = factory;
        if (AutoConfigurationPackages.has(factory)) {
            ownPackages.addAll(AutoConfigurationPackages.get(factory));
        }
        for (Object source : startup.passes().get(0).application().getAllSources()) {
            if (source instanceof Class<?> type && !type.getName().startsWith("org.springframework.")) {
                ownPackages.add(type.getPackageName());
            }
        }
    }

    /** The packages of the application's main class, and those that it has declared for auto-configuration. */
    public List<String> ownPackages() {
        return List.copyOf(ownPackages);
    }

    public boolean includes(ConfigurationPropertiesBean bean) {
        return isOfLibrary(bean)
                || bean.getInstance() instanceof Lifecycle
                || (PropertiesBeans.hasDestroyMethod(factory, bean) && !PropertiesBeans.hasInitMethod(factory, bean));
    }

    private boolean isOfLibrary(ConfigurationPropertiesBean bean) {
        String home = PropertiesBeans.type(bean).getPackageName() + ".";
        return ownPackages.stream().noneMatch(own -> home.startsWith(own + "."))
                && !(factory.getBeanDefinition(bean.getName()) instanceof ScannedGenericBeanDefinition);
    }
}
