// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.model;

import com.fasterxml.jackson.core.JsonGenerator;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.Limits;
import io.roster.server.core.model.SelectedInstances;
import io.roster.server.core.model.ServiceSnapshot;
import io.roster.server.core.model.View;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The list of a service in the JSON format that all Nacos protocols share. Immutable.
 *
 * @param name {@code group@@name} over HTTP and UDP, the bare name over gRPC
 * @param clusters the clusters exactly as the client wrote them, because it uses the text as a key
 * @param cacheMillis how long a client without pushes should wait before it queries the list again
 * @param lastRefTime when the list was published, wall clock; grows with each change
 * @param isProtected whether so few instances are healthy that all are listed as healthy
 */
public record ServiceInfo(
        String name,
        String groupName,
        String clusters,
        long cacheMillis,
        List<Host> hosts,
        long lastRefTime,
        boolean isProtected)
        implements NacosJson.Fields {

    /** The list for HTTP and UDP clients. */
    public static ServiceInfo of(
            ServiceSnapshot snapshot, View view, String clusters, long cacheMillis, Limits limits) {
        return of(GroupedName.of(snapshot.service()), snapshot, view, clusters, cacheMillis, limits);
    }

    /** The list for gRPC clients; the caller writes the clusters. */
    public static ServiceInfo ofGrpc(ServiceSnapshot snapshot, View view, long cacheMillis, Limits limits) {
        return of(snapshot.service().name(), snapshot, view, "", cacheMillis, limits);
    }

    private static ServiceInfo of(
            String name, ServiceSnapshot snapshot, View view, String clusters, long cacheMillis, Limits limits) {
        SelectedInstances selected = snapshot.select(view.healthyOnly() ? View.of(view.clusters(), false) : view);
        boolean isProtected = isProtected(snapshot, selected);
        List<Host> hosts = new ArrayList<>(selected.instances().size());
        for (Instance instance : selected.instances()) {
            if (isProtected || !view.healthyOnly() || instance.isHealthy()) {
                hosts.add(Host.of(snapshot.service(), instance, isProtected || instance.isHealthy(), limits));
            }
        }
        return new ServiceInfo(
                name, snapshot.service().group(), clusters, cacheMillis, hosts, snapshot.publishedAtMs(), isProtected);
    }

    /**
     * Whether unhealthy instances are listed as healthy ones. Nacos does this only in services with a protection
     * threshold of their own; without one, unhealthy instances stay unhealthy.
     */
    public static boolean isProtected(ServiceSnapshot snapshot, SelectedInstances selected) {
        return snapshot.protectionThreshold() > 0 && selected.isProtected();
    }

    /** Writes all fields but the clusters. */
    public void writeWithoutClusters(JsonGenerator json) throws IOException {
        json.writeStringField("name", name);
        json.writeStringField("groupName", groupName);
        json.writeNumberField("cacheMillis", cacheMillis);
        json.writeArrayFieldStart("hosts");
        for (Host host : hosts) {
            host.serialize(json, null);
        }
        json.writeEndArray();
        json.writeNumberField("lastRefTime", lastRefTime);
        json.writeStringField("checksum", "");
        json.writeBooleanField("allIPs", false);
        json.writeBooleanField("reachProtectionThreshold", isProtected);
        json.writeBooleanField("valid", true);
    }

    @Override
    public void write(JsonGenerator json) throws IOException {
        json.writeStringField("clusters", clusters);
        writeWithoutClusters(json);
    }
}
