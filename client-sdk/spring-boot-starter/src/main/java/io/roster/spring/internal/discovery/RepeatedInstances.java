// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.discovery;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.loadbalancer.core.RandomLoadBalancer;
import org.springframework.cloud.loadbalancer.core.RoundRobinLoadBalancer;

/**
 * Expresses weights by repeating instances, for Spring's two load balancers, which read no metadata. Thread: any.
 */
final class RepeatedInstances {

    /** How often the heaviest instance is in a list. The lightest one is in it at least once. */
    private static final int ROUNDS = 100;

    private record Result(List<ServiceInstance> source, List<ServiceInstance> repeated) {}

    private volatile Result last = new Result(List.of(), List.of());

    /** A subclass may read the weights itself, and would then apply them twice. */
    static boolean areNeededBy(Object balancer) {
        return balancer.getClass() == RandomLoadBalancer.class || balancer.getClass() == RoundRobinLoadBalancer.class;
    }

    /** For a retry, the failed instance is in the list only once, because Spring's filter removes only one entry. */
    @SuppressWarnings("ReferenceEquality") // Each push makes a new list.
    List<ServiceInstance> of(List<ServiceInstance> instances, @Nullable ServiceInstance failed) {
        Result known = last;
        if (known.source() != instances) {
            known = new Result(instances, repeat(instances));
            last = known;
        }
        if (failed == null) {
            return known.repeated();
        }
        return Stream.concat(
                        known.repeated().stream().filter(each -> !Instances.isSameAddress(each, failed)),
                        instances.stream().filter(each -> Instances.isSameAddress(each, failed)))
                .toList();
    }

    /** The entries of each instance are evenly spread, so that round robin sends it no burst. */
    private static List<ServiceInstance> repeat(List<ServiceInstance> instances) {
        double[] weights = instances.stream().mapToDouble(Instances::weight).toArray();
        double most = Arrays.stream(weights).max().orElse(0);
        if (Arrays.stream(weights).allMatch(each -> each == most)) {
            return instances;
        }
        List<ServiceInstance> repeated = new ArrayList<>();
        for (int round = 0; round < ROUNDS; round++) {
            for (int i = 0; i < weights.length; i++) {
                long times = Math.max(1, Math.round(ROUNDS * weights[i] / most));
                if ((round + 1) * times / ROUNDS > round * times / ROUNDS) {
                    repeated.add(instances.get(i));
                }
            }
        }
        return List.copyOf(repeated);
    }
}
