// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring;

import java.util.ArrayList;
import java.util.List;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.context.annotation.ScannedGenericBeanDefinition;

/** Tells the properties beans of libraries from the application's own. Not thread-safe. */
final class LibraryBeans {

    private final ConfigurableListableBeanFactory factory;
    private final List<String> ownPackages = new ArrayList<>();

    LibraryBeans(ConfigurableListableBeanFactory factory, Startup startup) {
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

    boolean includes(ConfigurationPropertiesBean bean) {
        String home = PropertiesBeans.type(bean).getPackageName() + ".";
        return ownPackages.stream().noneMatch(own -> home.startsWith(own + "."))
                && !(factory.getBeanDefinition(bean.getName()) instanceof ScannedGenericBeanDefinition);
    }
}
