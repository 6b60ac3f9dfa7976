// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.discovery;

import io.roster.client.Instance;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.Request;
import org.springframework.cloud.client.loadbalancer.RetryableRequestContext;

/** The healthy instances of a service, in Spring Cloud's form. */
public record Instances(List<ServiceInstance> all) {

    /** The key of the metadata that says that an instance speaks HTTPS; Spring Cloud Alibaba uses it, too. */
    public static final String SECURE = "secure";

    /** The key of the metadata that holds an instance's weight. */
    static final String WEIGHT = "roster.weight";

    static Instances of(String service, List<Instance> healthy) {
        return new Instances(
                healthy.stream().map(each -> convert(service, each)).toList());
    }

    /** An address as a URI has it. */
    public static String host(String ip) {
        return ip.contains(":") ? '[' + ip + ']' : ip;
    }

    public static String id(String host, int port, String cluster) {
        return host + ':' + port + '@' + cluster;
    }

    /** An instance of another discovery client may have any metadata, or none. */
    static double weight(ServiceInstance instance) {
        Map<String, String> metadata = instance.getMetadata();
        String value = metadata == null ? null : metadata.get(WEIGHT);
        try {
            double weight = value == null ? 1 : Double.parseDouble(value);
            return weight >= 0 && Double.isFinite(weight) ? weight : 1;
        } catch (NumberFormatException invalid) {
            return 1;
        }
    }

    static boolean isSameAddress(ServiceInstance one, ServiceInstance other) {
        return one.getPort() == other.getPort() && Objects.equals(one.getHost(), other.getHost());
    }

    /** Null unless the request is a retry. */
    static @Nullable ServiceInstance failedBefore(Request<?> request) {
        return request.getContext() instanceof RetryableRequestContext retry
                ? retry.getPreviousServiceInstance()
                : null;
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
                Boolean.parseBoolean(metadata.get(SECURE)),
                metadata);
    }
}
