// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring;

import io.roster.client.Instance;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;

/** The healthy instances of a service, in Spring Cloud's form. */
record Instances(List<ServiceInstance> all) {

    /** The key of the metadata that holds an instance's weight. */
    static final String WEIGHT = "roster.weight";

    static Instances of(String service, List<Instance> healthy) {
        return new Instances(
                healthy.stream().map(each -> convert(service, each)).toList());
    }

    /** An address as a URI has it. */
    static String host(String ip) {
        return ip.contains(":") ? '[' + ip + ']' : ip;
    }

    static String id(String host, int port, String cluster) {
        return host + ':' + port + '@' + cluster;
    }

    private static ServiceInstance convert(String service, Instance instance) {
        Map<String, String> metadata = new HashMap<>(instance.metadata());
        metadata.put(WEIGHT, Double.toString(instance.weight()));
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
