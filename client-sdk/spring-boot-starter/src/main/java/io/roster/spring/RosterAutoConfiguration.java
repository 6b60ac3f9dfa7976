// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring;

import io.roster.client.RosterClient;
import io.roster.client.RosterClientBuilder;
import io.roster.client.ServerStatus;
import io.roster.spring.internal.imports.ConfigImports;
import io.roster.spring.internal.refresh.BoundBeans;
import io.roster.spring.internal.refresh.CheckedRefresh;
import io.roster.spring.internal.refresh.Rebinder;
import io.roster.spring.internal.refresh.Refresher;
import io.roster.spring.internal.registration.OwnDescription;
import io.roster.spring.internal.registration.OwnInstance;
import io.roster.spring.internal.report.ConfigWatcher;
import io.roster.spring.internal.setup.ClientFactory;
import io.roster.spring.internal.setup.PropertiesConnectionDetails;
import io.roster.spring.internal.setup.RosterProperties;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.condition.SearchStrategy;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.cloud.context.properties.ConfigurationPropertiesBeans;
import org.springframework.cloud.context.properties.ConfigurationPropertiesRebinder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.ConfigurationCondition;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * Auto-configures a {@link RosterClient}, the registration of the application and the refresh of imported
 * configurations. It applies if {@code roster.server} is set or a {@link RosterConnectionDetails} bean exists, unless
 * {@code roster.enabled} is false. If the application defines its own client bean, that bean is used.
 *
 * <p>The beans for Spring Cloud, Micrometer and Actuator are added if those libraries are on the class path.
 */
@AutoConfiguration(
        beforeName = {
            "org.springframework.cloud.autoconfigure.ConfigurationPropertiesRebinderAutoConfiguration",
            "org.springframework.cloud.client.discovery.simple.SimpleDiscoveryClientAutoConfiguration",
            "org.springframework.cloud.client.ReactiveCommonsClientAutoConfiguration",
            "org.springframework.cloud.client.serviceregistry.ServiceRegistryAutoConfiguration"
        })
@Conditional(RosterAutoConfiguration.HasServer.class)
@Import(CloudConfiguration.class)
public final class RosterAutoConfiguration {

    RosterAutoConfiguration() {}

    /** It binds the properties, because a list in YAML is no single property. It runs when the other beans are known. */
    static final class HasServer implements ConfigurationCondition {

