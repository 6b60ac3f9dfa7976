// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.model;

import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.Limits;
import java.io.IOException;
import java.util.Map;

/** An instance in a request. {@link NacosDecoder} checks the values. Does not change after it was read. */
public final class InstanceBody {

    public String ip = "";
    public int port;
    public String cluster = InstanceKey.DEFAULT_CLUSTER;
    public double weight = 1;
    public boolean hasWeight;
    public boolean healthy = true;
    public boolean enabled = true;
    public boolean ephemeral = true;
    public Map<String, String> metadata = Map.of();

    /** Reads an instance of a gRPC request. The {@code ephemeral} field is ignored: the type of the request decides. */
    public static InstanceBody read(JsonReader json) throws IOException {
        InstanceBody body = new InstanceBody();
        json.object((name, value) -> body.field(name, value));
        body.ephemeral = true;
        return body;
    }

    /** Reads the address of an instance; without a cluster in the JSON, the cluster is empty. */
    public static InstanceBody readAddress(JsonReader json) throws IOException {
        InstanceBody body = new InstanceBody();
        body.cluster = "";
        json.object((name, value) -> body.field(name, value));
        return body;
    }

    /**
     * Reads the {@code beat} parameter of an HTTP heartbeat. An instance that sends heartbeats is healthy and enabled.
     */
    public static InstanceBody readHeartbeat(String text) throws IOException {
        InstanceBody body = new InstanceBody();
        body.cluster = "";
        JsonReader.read(text, value -> value.object((name, json) -> body.field(name, json)));
        body.healthy = true;
        body.enabled = true;
        return body;
    }

    private void field(String name, JsonReader json) throws IOException {
        switch (name) {
            case "ip" -> ip = json.text();
            case "port" -> port = json.integer(0);
            case "clusterName", "cluster" -> cluster = json.text();
            // Nacos checks the weight only as a parameter of a form.
            case "weight" -> {
                weight = Math.max(0, Math.min(Limits.MAX_WEIGHT, json.decimal(1)));
                hasWeight = true;
            }
            case "healthy" -> healthy = json.bool(true);
            case "enabled" -> enabled = json.bool(true);
            case "ephemeral" -> ephemeral = json.bool(true);
            case "metadata" -> metadata = json.texts();
            default -> json.skip();
        }
    }
}
