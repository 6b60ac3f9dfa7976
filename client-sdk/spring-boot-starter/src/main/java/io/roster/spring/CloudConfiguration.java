// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring;

import io.roster.client.RosterClient;
import io.roster.spring.internal.discovery.BalancerWarnings;
import io.roster.spring.internal.discovery.DiscoveryHealth;
import io.roster.spring.internal.discovery.HeartbeatEvents;
import io.roster.spring.internal.discovery.RosterDiscoveryClient;
import io.roster.spring.internal.discovery.RosterReactiveDiscoveryClient;
import io.roster.spring.internal.discovery.ServiceLists;
import io.roster.spring.internal.discovery.ServiceNames;
import io.roster.spring.internal.registration.OwnDescription;
import io.roster.spring.internal.registration.OwnInstance;
import io.roster.spring.internal.registration.RegistrationEvents;
import io.roster.spring.internal.registration.RosterRegistration;
import io.roster.spring.internal.registration.RosterServiceRegistry;
import io.roster.spring.internal.registration.SecondRegistry;
import io.roster.spring.internal.setup.RosterProperties;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.cloud.client.ConditionalOnReactiveDiscoveryEnabled;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.client.serviceregistry.RegistrationLifecycle;
import org.springframework.cloud.loadbalancer.annotation.LoadBalancerClients;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** The beans for Spring Cloud's discovery and registration. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(name = "org.springframework.cloud.client.discovery.DiscoveryClient")
@ConditionalOnProperty(name = "spring.cloud.discovery.enabled", matchIfMissing = true)
final class CloudConfiguration {

    @Bean
    static SecondRegistry rosterSecondRegistry() {
        return new SecondRegistry();
    }

    @Bean
    RosterRegistration rosterRegistration(OwnDescription own) {
        return new RosterRegistration(own);
    }

    @Bean
    RosterServiceRegistry rosterServiceRegistry(RosterClient client, RosterProperties properties, OwnInstance own) {
        return new RosterServiceRegistry(client, properties, own);
    }

    @Bean
    RegistrationEvents rosterRegistrationEvents(
            RosterRegistration registration,
            ApplicationEventPublisher publisher,
            ObjectProvider<RegistrationLifecycle<Registration>> callbacks) {
        return new RegistrationEvents(registration, publisher, callbacks);
    }

    @Bean
    ServiceLists rosterServiceLists(RosterClient client, RosterProperties properties) {
        return new ServiceLists(client, properties);
    }

    @Bean
    ServiceNames rosterServiceNames(RosterClient client, RosterProperties properties, ServiceLists lists) {
        return new ServiceNames(client, properties.group(), lists);
    }

    @Bean
    static DiscoveryHealth rosterDiscoveryHealth(BeanFactory beans) {
        return new DiscoveryHealth(beans);
    }

    @Bean
    BalancerWarnings rosterBalancerWarnings(ConfigurableApplicationContext context) {
        return new BalancerWarnings(context);
    }

    @Bean
    HeartbeatEvents rosterHeartbeatEvents(ServiceNames names, ServiceLists lists, ApplicationContext context) {
        return new HeartbeatEvents(names, lists, context);
    }

    @Bean
    @ConditionalOnProperty(name = "spring.cloud.discovery.blocking.enabled", matchIfMissing = true)
    RosterDiscoveryClient rosterDiscoveryClient(
            ServiceLists lists, ServiceNames names, ObjectProvider<DiscoveryClient> clients) {
        return new RosterDiscoveryClient(lists, names, clients);
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnReactiveDiscoveryEnabled
    static class Reactive {

        @Bean
        RosterReactiveDiscoveryClient rosterReactiveDiscoveryClient(ServiceLists lists, ServiceNames names) {
            return new RosterReactiveDiscoveryClient(lists, names);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.springframework.cloud.loadbalancer.annotation.LoadBalancerClients")
    @LoadBalancerClients(defaultConfiguration = RosterLoadBalancerConfiguration.class)
    static class LoadBalancing {}
}
