// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.grpc;

import io.grpc.LoadBalancer;
import io.grpc.LoadBalancerProvider;
import io.grpc.NameResolver.ConfigOrError;
import io.grpc.Status;
import java.util.Map;

/**
 * Provides the gRPC load-balancing policy {@code roster_weighted}, which distributes calls in proportion to the weights
 * of the instances. If its configuration names a {@code preferredCluster}, other clusters get calls only while no
 * instance of that cluster is reachable. gRPC loads this class through {@link java.util.ServiceLoader}, so applications
 * need not create it. Thread-safe.
 */
public final class WeightedLoadBalancerProvider extends LoadBalancerProvider {
    /** The name of the policy in a gRPC service config. */
    public static final String POLICY = "roster_weighted";

    static final String PREFERRED_CLUSTER = "preferredCluster";

    private static final int PRIORITY = 5;

    @Override
    public boolean isAvailable() {
        return true;
    }

    @Override
    public int getPriority() {
        return PRIORITY;
    }

    @Override
    public String getPolicyName() {
        return POLICY;
    }

    @Override
    public LoadBalancer newLoadBalancer(LoadBalancer.Helper helper) {
        return new WeightedLoadBalancer(helper);
    }

    /**
     * Parses the policy's configuration into the name of the preferred cluster, or an empty string if it names none.
     */
    @Override
    public ConfigOrError parseLoadBalancingPolicyConfig(Map<String, ?> config) {
        Object cluster = config.get(PREFERRED_CLUSTER);
        if (cluster == null) {
            return ConfigOrError.fromConfig("");
        }
        return cluster instanceof String
                ? ConfigOrError.fromConfig(cluster)
                : ConfigOrError.fromError(Status.UNAVAILABLE.withDescription(
                        POLICY + ": " + PREFERRED_CLUSTER + ": " + cluster + " (expected: a string)"));
    }
}