        @Override
        public ConfigurationPhase getConfigurationPhase() {
            return ConfigurationPhase.REGISTER_BEAN;
        }

        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata unused) {
            RosterProperties properties = RosterProperties.of(Binder.get(context.getEnvironment()));
            String[] details = Objects.requireNonNull(context.getBeanFactory())
                    .getBeanNamesForType(RosterConnectionDetails.class, true, false);
            return properties.enabled() && (!properties.server().isEmpty() || details.length > 0);
        }
    }

    @Bean
    RosterProperties rosterProperties(Environment environment) {
        return RosterProperties.of(Binder.get(environment));
    }

    @Bean
    @ConditionalOnMissingBean(search = SearchStrategy.CURRENT)
    RosterConnectionDetails rosterConnectionDetails(Environment environment, ObjectProvider<SslBundles> bundles) {
        return new PropertiesConnectionDetails(Binder.get(environment), bundles.getIfAvailable());
    }

    @Bean
    ClientFactory rosterClientFactory(
            RosterProperties properties, Environment environment, RosterConnectionDetails details) {
        return new ClientFactory(properties, RosterProperties.application(Binder.get(environment)), details);
    }

    @Bean
    @ConditionalOnMissingBean
    RosterClient rosterClient(ClientFactory factory, ObjectProvider<ConfigImports> imports) {
        RosterClientBuilder client = factory.forApplication();
        if (imports.stream().anyMatch(all -> all.isOffline(factory.details().getServers()))) {
            client.startOffline();
        }
        return client.build();
    }

    @Bean
    OwnDescription rosterOwnDescription(RosterProperties properties, Environment environment) {
        return new OwnDescription(properties, environment);
    }

    @Bean
    OwnInstance rosterOwnInstance(
            RosterClient client,
            RosterProperties properties,
            OwnDescription description,
            ObjectProvider<OwnInstance.Observer> cloud,
            ApplicationContext context) {
        OwnInstance.Observer observer = cloud.getIfAvailable(() -> new OwnInstance.Observer() {});
        return new OwnInstance(client, properties.instance(), description, observer, context);
    }

    @Bean
    ConfigWatcher rosterConfigWatcher(ClientFactory factory, ConfigurableApplicationContext context) {
        return new ConfigWatcher(factory, context);
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.springframework.cloud.context.refresh.ContextRefresher")
    @ConditionalOnProperty(name = "spring.cloud.refresh.enabled", matchIfMissing = true)
    static class Refresh {

        @Bean
        static BoundBeans rosterBoundBeans(ConfigurableApplicationContext context) {
            return new BoundBeans(context);
        }

        @Bean
        CheckedRefresh rosterCheckedRefresh(ConfigurableApplicationContext context, BoundBeans bound) {
            return new CheckedRefresh(context, bound);
        }

        /** Spring Cloud's own beans of these two types have the same names and conditions. */
        @Bean
        @ConditionalOnMissingBean(search = SearchStrategy.CURRENT)
        static ConfigurationPropertiesBeans configurationPropertiesBeans() {
            return new ConfigurationPropertiesBeans();
        }

        @Bean
        @ConditionalOnMissingBean(search = SearchStrategy.CURRENT)
        ConfigurationPropertiesRebinder configurationPropertiesRebinder(
                ConfigurationPropertiesBeans beans,
                ApplicationContext context,
                BoundBeans bound,
                CheckedRefresh refresh) {
            return new Rebinder(beans, context, bound, refresh::running);
        }
    }

    @Bean
    ClientState rosterClientState(RosterClient client, ObjectProvider<ConfigImports> imports) {
        return new ClientState(client, imports.getIfAvailable());
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "io.micrometer.core.instrument.binder.MeterBinder")
    static class Metrics {

        @Bean
        RosterMetrics rosterMetrics(ClientState state) {
            return new RosterMetrics(state);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.springframework.boot.actuate.endpoint.annotation.Endpoint")
    static class Actuator {

        @Bean
        RosterEndpoint rosterEndpoint(ClientState state) {
            return new RosterEndpoint(state);
        }
    }

    /**
     * The status is never DOWN. Without a server the application uses its last lists, and a restart would not help. A
     * version that destroys a bean reaches all instances together, so a probe would remove them all.
     */
    private static String health(ServerStatus status) {
        return status.state() == ServerStatus.State.CONNECTED ? "UP" : "UNKNOWN";
    }

    private static Map<String, String> details(
            ServerStatus status, ObjectProvider<ConfigImports> imports, ObjectProvider<Refresher> refresher) {
        Map<String, String> details = new TreeMap<>(Map.of("server", String.valueOf(status.address())));
        if (status.state() != ServerStatus.State.CONNECTED) {
            details.put("error", String.valueOf(status.lastError()));
        }
        imports.ifAvailable(all -> details.putAll(all.problems()));
        refresher.stream()
                .flatMap(each -> each.destroyed().problem().stream())
                .forEach(problem -> details.put("destroyedBeans", problem));
        return details;
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.springframework.boot.actuate.health.HealthIndicator")
    static class HealthOfBoot3 {

        @Bean
        org.springframework.boot.actuate.health.HealthIndicator rosterHealthIndicator(
                RosterClient client, ObjectProvider<ConfigImports> imports, ObjectProvider<Refresher> refresher) {
            return () -> {
                ServerStatus status = client.serverStatus();
                return org.springframework.boot.actuate.health.Health.status(health(status))
                        .withDetails(details(status, imports, refresher))
                        .build();
            };
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.springframework.boot.health.contributor.HealthIndicator")
    static class HealthOfBoot4 {

        @Bean
        org.springframework.boot.health.contributor.HealthIndicator rosterHealthIndicator(
                RosterClient client, ObjectProvider<ConfigImports> imports, ObjectProvider<Refresher> refresher) {
            return () -> {
                ServerStatus status = client.serverStatus();
                return org.springframework.boot.health.contributor.Health.status(health(status))
                        .withDetails(details(status, imports, refresher))
                        .build();
            };
        }
    }
}
