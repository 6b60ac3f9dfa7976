// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring;

import java.util.List;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Gives the load balancer of one service the last pushed list, in place of Spring Cloud's cached one. Thread: any. */
record PushedInstances(RosterDiscoveryClient discovery, String service) implements ServiceInstanceListSupplier {

    /** Spring Cloud applies this to the context of each service. */
    static final class Default {

        @Bean
        @ConditionalOnMissingBean
        @ConditionalOnProperty(
                name = "spring.cloud.loadbalancer.configurations",
                havingValue = "default",
                matchIfMissing = true)
        ServiceInstanceListSupplier rosterInstances(RosterDiscoveryClient discovery, Environment environment) {
            String service = String.valueOf(LoadBalancerClientFactory.getName(environment));
            return new PushedInstances(discovery, service);
        }
    }

    @Override
    public String getServiceId() {
        return service;
    }

    @Override
    public Flux<List<ServiceInstance>> get() {
        return Mono.fromFuture(() -> discovery.instances(service))
                .map(RosterDiscoveryClient.Instances::weighted)
                .flux();
    }
}
