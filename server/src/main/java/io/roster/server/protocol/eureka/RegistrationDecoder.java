// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.eureka;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Iterables;
import com.google.common.primitives.Ints;
import io.roster.server.core.model.EurekaFields;
import io.roster.server.core.model.EurekaFields.DataCenter;
import io.roster.server.core.model.EurekaFields.LeaseInfo;
import io.roster.server.core.model.EurekaFields.Port;
import io.roster.server.core.model.EurekaFields.Services;
import io.roster.server.core.model.EurekaMetadata;
import io.roster.server.core.model.EurekaState;
import io.roster.server.core.model.EurekaStatus;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.Limits;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.Zones;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.ErrorText;
import io.roster.server.text.Text;
import io.roster.server.transport.http.HttpError;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** Turns the fields of a Eureka registration into its services and an instance. Thread: any. */
record RegistrationDecoder(Limits limits, String namespace) {

    private static final int MAX_NAMES = 8;
    private static final int DEFAULT_RENEWAL_S = 30;
    private static final int DEFAULT_LEASE_S = 90;
    private static final int DEFAULT_SECURE_PORT = 443;

    private static final List<String> STRINGS = Stream.concat(
                    EurekaMetadata.URLS.stream(),
                    Stream.of(EurekaInstance.VIP, EurekaInstance.SECURE_VIP, "appGroupName", "asgName"))
            .toList();

    /**
     * The services of an instance. Its VIP address and its application normally differ only in case, and are then one
     * service in the spelling of the VIP address. The secure VIP address does not make the application's name a VIP
     * address, because Spring leaves it at that name when it is given another plain one.
     */
    Services services(String app, JsonNode fields) {
        List<String> vips = EurekaNames.split(text(fields, EurekaInstance.VIP));
        List<String> secureVips = EurekaNames.split(text(fields, EurekaInstance.SECURE_VIP));
        String application = EurekaNames.folded(app);
        String lowerCase = app.toLowerCase(Locale.ROOT);
        String spelled = EurekaNames.folded(lowerCase).equals(application) ? lowerCase : app;
        Map<String, String> names = new LinkedHashMap<>();
        for (String name : Iterables.concat(vips, secureVips, List.of(spelled))) {
            names.putIfAbsent(
                    EurekaNames.folded(name),
                    service(EurekaNames.toService(name)).name());
            if (names.size() > MAX_NAMES) {
                throw RegistryException.invalid(
                        EurekaInstance.VIP,
                        String.join(",", names.values()),
                        "1 to " + MAX_NAMES + " names, with the application");
            }
        }
        boolean isVip = vips.isEmpty() || vips.stream().map(EurekaNames::folded).anyMatch(application::equals);
        return new Services(List.copyOf(names.values()), isVip ? "" : names.getOrDefault(application, ""));
    }

    ServiceName service(String name) {
        return limits.service(namespace, "", name);
    }

    /** The instance with its {@link EurekaFields}, but without their {@link EurekaMetadata}. */
    Instance instance(String app, Services services, JsonNode sent, long wallClockMs) {
        if (!EurekaNames.folded(required(sent, "app")).equals(EurekaNames.folded(app))) {
            throw RegistryException.invalid("app", text(sent, "app"), app + ", as in the path");
        }
        String ip = required(sent, "ipAddr");
        String hostName = required(sent, "hostName");
        Port port = port(sent, "port", sent.has("port"), 0);
        Port securePort = port(sent, "securePort", false, DEFAULT_SECURE_PORT);
        Map<String, String> metadata = limits.metadata(entries(sent.path("metadata")));
        Map<String, String> added = addedMetadata(sent, securePort);
        added.keySet().removeAll(metadata.keySet());
        metadata.putAll(added);
        String id = id(sent, hostName);
        EurekaFields fields = new EurekaFields(
                EurekaNames.folded(app),
                id,
                hostName,
                port,
                securePort,
                lease(sent.path("leaseInfo")),
                dataCenter(sent.path("dataCenterInfo"), id),
                strings(sent),
                added.keySet(),
                services,
                state(sent, wallClockMs));
        check(fields);
        InstanceKey key = limits.key(ip, fields.mainPort(), "");
        Instance instance = new Instance(key, 1, true, true, metadata);
        limits.checkRules(instance);
        return instance.withEureka(fields);
    }

