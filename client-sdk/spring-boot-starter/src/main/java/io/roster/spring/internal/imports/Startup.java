// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.imports;

import io.roster.spring.internal.environment.Sources;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.context.ApplicationListener;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;

/**
 * How an application has built its environment, so that a refresh can do the same. Written by the thread that starts
 * the application, and read by any thread afterwards.
 */
public final class Startup {

    /**
     * One run of Spring's environment post-processors. Spring Cloud's bootstrap context has one of its own.
     *
     * @param given the sources that existed before
     */
    public record Pass(
            SpringApplication application, ConfigurableEnvironment environment, List<PropertySource<?>> given) {}

    /** The latest comes first. */
    private final List<Pass> passes = new CopyOnWriteArrayList<>();

    private final ProfilePreview preview = new ProfilePreview();
    private final StartupReads reads = new StartupReads();

    public List<Pass> passes() {
        return passes;
    }

    ProfilePreview preview() {
        return preview;
    }

    public StartupReads reads() {
        return reads;
    }

    /** A new environment with only these sources. */
    public static StandardEnvironment environmentOf(Iterable<PropertySource<?>> sources) {
        StandardEnvironment environment = new StandardEnvironment();
        MutablePropertySources own = environment.getPropertySources();
        own.forEach(standard -> own.remove(standard.getName()));
        for (PropertySource<?> source : sources) {
            if (!ConfigurationPropertySources.isAttachedConfigurationPropertySource(source)) {
                own.addLast(source);
            }
        }
        return environment;
    }

    /** Empty for the application that Spring Cloud's legacy refresher starts. */
    private static Optional<Startup> of(ConfigurableEnvironment environment) {
        return Optional.ofNullable(ImportLifecycle.find(Binder.get(environment)))
                .filter(imports -> !environment.getPropertySources().contains("refreshArgs"))
                .map(ConfigImports::startup);
    }

    /** Runs just before the listener that processes the imports. */
    @Order(Ordered.HIGHEST_PRECEDENCE + 9)
    static final class BeforeImports implements ApplicationListener<ApplicationEnvironmentPreparedEvent> {
        @Override
        public void onApplicationEvent(ApplicationEnvironmentPreparedEvent event) {
            ConfigurableEnvironment environment = event.getEnvironment();
            List<PropertySource<?>> given = environment.getPropertySources().stream()
                    .filter(source -> !Sources.isImport(source))
                    .toList();
            of(environment).ifPresent(startup -> {
                startup.passes.add(0, new Pass(event.getSpringApplication(), environment, given));
                startup.preview.onPass(environment);
            });
        }
    }

    /** Runs just after that listener, and before logging starts. */
    @Order(Ordered.HIGHEST_PRECEDENCE + 11)
    static final class AfterImports implements ApplicationListener<ApplicationEnvironmentPreparedEvent> {
        @Override
        public void onApplicationEvent(ApplicationEnvironmentPreparedEvent event) {
            ConfigurableEnvironment environment = event.getEnvironment();
            ConfigImports imports = ImportLifecycle.find(Binder.get(environment));
            if (imports == null || imports.all().isEmpty()) {
                return;
            }
            ImportOrder.apply(environment);
            if (!Sources.isBootstrap(environment)) {
                imports.startup().reads.start(environment);
            }
        }
    }
}
