// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http.naming;

import io.roster.server.core.model.ClusterSettings;
import io.roster.server.core.model.MetadataView;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.ServiceSettings;
import io.roster.server.core.state.ClaimView;
import io.roster.server.core.state.Registry;
import io.roster.server.transport.http.Exchange;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** A service in the format of versions 2 and 3, which have different names for the namespace. */
record ServiceDetail(
        String namespace,
        String namespaceId,
        String serviceName,
        String groupName,
        Map<String, Cluster> clusterMap,
        Map<String, String> metadata,
        double protectThreshold,
        Map<String, String> selector,
        boolean ephemeral,
        long settingsRevision) {

    /** A cluster: one that has an instance or settings of its own. */
    record Cluster(
            String clusterName,
            Map<String, Object> healthChecker,
            int healthyCheckPort,
            boolean useInstancePortForCheck,
            Map<String, String> metadata) {

        static Cluster of(String name, ClusterSettings settings) {
            return new Cluster(
                    name,
                    checker(settings.checker()),
                    settings.checkPort(),
                    settings.isInstancePortChecked(),
                    settings.metadata());
        }

        /** The fields of a checker; this one is a number in JSON. */
        private static Map<String, Object> checker(Map<String, String> fields) {
            Map<String, Object> checker = new TreeMap<>(fields);
            checker.computeIfPresent(EXPECTED_STATUS, (name, text) -> number(text.toString()));
            return checker;
        }

        private static Object number(String text) {
            try {
                return Integer.valueOf(text);
            } catch (NumberFormatException notANumber) {
                return text;
            }
        }
    }

    private static final String EXPECTED_STATUS = "expectedResponseCode";

    private static final Map<String, String> NO_SELECTOR = Map.of("type", "none", "contextType", "NONE");

    /** As in Nacos, it also has the clusters whose instances are all disabled. */
    static CompletableFuture<ServiceDetail> of(Exchange exchange, Registry registry, ServiceName service) {
        return registry.inheritance()
                .claims(service, registry::claims)
                .thenApply(exchange::reserveList)
                .thenApply(claims -> of(registry, service, claims));
    }

    private static ServiceDetail of(Registry registry, ServiceName service, List<ClaimView> claims) {
        ServiceName source =
                registry.exists(service) ? service : registry.inheritance().source(service);
        ServiceSettings settings = registry.settings(source);
        Map<String, String> declared = MetadataView.settings(settings).declared();
        Map<String, Cluster> clusters = new TreeMap<>();
        claims.stream()
                .map(ClaimView::effective)
                .forEach(instance -> clusters.computeIfAbsent(
                        instance.key().cluster(), name -> Cluster.of(name, ClusterSettings.DEFAULT)));
        settings.clusters().forEach((name, cluster) -> clusters.put(name, Cluster.of(name, cluster)));
        return new ServiceDetail(
                service.namespace(),
                service.namespace(),
                service.name(),
                service.group(),
                clusters,
                declared == null ? Map.of() : declared,
                settings.protectionThreshold(),
                settings.selector().isEmpty() ? NO_SELECTOR : settings.selector(),
                isEphemeral(registry, source, settings.declared() != null),
                settings.revision());
    }

    /** Nacos creates services for persistent instances by default. */
    private static boolean isEphemeral(Registry registry, ServiceName service, boolean isDeclared) {
        return !registry.hasKind(service, true) && (registry.hasKind(service, false) || !isDeclared);
    }

    /** The same service in the format of version 1. */
    Version1 forVersion1() {
        List<Cluster1> clusters = clusterMap.values().stream()
                .map(cluster -> new Cluster1(cluster.clusterName(), cluster.healthChecker(), cluster.metadata()))
                .toList();
        return new Version1(namespace, groupName, serviceName, protectThreshold, metadata, selector, clusters);
    }

    /** A service in the format of version 1. */
    record Version1(
            String namespaceId,
            String groupName,
            String name,
            double protectThreshold,
            Map<String, String> metadata,
            Map<String, String> selector,
            List<Cluster1> clusters) {}

    /** A cluster in the format of version 1. */
    record Cluster1(String name, Map<String, Object> healthChecker, Map<String, String> metadata) {}
}
