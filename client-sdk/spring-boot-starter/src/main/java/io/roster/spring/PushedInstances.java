// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring;

import java.util.List;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.loadbalancer.cache.LoadBalancerCacheManager;
import org.springframework.cloud.loadbalancer.core.CachingServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Gives the load balancer of one service the last pushed list, in place of Spring Cloud's cached one. If Roster has no
 * instance, it gives those of the other discovery clients. Thread: any.
 */
record PushedInstances(ServiceLists lists, String service, ServiceInstanceListSupplier others)
        implements ServiceInstanceListSupplier {

    /** Spring Cloud applies this to the context of each service. */
    static final class Default {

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

    @Override
    public String getServiceId() {
        return service;
    }

    @Override
    public Flux<List<ServiceInstance>> get() {
        Mono<List<ServiceInstance>> pushed = Mono.fromFuture(() -> lists.instances(service))
                .map(Instances::weighted)
                .filter(found -> !found.isEmpty());
        Mono<List<ServiceInstance>> fallback = Flux.defer(others).next().filter(found -> !found.isEmpty());
        return Mono.defer(() -> lists.isUnreachable(service)
                        ? fallback.switchIfEmpty(pushed)
                        : pushed.onErrorResume(failure -> fallback.switchIfEmpty(Mono.error(failure)))
                                .switchIfEmpty(fallback))
                .defaultIfEmpty(List.of())
                .flux();
    }
}
