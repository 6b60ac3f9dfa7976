// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.discovery;

import java.time.Duration;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The healthy instances of services, without blocking. Each subscription to a result looks up anew. Thread: any. */
public record RosterReactiveDiscoveryClient(ServiceLists lists, ServiceNames names) implements ReactiveDiscoveryClient {

    /** Short, because a gateway has no route to a service that it has not listed. */
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);

    @Override
    public String description() {
        return "Roster";
    }

    /** A failed lookup is logged and empty: as an error it would cost a gateway all its routes. */
    @Override
    public Flux<ServiceInstance> getInstances(String service) {
        return Mono.fromFuture(() -> lists.instances(service)).onErrorComplete().flatMapIterable(Instances::all);
    }

    @Override
    public Flux<String> getServices() {
        return Mono.fromFuture(() -> names.lookUp(POLL_INTERVAL)).flatMapIterable(all -> all);
    }
}
