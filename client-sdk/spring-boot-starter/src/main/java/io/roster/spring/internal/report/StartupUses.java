// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.report;

import io.roster.spring.internal.environment.PropertyValues;
import io.roster.spring.internal.imports.Startup;
import io.roster.spring.internal.imports.StartupReads;
import io.roster.spring.internal.refresh.BindingChecks;
import io.roster.spring.internal.refresh.Conditions;
import io.roster.spring.internal.refresh.DoubtfulBeans;
import io.roster.spring.internal.refresh.Placeholders;
import io.roster.spring.internal.refresh.PropertiesBeans;
import io.roster.spring.internal.refresh.Refresher;
import io.roster.spring.internal.setup.RosterProperties;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.context.ConfigurableApplicationContext;

/** Finds the properties that an application has read once, and that no refresh reads again. Not thread-safe. */
final class StartupUses {

    /** The keys of libraries for which tests show that a refresh has the effect of a new start. */
    private static final Set<ConfigurationPropertyName> PROVEN = PropertyValues.namesOfKeys(List.of(
            "logging.level",
            "roster.config.refreshable",
            "spring.cloud.gateway.server.webflux.default-filters",
            "spring.cloud.gateway.server.webflux.discovery.locator.filters",
            "spring.cloud.gateway.server.webflux.discovery.locator.include-expression",
            "spring.cloud.gateway.server.webflux.routes",
            "spring.cloud.gateway.server.webmvc.routes",
            "spring.config"));

    /**
     * The names of Spring Cloud Gateway before Spring Boot 3.5. A later gateway copies them to the new names only at its
     * start, so they count only if its properties bean has this prefix.
     */
    private static final String FORMER_GATEWAY = "spring.cloud.gateway";

    private static final Set<ConfigurationPropertyName> PROVEN_OF_FORMER_GATEWAY =
            PropertyValues.namesOfKeys(List.of(FORMER_GATEWAY + ".default-filters", FORMER_GATEWAY + ".routes"));

    /** Those that certainly keep their values. */
    private final Set<ConfigurationPropertyName> fixed = new HashSet<>();

    /** Those that may keep them, unless they are {@link #refreshable}. */
    private final Set<ConfigurationPropertyName> doubtful = new HashSet<>(StartupReads.FRAMEWORK);

    private final Set<ConfigurationPropertyName> refreshable = new HashSet<>(PROVEN);
    private final Set<String> texts = new HashSet<>();

    StartupUses(
            ConfigurableApplicationContext context,
            Refresher refresher,
            Startup startup,
            PropertyValues atStart,
            Conditions conditions) {
        ConfigurableListableBeanFactory factory = context.getBeanFactory();
        refreshable.addAll(PropertyValues.namesOfKeys(RosterProperties.of(Binder.get(context.getEnvironment()))
                .config()
                .refreshable()));
        fixed.addAll(conditions.keys());
        texts.addAll(conditions.expressions());
        for (String name : factory.getBeanDefinitionNames()) {
            if (BindingChecks.isPlainSingleton(factory, name)) {
                texts.addAll(Placeholders.of(factory, name).texts());
            }
        }
        // A text knows its default value, so it is the better judge of its keys.
        Set<ConfigurationPropertyName> read = new HashSet<>(startup.reads().names());
        texts.forEach(text -> read.removeAll(atStart.text(text).origins()));
        doubtful.addAll(read);
        fixed.addAll(refresher.leftovers());
        DoubtfulBeans inDoubt = new DoubtfulBeans(factory, startup);
        doubtful.addAll(new CopiedValues(factory, inDoubt.ownPackages(), atStart).find(texts));
        for (ConfigurationPropertiesBean bean : refresher.beans()) {
            if (!refresher.rebinds(bean)) {
                fixed.addAll(PropertiesBeans.names(bean));
            }
            if (bean.getName().equals("gatewayProperties")
                    && bean.getAnnotation().prefix().equals(FORMER_GATEWAY)) {
                refreshable.addAll(PROVEN_OF_FORMER_GATEWAY);
            }
            if (inDoubt.includes(bean)) {
                doubtful.addAll(PropertiesBeans.names(bean));
            }
        }
    }

    boolean includes(ConfigurationPropertyName name) {
        return PropertyValues.covers(fixed, name)
                || (PropertyValues.covers(doubtful, name) && !PropertyValues.covers(refreshable, name));
    }

    /** The texts with placeholders, such as those of {@code @Value} and {@code @Scheduled}. */
    Set<String> texts() {
        return texts;
    }
}
