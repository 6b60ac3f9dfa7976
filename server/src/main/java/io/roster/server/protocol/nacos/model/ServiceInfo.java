// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.model;

import com.fasterxml.jackson.core.JsonGenerator;
import com.google.common.collect.Lists;
import com.google.common.primitives.Bytes;
import io.roster.server.core.model.Limits;
import io.roster.server.core.model.ListConsumer;
import io.roster.server.core.model.SelectedInstances;
import io.roster.server.core.model.ServiceSnapshot;
import io.roster.server.core.model.View;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * The list of a service in the JSON format that all Nacos protocols share, without its time. Immutable.
 *
 * @param name {@code group@@name} over HTTP and UDP, the bare name over gRPC
 * @param clusters the clusters exactly as the client wrote them, because it uses the text as a key
 * @param cacheMillis how long a client without pushes should wait before it queries the list again
 * @param isProtected whether so few instances are healthy that all are listed as healthy
 */
public record ServiceInfo(
        String name, String groupName, String clusters, long cacheMillis, List<NacosHost> hosts, boolean isProtected)
        implements NacosJson.Fields {
    private static final byte[] FIRST_FIELD = "\"clusters\":".getBytes(StandardCharsets.US_ASCII);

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
        SelectedInstances selected = snapshot.select(view, ListConsumer.Dialect.NACOS);
        List<NacosHost> hosts =
                Lists.transform(selected.instances(), instance -> NacosHost.of(snapshot.service(), instance, limits));
        return new ServiceInfo(name, snapshot.service().group(), clusters, cacheMillis, hosts, selected.isProtected());
    }

    /** Adds {@code lastRefTime} to an encoded list. Go, Python and Rust clients drop a list unless this time has grown. */
    public static byte[] withTime(byte[] json, long lastRefTime) {
        byte[] time = ("\"lastRefTime\":" + lastRefTime + ',').getBytes(StandardCharsets.US_ASCII);
        int at = Bytes.indexOf(json, FIRST_FIELD);
        return ByteBuffer.allocate(json.length + time.length)
                .put(json, 0, at)
                .put(time)
                .put(json, at, json.length - at)
                .array();
    }

    /** This list with {@code lastRefTime}; see {@link #withTime}. */
    public NacosJson.Fields at(long lastRefTime) {
        return json -> {
            json.writeNumberField("lastRefTime", lastRefTime);
            write(json);
        };
    }

    /** Writes all fields but the clusters. */
    public void writeWithoutClusters(JsonGenerator json) throws IOException {
        json.writeStringField("name", name);
        json.writeStringField("groupName", groupName);
        json.writeNumberField("cacheMillis", cacheMillis);
        json.writeArrayFieldStart("hosts");
        for (NacosHost host : hosts) {
            host.serialize(json, null);
        }
        json.writeEndArray();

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
