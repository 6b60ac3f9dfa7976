// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.api;

import io.roster.proto.v1.ClusterSummary;
import io.roster.proto.v1.ServiceDeclaration;
import io.roster.proto.v1.ServiceSummary;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.MetadataView;
import io.roster.server.core.model.SelectedInstances;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.ServiceSettings;
import io.roster.server.core.model.ServiceSnapshot;
import io.roster.server.core.state.Registry;
import java.util.Map;
import java.util.TreeMap;

/** Creates {@link ServiceSummary} messages. Stateless; thread: any. */
public final class ServiceSummaries {

    private ServiceSummaries() {}

    public static ServiceSummary of(Registry registry, ServiceName service) {
        ServiceSettings settings = registry.settings(service);
        ServiceSummary.Builder summary = numbers(registry.snapshot(service)).setSettingsRevision(settings.revision());
        Map<String, String> declared = MetadataView.settings(settings).declared();
        if (declared != null) {
            summary.setDeclaration(
                    ServiceDeclaration.newBuilder().putAllMetadata(declared).putAllSelector(settings.selector()));
        }
        return summary.build();
    }

    private static ServiceSummary.Builder numbers(ServiceSnapshot snapshot) {
        SelectedInstances all = snapshot.all();
        ServiceSummary.Builder summary = ServiceSummary.newBuilder()
                .setService(NativeEncoder.ref(snapshot.service()))
                .setEpoch(snapshot.epoch())
                .setRevision(snapshot.revision())
                .setDigest(all.digest())
                .setInstances(all.total())
                .setHealthyInstances(all.healthy())
                .setZeroWeightInstances(all.countZeroWeight())
                .setProtectionThreshold(snapshot.protectionThreshold())
                .setProtected(all.isProtected())
                .setSelfPreservation(snapshot.isSelfPreserving());
        ServiceSnapshot origin = snapshot.origin();
        if (origin != null) {
            summary.setInheritedFrom(origin.service().namespace());
        }
        Map<String, int[]> clusters = new TreeMap<>();
        for (Instance instance : all.instances()) {
            int[] counts = clusters.computeIfAbsent(instance.key().cluster(), name -> new int[2]);
            counts[0]++;
            counts[1] += instance.isHealthy() ? 1 : 0;
        }
        clusters.forEach((name, counts) -> summary.addClusters(ClusterSummary.newBuilder()
                .setName(name)
                .setInstances(counts[0])
                .setHealthyInstances(counts[1])));
        return summary;
    }
}
