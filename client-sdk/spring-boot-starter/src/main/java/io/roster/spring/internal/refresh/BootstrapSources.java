// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.refresh;

import io.roster.spring.internal.environment.PropertyValues;
import io.roster.spring.internal.imports.ConfigImports;
import io.roster.spring.internal.imports.Startup;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.cloud.bootstrap.config.BootstrapPropertySource;
import org.springframework.cloud.bootstrap.config.PropertySourceBootstrapConfiguration;
import org.springframework.cloud.bootstrap.config.PropertySourceLocator;
import org.springframework.cloud.bootstrap.config.SimpleBootstrapPropertySource;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.Environment;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;

/** The property sources that the locators of Spring Cloud's bootstrap context supply, such as Vault's. Stateless. */
final class BootstrapSources {

    private static final Logger log = LoggerFactory.getLogger(BootstrapSources.class);

    private BootstrapSources() {}

    /**
     * Returns the sources with what the locators supply now. As in Spring Cloud's refresh, none is removed, because
     * a locator may supply nothing while its server is down.
     */
    static List<PropertySource<?>> reload(ConfigurableApplicationContext context, List<PropertySource<?>> sources) {
        ApplicationContext parent = context.getParent();
        List<PropertySource<?>> former = located(sources);
        if (parent == null || former.isEmpty()) {
            return sources;
        }
        StandardEnvironment environment = Startup.environmentOf(
                sources.stream().filter(each -> !former.contains(each)).toList());
        environment.setActiveProfiles(context.getEnvironment().getActiveProfiles());
        environment.setDefaultProfiles(context.getEnvironment().getDefaultProfiles());
        List<PropertySource<?>> found = new ArrayList<>();
        parent.getBeanProvider(PropertySourceLocator.class)
                .orderedStream()
                .forEach(locator -> found.addAll(locate(locator, environment)));

        // Property sources are equal if their names are. A new one follows the one that was located before it.
        List<PropertySource<?>> all = new ArrayList<>(sources);
        int next = all.indexOf(former.get(0));
        for (PropertySource<?> source : found) {
            if (all.contains(source)) {
                all.set(all.indexOf(source), source);
            } else {
                all.add(next, source);
            }
            next = all.indexOf(source) + 1;
        }
        return all;
    }

    /** Whether the located sources among these have other values. */
    static boolean differ(List<PropertySource<?>> one, List<PropertySource<?>> other) {
        return new PropertyValues(located(one))
                .differ(new PropertyValues(located(other)), Set.of(ConfigurationPropertyName.EMPTY));
    }

    private static List<PropertySource<?>> located(List<PropertySource<?>> sources) {
        return sources.stream()
                .filter(each ->
                        each.getName().startsWith(PropertySourceBootstrapConfiguration.BOOTSTRAP_PROPERTY_SOURCE_NAME))
                .toList();
    }

    private static List<PropertySource<?>> locate(PropertySourceLocator locator, Environment environment) {
        try {
            return Stream.ofNullable(locator.locateCollection(environment))
                    .flatMap(Collection::stream)
                    .<PropertySource<?>>map(source -> source instanceof EnumerablePropertySource<?> known
                            ? new BootstrapPropertySource<>(known)
                            : new SimpleBootstrapPropertySource<>(source))
                    .toList();
        } catch (RuntimeException failure) {
            log.warn(
                    "the property sources of {} keep their previous values, because it has failed: {}",
                    locator.getClass().getName(),
                    ConfigImports.withoutMessage(failure));
            return List.of();
        }
    }
}
