// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.grpc;

import io.grpc.LoadBalancer;
import io.grpc.LoadBalancerProvider;
import io.grpc.NameResolver.ConfigOrError;
import io.grpc.Status;
import java.util.Map;

/**
 * The load-balancing policy {@code roster_weighted}: each instance gets calls as often as its weight says. Its configuration can
 * name a {@code preferredCluster}. gRPC finds this class by a file in {@code META-INF/services}. Thread: any.
 */
public final class WeightedLoadBalancerProvider extends LoadBalancerProvider {
    /** The name of the policy in a service configuration. */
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

    /** The parsed configuration is the name of the preferred cluster; empty if there is none. */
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
