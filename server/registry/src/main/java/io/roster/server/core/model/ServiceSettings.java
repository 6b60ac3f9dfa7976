// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

import io.roster.server.outcome.RegistryException;
import io.roster.server.text.ErrorText;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a service, which operators change. Immutable.
 *
 * @param protectionThreshold if the share of healthy instances is not above this, unhealthy ones are listed, too; 0 to
 *     1
 * @param healthChecked whether missing heartbeats and health checks have an effect on its instances
 * @param declared the metadata of a service that was created explicitly, or null if it exists only while it has
 *     registrations, overrides or other settings
 * @param selector the rule by which clients select instances, as a migration has copied it; empty if there is none.
 *     See {@link NacosSelectors}
 * @param clusters the settings of the clusters that operators have changed, by the name of the cluster
 * @param policy the traffic rules; they do not make the service a declared one
 * @param revision grows with each change of these settings; 0 if operators have changed nothing
 */
public record ServiceSettings(
        double protectionThreshold,
        boolean healthChecked,
        @Nullable Map<String, String> declared,
        Map<String, String> selector,
        Map<String, ClusterSettings> clusters,
        TrafficPolicy policy,
        long revision) {

    /** The settings of a service that operators have not changed. */
    public static final ServiceSettings DEFAULT = new ServiceSettings(0, true, null, Map.of(), Map.of(), 0);

    public ServiceSettings {
        declared = declared == null ? null : Map.copyOf(declared);
        selector = Map.copyOf(selector);
        clusters = Map.copyOf(clusters);
    }

    /** Settings without traffic rules. */
    public ServiceSettings(
            double protectionThreshold,
            boolean healthChecked,
            @Nullable Map<String, String> declared,
            Map<String, String> selector,
            Map<String, ClusterSettings> clusters,
            long revision) {
        this(protectionThreshold, healthChecked, declared, selector, clusters, TrafficPolicy.NONE, revision);
    }

    /** These settings with other traffic rules. */
    public ServiceSettings withPolicy(TrafficPolicy newPolicy) {
        return new ServiceSettings(
                protectionThreshold, healthChecked, declared, selector, clusters, newPolicy, revision);
    }

    /** These settings with new values; null leaves a value as it is. */
    public ServiceSettings with(@Nullable Double threshold, @Nullable Boolean checked) {
        return new ServiceSettings(
                threshold == null ? protectionThreshold : threshold,
                checked == null ? healthChecked : checked,
                declared,
                selector,
                clusters,
                policy,
                revision);
    }

    /** These settings for a service that is created explicitly with this metadata and selector. */
    public ServiceSettings declaredWith(@Nullable Map<String, String> metadata, Map<String, String> newSelector) {
        return new ServiceSettings(
                protectionThreshold, healthChecked, metadata, newSelector, clusters, policy, revision);
    }

    /** These settings with new settings of one cluster. */
    public ServiceSettings withCluster(String name, ClusterSettings cluster) {
        Map<String, ClusterSettings> all = new HashMap<>(clusters);
        all.put(name, cluster);
        return new ServiceSettings(protectionThreshold, healthChecked, declared, selector, all, policy, revision);
    }

    /** These settings as the next revision. Settings that equal the default ones have the revision 0. */
    public ServiceSettings withRevision(long newRevision) {
        ServiceSettings next = new ServiceSettings(
                protectionThreshold, healthChecked, declared, selector, clusters, policy, newRevision);
        return next.isDefault() ? DEFAULT : next;
    }

    /** Whether operators have changed nothing that is still in force. */
    public boolean isDefault() {
        return protectionThreshold == 0
                && healthChecked
                && declared == null
                && selector.isEmpty()
                && policy.isEmpty()
                && clusters.isEmpty();
    }

    /** Whether they contain a health check for instances that are not persistent, too. */
    public boolean hasCheck() {
        return (declared != null && declared.containsKey(HealthCheck.KEY))
                || (!clusters.isEmpty()
                        && clusters.values().stream()
                                .anyMatch(cluster -> cluster.metadata().containsKey(HealthCheck.KEY)));
    }

    /**
     * Checks that no other operator has changed the settings since a caller has read them.
     *
     * @param expected the revision that the caller has read, or null to change any
     * @throws RegistryException ABORTED if they have another revision
     */
    public void checkRevision(@Nullable Long expected) {
        if (expected != null && expected != revision) {
            throw RegistryException.aborted(ErrorText.SETTINGS_CHANGED.of(revision, expected));
        }
    }
}
