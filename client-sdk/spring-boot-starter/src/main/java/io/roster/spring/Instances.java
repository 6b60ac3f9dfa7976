// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring;

import io.roster.client.Instance;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;

/**
 * The healthy instances of a service, in Spring Cloud's form.
 *
 * @param weighted has each instance as often as its weight says, for balancers that know no weights
 */
record Instances(List<ServiceInstance> all, List<ServiceInstance> weighted) {

    /** How often the heaviest instance is in a weighted list. The lightest one is in it at least once. */
    private static final int ROUNDS = 100;

    static Instances of(String service, List<Instance> healthy) {
        List<ServiceInstance> all =
                healthy.stream().map(each -> convert(service, each)).toList();
        return new Instances(all, byWeight(healthy, all));
    }

    /** An address as a URI has it. */
    static String host(String ip) {
        return ip.contains(":") ? '[' + ip + ']' : ip;
    }

    static String id(String host, int port, String cluster) {
        return host + ':' + port + '@' + cluster;
    }

    private static List<ServiceInstance> byWeight(List<Instance> instances, List<ServiceInstance> converted) {
        double most = instances.stream().mapToDouble(Instance::weight).max().orElse(0);
        if (instances.stream().allMatch(each -> each.weight() == most)) {
            return converted;
        }
        List<ServiceInstance> weighted = new ArrayList<>();
        for (int round = 0; round < ROUNDS; round++) {
            for (int i = 0; i < instances.size(); i++) {
                long times = Math.max(1, Math.round(ROUNDS * instances.get(i).weight() / most));
                if ((round + 1) * times / ROUNDS > round * times / ROUNDS) {
                    weighted.add(converted.get(i));
                }
            }
        }
        return List.copyOf(weighted);
    }

    private static ServiceInstance convert(String service, Instance instance) {
        Map<String, String> metadata = new HashMap<>(instance.metadata());
        metadata.put("roster.weight", Double.toString(instance.weight()));
        metadata.put("roster.cluster", instance.cluster());
        String host = host(instance.ip());
        return new DefaultServiceInstance(
                id(host, instance.port(), instance.cluster()),
                service,
                host,
                instance.port(),
                Boolean.parseBoolean(metadata.get(OwnDescription.SECURE)),
                metadata);
    }
}
