// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.discovery;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.Request;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Gives the load balancer of one service the last pushed list, in place of Spring Cloud's cached one. If Roster has no
 * instance, it gives those of the other discovery clients. Thread: any.
 *
 * @param repetition empty if the load balancer reads the weights itself
 */
record PushedInstances(
        ServiceLists lists,
        String service,
        ServiceInstanceListSupplier others,
        Supplier<Optional<RepeatedInstances>> repetition)
        implements ServiceInstanceListSupplier {

    @Override
    public String getServiceId() {
        return service;
    }

    @Override
    public Flux<List<ServiceInstance>> get() {
        return after(null);
    }

    @Override
    @SuppressWarnings("rawtypes") // Spring's interface has the raw type.
    public Flux<List<ServiceInstance>> get(@Nullable Request request) {
        return after(request == null ? null : Instances.failedBefore(request));
    }

    private Flux<List<ServiceInstance>> after(@Nullable ServiceInstance failed) {
        Mono<List<ServiceInstance>> pushed = Mono.fromFuture(() -> lists.instances(service))
                .map(Instances::all)
                .map(all -> repetition
                        .get()
                        .map(repeated -> repeated.of(all, failed))
                        .orElse(all))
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