    /** A port that is not enabled may have any value. */
    private static Port port(JsonNode sent, String field, boolean isEnabledByDefault, int defaultNumber) {
        JsonNode node = sent.path(field);
        boolean isEnabled = node.path("@enabled").asBoolean(isEnabledByDefault);
        String value = (node.isObject() ? node.path("$") : node)
                .asText(Integer.toString(defaultNumber))
                .strip();
        Integer number = Ints.tryParse(value);
        if (number != null && number >= 0 && number <= 65_535) {
            return new Port(number, isEnabled);
        } else if (isEnabled) {
            throw RegistryException.invalid(field, value, ErrorText.RANGE.of(0, 65_535));
        }
        return new Port(defaultNumber, false);
    }

    private static Map<String, String> entries(JsonNode map) {
        Map<String, String> entries = new HashMap<>();
        for (Map.Entry<String, JsonNode> entry : map.properties()) {
            JsonNode value = entry.getValue();
            // Java clients send the class of an empty map.
            if (!entry.getKey().equals("@class") && !EurekaMetadata.isField(entry.getKey()) && !value.isNull()) {
                entries.put(entry.getKey(), value.isValueNode() ? value.asText() : value.toString());
            }
        }
        return entries;
    }

    private Map<String, String> addedMetadata(JsonNode sent, Port securePort) {
        Map<String, String> added = new HashMap<>();
        String zone = text(sent.at("/dataCenterInfo/metadata"), "availability-zone");
        if (!zone.isEmpty()) {
            added.put(Zones.KEY, zone);
        }
        if (securePort.isEnabled()) {
            added.put(EurekaMetadata.SECURE, "true");
        }
        return limits.metadata(added);
    }

    /** The ID that the client will use in its requests. */
    private static String id(JsonNode sent, String hostName) {
        JsonNode dataCenter = sent.path("dataCenterInfo");
        String ofAmazon = isAmazon(dataCenter) ? text(dataCenter.path("metadata"), "instance-id") : "";
        return Stream.of(text(sent, "instanceId"), ofAmazon)
                .filter(each -> !each.isEmpty())
                .findFirst()
                .orElse(hostName);
    }

    private static LeaseInfo lease(JsonNode lease) {
        int renewalS = lease.path("renewalIntervalInSecs").asInt();
        int durationS = lease.path("durationInSecs").asInt();
        return new LeaseInfo(renewalS > 0 ? renewalS : DEFAULT_RENEWAL_S, durationS > 0 ? durationS : DEFAULT_LEASE_S);
    }

    /** Java clients know three names, and metadata only for Amazon. They could not read a list with anything else. */
    private static DataCenter dataCenter(JsonNode sent, String id) {
        if (isAmazon(sent)) {
            Map<String, String> metadata = entries(sent.path("metadata"));
            metadata.putIfAbsent("instance-id", id);
            return new DataCenter(EurekaDocuments.AMAZON, metadata);
        }
        return text(sent, "name").equals("Netflix") ? new DataCenter("Netflix", Map.of()) : DataCenter.OWN;
    }

    private static boolean isAmazon(JsonNode dataCenter) {
        return text(dataCenter, "name").equalsIgnoreCase(EurekaDocuments.AMAZON);
    }

    private static Map<String, String> strings(JsonNode sent) {
        Map<String, String> strings = new HashMap<>();
        STRINGS.stream().filter(sent::hasNonNull).forEach(field -> strings.put(field, text(sent, field)));

        return strings;
    }

    private static EurekaState state(JsonNode sent, long wallClockMs) {
        EurekaStatus override =
                EurekaStatus.of(text(sent, sent.has("overriddenStatus") ? "overriddenStatus" : "overriddenstatus"));
        long changedAtMs = sent.path("lastDirtyTimestamp").asLong();
        return EurekaState.of(
                sent.hasNonNull("status") ? EurekaStatus.of(text(sent, "status")) : EurekaStatus.UP,
                override == EurekaStatus.UNKNOWN ? null : override,
                changedAtMs > 0 ? changedAtMs : wallClockMs);
    }

    private void check(EurekaFields fields) {
        int most = Math.max(EurekaFields.MAX_LENGTH, limits.metadataLength());
        if (fields.length() > most) {
            throw HttpError.invalid("The names, URLs and data center of the instance have " + fields.length()
                    + " characters. Together they may have " + most + '.');
        } else if (fields.dataCenter().metadata().size() > EurekaFields.MAX_ENTRIES) {
            throw HttpError.invalid(
                    "The data center may have at most " + EurekaFields.MAX_ENTRIES + " metadata entries.");
        }
        for (String value : fields.values()) {
            if (!Text.isValue(value)) {
                throw RegistryException.invalid("instance", value, "valid Unicode without control characters");
            }
        }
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
