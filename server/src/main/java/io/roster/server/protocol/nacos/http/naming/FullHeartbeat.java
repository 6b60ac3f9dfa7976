// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http.naming;

import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.text.Host;
import java.util.Objects;

/**
 * A heartbeat that can register its instance. It need not contain all values: PHP's Hyperf registers over gRPC, and then
 * sends heartbeats with only the address and the cluster.
 *
 * @param instance has the defaults for what the heartbeat does not contain
 */
record FullHeartbeat(Instance instance, boolean hasCluster, boolean hasWeight) {

    /** Whether it names another cluster than that of a registration. */
    boolean moves(Instance registered) {
        return hasCluster && !registered.key().cluster().equals(instance.key().cluster());
    }

    /** In its own spelling, a heartbeat would register a second instance. */
    FullHeartbeat inSpellingOf(Instance registered) {
        String ip =
                Objects.requireNonNullElse(registered.sentIp(), registered.key().ip());
        InstanceKey key = instance.key();
        if (!Host.same(ip, key.ip())) {
            return this;
        }
        InstanceKey spelled = new InstanceKey(ip, key.port(), key.cluster());
        return new FullHeartbeat(
                instance.like(spelled, instance.weight(), instance.isEnabled(), instance.isHealthy()),
                hasCluster,
                hasWeight);
    }

    /** The instance, with the values of a registration at its address for all that the heartbeat does not contain. */
    Instance completedBy(Instance registered) {
        InstanceKey key = instance.key();
        // Hyperf always registers with weight 0, and gets its traffic through the default of its heartbeat.
        boolean keepsWeight = !hasWeight && registered.weight() > 0;
        return new Instance(
                hasCluster
                        ? key
                        : new InstanceKey(key.ip(), key.port(), registered.key().cluster()),
                keepsWeight ? registered.weight() : instance.weight(),
                registered.isEnabled(),
                true,
                instance.metadata().isEmpty() ? registered.metadata() : instance.metadata());
    }
}
