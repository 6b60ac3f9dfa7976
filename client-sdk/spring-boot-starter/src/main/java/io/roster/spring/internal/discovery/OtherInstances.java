// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.discovery;

import java.util.List;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.client.discovery.composite.reactive.ReactiveCompositeDiscoveryClient;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** The instances of one service that the application's other discovery clients know. Thread: any. */
record OtherInstances(
        String service, ObjectProvider<ReactiveDiscoveryClient> reactive, ObjectProvider<DiscoveryClient> blocking)
        implements ServiceInstanceListSupplier {

    @Override
    public String getServiceId() {
        return service;
    }

    @Override
    public Flux<List<ServiceInstance>> get() {
        return Flux.fromStream(reactive::orderedStream)
                .filter(each -> !(each instanceof RosterReactiveDiscoveryClient
                        || each instanceof ReactiveCompositeDiscoveryClient))
                .concatMap(each -> each.getInstances(service).collectList())
                .filter(found -> !found.isEmpty())
                .next()
                .switchIfEmpty(Mono.fromCallable(() -> RosterDiscoveryClient.ofOthers(blocking, service))
                        .subscribeOn(Schedulers.boundedElastic()))
                .flux();
    }
}
