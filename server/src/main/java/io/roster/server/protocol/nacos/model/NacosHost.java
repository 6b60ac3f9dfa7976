// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.model;

import com.fasterxml.jackson.core.JsonGenerator;
import io.roster.server.core.model.HeartbeatLimits;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.Limits;
import io.roster.server.core.model.ServiceName;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;

/**
 * One instance in the JSON format that all Nacos protocols share. Immutable.
 *
 * @param heartbeats the limits from the instance's metadata, or the server's own
 */
public record NacosHost(ServiceName service, Instance instance, HeartbeatLimits heartbeats)
        implements NacosJson.Fields {

    private static final String ID_GENERATOR = "preserved.instance.id.generator";

    public static NacosHost of(ServiceName service, Instance instance, Limits limits) {
        return new NacosHost(service, instance, limits.heartbeatsOf(instance));
    }

    /** The id of an instance: {@code ip#port#cluster#group@@service}. */
    public static String id(ServiceName service, InstanceKey key) {
        return key.ip() + '#' + key.port() + '#' + key.cluster() + '#' + GroupedName.of(service);
    }

    public String cluster() {
        return instance.key().cluster();
    }

    /** Writes the instance as one object. */
    @Override
    public void write(JsonGenerator json) throws IOException {
        InstanceKey key = instance.key();
        json.writeStringField("instanceId", id(service, key));
        json.writeStringField("ip", key.ip());
        json.writeNumberField("port", key.port());
        json.writeNumberField("weight", instance.weight());
        json.writeBooleanField("healthy", instance.isHealthy());
        json.writeBooleanField("enabled", instance.isEnabled());
        json.writeBooleanField("ephemeral", !instance.isPersistent());
        json.writeStringField("clusterName", key.cluster());
        json.writeStringField("serviceName", GroupedName.of(service));
        json.writeObjectFieldStart("metadata");
        // Nacos 1.x compares instances as text, and the order of an immutable map differs from one JVM to the next.
        Map<String, String> metadata =
                instance.metadata().size() > 1 ? new TreeMap<>(instance.metadata()) : instance.metadata();
        for (Map.Entry<String, String> entry : metadata.entrySet()) {
            json.writeStringField(entry.getKey(), entry.getValue());
        }
        json.writeEndObject();
        json.writeNumberField("instanceHeartBeatInterval", heartbeats.intervalMs());
        json.writeNumberField("instanceHeartBeatTimeOut", heartbeats.timeoutMs());
        json.writeNumberField("ipDeleteTimeout", heartbeats.deleteMs());
        String generator = instance.metadata().get(ID_GENERATOR);
        if (generator != null || instance.metadata().isEmpty()) {
            json.writeStringField("instanceIdGenerator", generator == null ? "simple" : generator);
        }
    }
}
