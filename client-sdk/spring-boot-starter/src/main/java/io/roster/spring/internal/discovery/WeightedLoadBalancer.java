// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.discovery;

import io.roster.client.internal.lookup.Weights;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.DefaultResponse;
import org.springframework.cloud.client.loadbalancer.EmptyResponse;
import org.springframework.cloud.client.loadbalancer.Request;
import org.springframework.cloud.client.loadbalancer.Response;
import org.springframework.cloud.loadbalancer.core.ReactorServiceInstanceLoadBalancer;
import org.springframework.cloud.loadbalancer.core.RetryAwareServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.core.SelectedInstanceCallback;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import reactor.core.publisher.Mono;

/**
 * Chooses by Roster's weights among the instances that the suppliers leave, and by round robin if the weights are equal.
 * It keeps no state per instance, because each request may get another list. Thread: any.
 */
final class WeightedLoadBalancer implements ReactorServiceInstanceLoadBalancer {

    private static final Logger log = LoggerFactory.getLogger(WeightedLoadBalancer.class);

    private final String service;
    private final Supplier<ServiceInstanceListSupplier> suppliers;
    private final AtomicLong calls = new AtomicLong(ThreadLocalRandom.current().nextInt());

    /** Counted separately, or all retries would go to the instance whose turn follows that of the failed one. */
    private final AtomicLong retries = new AtomicLong(calls.get());

    WeightedLoadBalancer(String service, Supplier<ServiceInstanceListSupplier> suppliers) {
        this.service = service;
        this.suppliers = suppliers;
    }

    @Override
    @SuppressWarnings("rawtypes") // Spring's interface has the raw type.
    public Mono<Response<ServiceInstance>> choose(Request request) {
        ServiceInstanceListSupplier supplier = suppliers.get();
        return supplier.get(request).next().map(instances -> {
            if (instances.isEmpty()) {
                log.warn("no instance of {} is available", service);
                return new EmptyResponse();
            }
            List<ServiceInstance> others = supplier instanceof RetryAwareServiceInstanceListSupplier
                    ? forRetry(instances, request)
                    : List.of();
            ServiceInstance chosen = others.isEmpty() ? next(instances, calls) : next(others, retries);
            if (supplier instanceof SelectedInstanceCallback callback) {
                callback.selectedServiceInstance(chosen);
            }
            return new DefaultResponse(chosen);
        });
    }

    /**
     * The instances other than the failed one; empty if the request is not a retry. Spring's filter misses the failed
     * instance if it is listed twice, or if its weight has changed since the first attempt, as it does in a slow start.
     */
    private static List<ServiceInstance> forRetry(List<ServiceInstance> instances, Request<?> request) {
        ServiceInstance failed = Instances.failedBefore(request);
        if (failed == null) {
            return List.of();
        }
        return instances.stream()
                .filter(each -> !Instances.isSameAddress(each, failed))
                .toList();
    }

    private static ServiceInstance next(List<ServiceInstance> instances, AtomicLong turns) {
        // A sticky request must not use up a turn of the others.
        if (instances.size() == 1) {
            return instances.get(0);
        }
        long turn = turns.incrementAndGet();
        if (isAlreadyWeighted(instances)) {
            return instances.get(Math.floorMod(turn, instances.size()));
        }
        double[] weights = instances.stream().mapToDouble(Instances::weight).toArray();
        return instances.get(new Weights(weights).indexAt(turn));
    }

    /** Spring's weighted supplier expresses the application's own weights by repeating instances. */
    private static boolean isAlreadyWeighted(List<ServiceInstance> instances) {
        Set<ServiceInstance> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        return !instances.stream().allMatch(seen::add);
    }
}
