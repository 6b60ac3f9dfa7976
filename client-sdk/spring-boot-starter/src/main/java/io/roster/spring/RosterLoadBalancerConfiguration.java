// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring;

import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.loadbalancer.cache.LoadBalancerCacheManager;
import org.springframework.cloud.loadbalancer.core.CachingServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;

/**
 * Supplies Spring Cloud LoadBalancer with the instance lists that Roster pushes. Spring Cloud applies this
 * configuration to the child context of each service. It is public only because the code that Spring AOT generates
 * names it; applications do not use it.
 */
public final class RosterLoadBalancerConfiguration {

    RosterLoadBalancerConfiguration() {}

    @Bean
    @ConditionalOnMissingBean
    @ConditionalOnProperty(
            name = "spring.cloud.loadbalancer.configurations",
            havingValue = "default",
            matchIfMissing = true)
    ServiceInstanceListSupplier rosterInstances(ServiceLists lists, ApplicationContext context) {
        String service = String.valueOf(LoadBalancerClientFactory.getName(context.getEnvironment()));
        ServiceInstanceListSupplier others = new OtherInstances(
                service,
                context.getBeanProvider(ReactiveDiscoveryClient.class),
                context.getBeanProvider(DiscoveryClient.class));
        // Other clients may send a request for each lookup.
        LoadBalancerCacheManager cache =
                context.getBeanProvider(LoadBalancerCacheManager.class).getIfAvailable();
        return new PushedInstances(
                lists, service, cache == null ? others : new CachingServiceInstanceListSupplier(others, cache));
    }
}
