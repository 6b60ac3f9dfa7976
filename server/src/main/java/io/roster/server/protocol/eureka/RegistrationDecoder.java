// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.eureka;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.base.Splitter;
import com.google.common.primitives.Ints;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.Limits;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.Zones;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.ErrorText;
import io.roster.server.transport.http.HttpError;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Turns the fields of a Eureka registration into the names of services and an instance. Thread: any. */
record RegistrationDecoder(Limits limits, String namespace) {

    private static final int MAX_NAMES = 8;
    private static final long DEFAULT_RENEWAL_S = 30;
    private static final long DEFAULT_LEASE_S = 90;

    /**
     * The services of an instance. Spring's consumers look for its VIP address, and other consumers for its application.
     * These normally differ only in case, and are then one service in the spelling of the VIP address.
     */
    List<ServiceName> services(String app, JsonNode fields) {
        Map<String, ServiceName> byApplication = new LinkedHashMap<>();
        String names = String.join(
                ",", text(fields, "vipAddress"), text(fields, "secureVipAddress"), app.toLowerCase(Locale.ROOT));
        for (String name : Splitter.on(',').trimResults().omitEmptyStrings().split(names)) {
            byApplication.putIfAbsent(EurekaInstance.applicationOf(name), limits.service(namespace, "", name));
        }
        if (byApplication.isEmpty() || byApplication.size() > MAX_NAMES) {
            throw RegistryException.invalid("vipAddress", names, "1 to " + MAX_NAMES + " names, with the application");
        }
        return List.copyOf(byApplication.values());
    }

    /** The instance, with {@link EurekaMetadata}. */
    Instance instance(String app, List<ServiceName> services, JsonNode fields) {
        if (!required(fields, "app").equalsIgnoreCase(app)) {
            throw RegistryException.invalid("app", text(fields, "app"), app + ", as in the path");
        }
        String ip = required(fields, "ipAddr");
        String hostName = required(fields, "hostName");
        boolean isSecure = fields.at("/securePort/@enabled").asBoolean(false);
        int port = port(fields, isSecure ? "securePort" : "port");
        Map<String, String> metadata = ownMetadata(fields);
        // As in Eureka, an instance without an ID is known by its host name.
        metadata.put(EurekaMetadata.ID, text(fields, "instanceId").isEmpty() ? hostName : text(fields, "instanceId"));
        if (services.size() > 1) {
            metadata.put(EurekaMetadata.APP, EurekaInstance.applicationOf(app));
        }
        if (!hostName.equals(ip)) {
            metadata.put(EurekaMetadata.HOST_NAME, hostName);
        }
        if (isSecure) {
            boolean hasPlain = fields.has("port") && fields.at("/port/@enabled").asBoolean(true);
            metadata.put(EurekaMetadata.PLAIN_PORT, Integer.toString(hasPlain ? port(fields, "port") : 0));
            metadata.put(EurekaMetadata.SECURE, "true");
        }
        addStatus(fields, metadata);
        addLease(fields.path("leaseInfo"), metadata);
        addUrls(fields, EurekaMetadata.origin(isSecure, hostName, port), metadata);
        return EurekaMetadata.instance(limits, limits.key(ip, port, ""), metadata);
    }

    private static Map<String, String> ownMetadata(JsonNode fields) {
        Map<String, String> metadata = new HashMap<>();
        String zone = text(fields.at("/dataCenterInfo/metadata"), "availability-zone");
        if (!zone.isEmpty()) {
            metadata.put(Zones.KEY, zone);
        }
        for (Map.Entry<String, JsonNode> entry : fields.path("metadata").properties()) {
            String key = entry.getKey();
            // Java clients send the class of an empty map.
            if (!key.equals("@class")
                    && !EurekaMetadata.isField(key)
                    && !entry.getValue().isNull()) {
                metadata.put(
                        key,
                        entry.getValue().isValueNode()
                                ? entry.getValue().asText()
                                : entry.getValue().toString());
            }
        }
        return metadata;
    }

    private static void addStatus(JsonNode fields, Map<String, String> metadata) {
        EurekaStatus status = fields.hasNonNull("status") ? EurekaStatus.of(text(fields, "status")) : EurekaStatus.UP;
        if (status != EurekaStatus.UP) {
            metadata.put(EurekaMetadata.STATUS, status.name());
        }
        EurekaStatus override =
                EurekaStatus.of(text(fields, fields.has("overriddenStatus") ? "overriddenStatus" : "overriddenstatus"));
        if (override != EurekaStatus.UNKNOWN) {
            metadata.put(EurekaMetadata.OVERRIDDEN_STATUS, override.name());
        }
        long changedAt = fields.path("lastDirtyTimestamp").asLong();
        if (changedAt > 0) {
            metadata.put(EurekaMetadata.CHANGED_AT, Long.toString(changedAt));
        }
    }

    /** Eureka waits twice the duration, so applications run well with a lease that is no longer than their interval. */
    private static void addLease(JsonNode lease, Map<String, String> metadata) {
        long renewalMs = millis(lease, "renewalIntervalInSecs", DEFAULT_RENEWAL_S);
        long durationMs = millis(lease, "durationInSecs", DEFAULT_LEASE_S);
        String timeout = Long.toString(durationMs < 2 * renewalMs ? 2 * durationMs : durationMs);
        metadata.put(Limits.BEAT_INTERVAL, Long.toString(renewalMs));
        metadata.put(Limits.BEAT_TIMEOUT, timeout);
        metadata.put(Limits.DELETE_TIMEOUT, timeout);
    }

    private static long millis(JsonNode lease, String field, long defaultS) {
        int seconds = lease.path(field).asInt();
        return TimeUnit.SECONDS.toMillis(seconds > 0 ? seconds : defaultS);
    }

    private static void addUrls(JsonNode fields, String origin, Map<String, String> metadata) {
        for (String field : EurekaMetadata.URLS) {
            String url = text(fields, field);
            if (!url.isEmpty()) {
                metadata.put(
                        EurekaMetadata.PREFIX + field,
                        url.startsWith(origin + '/') ? url.substring(origin.length()) : url);
            }
        }
    }

    /** An instance without a port has port 0, as one that is no server. */
    private static int port(JsonNode fields, String field) {
        JsonNode node = fields.path(field);
        String value = (node.isObject() ? node.path("$") : node).asText("0").strip();
        Integer port = Ints.tryParse(value);
        if (port == null || port < 0 || port > 65_535) {
            throw RegistryException.invalid(field, value, ErrorText.RANGE.of(0, 65_535));
        }
        return port;
    }

    private static String required(JsonNode fields, String field) {
        if (text(fields, field).isEmpty()) {
            throw HttpError.invalid("The registration has no " + field + '.');
        }
        return text(fields, field);
    }

    private static String text(JsonNode fields, String field) {
        return fields.path(field).asText("").strip();
    }
}
