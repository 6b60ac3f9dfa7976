// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.refresh;

import io.roster.spring.internal.environment.Sources;
import io.roster.spring.internal.imports.ImportOrder;
import io.roster.spring.internal.imports.Startup;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration.RefreshProperties;
import org.springframework.cloud.context.config.ContextRefreshedWithApplicationEvent;
import org.springframework.cloud.context.refresh.ConfigDataContextRefresher;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;

/** Builds the property sources that a new start would have, without changing the environment. One thread at a time. */
final class NextSources {
    private NextSources() {}

    static List<PropertySource<?>> read(ConfigurableApplicationContext context, Startup startup) {
        // Property sources are equal if their names are.
        List<PropertySource<?>> next = new ArrayList<>(
                context.getEnvironment().getPropertySources().stream().toList());
        Set<PropertySource<?>> produced = new HashSet<>();
        for (Startup.Pass pass : startup.passes()) {
            List<PropertySource<?>> added = repeat(pass, context);
            added.removeAll(produced);
            merge(added, next);
            produced.addAll(added);
        }
        boolean isDecryptedLater = startup.passes().size() > 1;
        next.removeIf(source -> !produced.contains(source)
                && (Sources.isImport(source) || (Sources.isDecrypted(source) && !isDecryptedLater)));
        return next;
    }

    /** Spring Cloud's refresher runs the post-processors, whose types differ between Boot 3 and 4. */
    private static List<PropertySource<?>> repeat(Startup.Pass pass, ConfigurableApplicationContext context) {
        List<PropertySource<?>> given = new ArrayList<>(pass.given());
        List<String> retained = Binder.get(context.getEnvironment())
                .bind("spring.cloud.refresh.additional-property-sources-to-retain", Bindable.listOf(String.class))
                .orElse(List.of());
        context.getEnvironment().getPropertySources().stream()
                .filter(source ->
                        retained.contains(source.getName()) && !pass.given().contains(source))
                .forEach(given::add);
        StandardEnvironment environment = Startup.environmentOf(given);
        environment.setActiveProfiles(pass.environment().getActiveProfiles());
        environment.setDefaultProfiles(pass.environment().getDefaultProfiles());
        try (GenericApplicationContext scratch = new GenericApplicationContext()) {
            scratch.refresh();
            // The post-processors may ask for beans, but no event may reach the application.
            scratch.getBeanFactory().setParentBeanFactory(context.getBeanFactory());
            var refresher = new ConfigDataContextRefresher(scratch, new RefreshScope(), new RefreshProperties()) {
                @Override
                protected StandardEnvironment copyEnvironment(ConfigurableEnvironment unused) {
                    return environment;
                }
            };
            refresher.onApplicationEvent(
                    new ContextRefreshedWithApplicationEvent(pass.application(), new String[0], context));
            refresher.refreshEnvironment();
        }
        ImportOrder.apply(environment);
        return environment.getPropertySources().stream()
                .filter(source -> !given.contains(source))
                .collect(Collectors.toCollection(ArrayList::new));
    }

    /** A known source keeps its place, and a new one goes next to its neighbor. */
    private static void merge(List<PropertySource<?>> added, List<PropertySource<?>> all) {
        int successor = added.stream().mapToInt(all::indexOf).max().orElse(-1) + 1;
        for (int i = added.size() - 1; i >= 0; i--) {
            PropertySource<?> source = added.get(i);
            int place = all.indexOf(source);
            // An import moves if the list that names it has another order now.
            if (place >= 0 && (place < successor || !Sources.isImport(source))) {
                all.set(place, source);
                successor = place;
            } else {
                all.remove(source);
                all.add(successor, source);
            }
        }
    }
}
