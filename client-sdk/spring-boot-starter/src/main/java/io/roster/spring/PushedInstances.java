// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring;

import java.util.List;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Gives the load balancer of one service the last pushed list, in place of Spring Cloud's cached one. If Roster has no
 * instance, it gives those of the other discovery clients. Thread: any.
 */
record PushedInstances(ServiceLists lists, String service, ServiceInstanceListSupplier others)
        implements ServiceInstanceListSupplier {

    @Override
    public String getServiceId() {
        return service;
    }

    @Override
    public Flux<List<ServiceInstance>> get() {
        Mono<List<ServiceInstance>> pushed = Mono.fromFuture(() -> lists.instances(service))
                .map(Instances::all)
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
