// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.eureka;

import com.google.common.base.CharMatcher;
import com.google.common.collect.Collections2;
import com.google.common.collect.ImmutableMap;
import com.google.common.primitives.Bytes;
import com.google.common.primitives.Ints;
import io.roster.server.core.model.AddressRules;
import io.roster.server.core.model.EurekaFields;
import io.roster.server.core.model.EurekaFields.Port;
import io.roster.server.core.model.EurekaMetadata;
import io.roster.server.core.model.EurekaState;
import io.roster.server.core.model.EurekaStatus;
import io.roster.server.core.model.HeartbeatLimits;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.Limits;
import io.roster.server.core.model.Zones;
import io.roster.server.text.Text;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/** Encodes instances with the fields of Eureka's responses. Thread: any. */
record EurekaDocuments(EurekaFormat format, Limits limits) {

    static final String AMAZON = "Amazon";

    private static final Port NO_PORT = new Port(80, false);
    private static final Port NO_SECURE_PORT = new Port(443, false);

    byte[] instance(EurekaInstance instance) {
        return format.bytes(Map.of("instance", element(instance)));
    }

    /** Consecutive pieces of applications, as they stand in a document. */
    byte[] pieces(List<ApplicationElement.Piece> pieces, boolean beginsList) {
        List<byte[]> bytes = new ArrayList<>();
        for (ApplicationElement.Piece piece : pieces) {
            EurekaFormat.Frame frame = format.application(piece.application());
            String separator = beginsList && bytes.isEmpty() ? "" : format.separator;
            bytes.add((piece.isFirst() ? separator + frame.start() : separator).getBytes(StandardCharsets.UTF_8));
            bytes.add(format.elements("instance", Collections2.transform(piece.instances(), this::element)));
            bytes.add((piece.isLast() ? frame.end() : "").getBytes(StandardCharsets.UTF_8));
        }
        return Bytes.concat(bytes.toArray(byte[][]::new));
    }

    private Map<String, Object> element(EurekaInstance instance) {
        Instance values = instance.values();
        EurekaFields fields = Objects.requireNonNullElseGet(values.eureka(), () -> ofOtherProtocol(instance));
        String sentIp = Objects.requireNonNullElse(values.sentIp(), values.key().ip());
        // An address rule also corrects a host name that is the address.
        String hostName = fields.hostName().equals(sentIp) ? inUrl(values.key().ip()) : fields.hostName();
        Map<String, Object> element = new LinkedHashMap<>();
        element.put("instanceId", instance.id());
        element.put("hostName", hostName);
        element.put("app", instance.app());
        element.put(
                "ipAddr",
                AddressRules.isListedByHostName(values) ? sentIp : values.key().ip());
        element.put("status", instance.status().name());
        element.put(
                format.overrideField,
                override(fields.state(), instance.status()).name());
        element.put("port", port(fields.port()));
        element.put("securePort", port(fields.securePort()));
        element.put("countryId", 1);
        element.put("dataCenterInfo", dataCenter(fields.dataCenter()));
        element.put(
                "leaseInfo",
                ImmutableMap.of(
                        "renewalIntervalInSecs",
                        fields.lease().renewalS(),
                        "durationInSecs",
                        fields.lease().durationS()));
        element.put("metadata", entries(metadata(instance, fields)));
        element.putAll(strings(instance, fields, hostName));
        element.put("isCoordinatingDiscoveryServer", "false");
        element.put("lastUpdatedTimestamp", Long.toString(instance.changedAtMs()));
        element.put("lastDirtyTimestamp", Long.toString(instance.changedAtMs()));
        element.put("actionType", instance.action().name());
        return element;
    }

    /** Monitoring tools need a health URL, so it gets that of Spring Boot, with the metadata that Spring Boot Admin reads. */
    private EurekaFields ofOtherProtocol(EurekaInstance instance) {
        InstanceKey key = instance.values().key();
        Map<String, String> metadata = instance.values().metadata();
        boolean isSecure = Boolean.parseBoolean(metadata.get(EurekaMetadata.SECURE));
        Port port = new Port(key.port(), true);
        int managementPort =
                Objects.requireNonNullElse(Ints.tryParse(metadata.getOrDefault("management.port", "")), key.port());
        String path = CharMatcher.is('/').trimFrom(metadata.getOrDefault("management.context-path", "actuator"));
        String scheme = metadata.get("management.scheme");
        boolean isActuatorSecure = scheme == null ? isSecure : scheme.equals("https");
        String actuator = EurekaMetadata.origin(isActuatorSecure, inUrl(key.ip()), managementPort)
                + (path.isEmpty() ? "" : '/' + path);
        HeartbeatLimits lease = limits.heartbeatsOf(instance.values());
        return new EurekaFields(
                instance.app(),
                instance.id(),
                inUrl(key.ip()),
                isSecure ? NO_PORT : port,
                isSecure ? port : NO_SECURE_PORT,
                new EurekaFields.LeaseInfo((int) (lease.intervalMs() / 1_000), (int) (lease.deleteMs() / 1_000)),
                EurekaFields.DataCenter.OWN,
                Map.of("healthCheckUrl", actuator + "/health", "statusPageUrl", actuator + "/info"),
                Set.of(),
                EurekaFields.Services.UNKNOWN,
                EurekaState.of(instance.status(), null, 0));
    }

    /** Clients put a host name into URLs as it is, so an IPv6 address needs brackets. */
    private static String inUrl(String ip) {
        return Text.host(Text.address(ip, 0));
    }

    /** Some gateways prefer the override to the status, so UP is not shown while Roster keeps calls away. */
    private static EurekaStatus override(EurekaState state, EurekaStatus listed) {
        EurekaStatus override = state.override();
        return override == null || (override == EurekaStatus.UP && listed != state.status())
                ? EurekaStatus.UNKNOWN
                : override;
    }

    private static Map<String, ?> port(Port port) {
        return ImmutableMap.of("$", port.number(), "@enabled", Boolean.toString(port.isEnabled()));
    }

    /** Java clients need the class before the other fields. */
    private Map<String, ?> dataCenter(EurekaFields.DataCenter dataCenter) {
        return dataCenter.name().equals(AMAZON)
                ? ImmutableMap.of(
                        "@class",
                        "com.netflix.appinfo.AmazonInfo",
                        "name",
                        AMAZON,
                        "metadata",
                        entries(dataCenter.metadata()))
                : ImmutableMap.of(
                        "@class", "com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo", "name", dataCenter.name());
    }

    /** Java clients would read "@class" as the name of a class. */
    private Map<String, String> entries(Map<String, String> metadata) {
        Map<String, String> entries = new TreeMap<>();
        metadata.forEach((key, value) -> {
            if (!key.isEmpty() && !key.equals("@class")) {
                entries.put(format.key(key), value);
            }
        });
        return entries;
    }

    private static Map<String, String> metadata(EurekaInstance instance, EurekaFields fields) {
        Map<String, String> shown = EurekaMetadata.withoutFields(instance.values());
        shown.keySet().removeAll(fields.addedKeys());
        if (AddressRules.isListedByHostName(instance.values())) {
            shown.remove(AddressRules.REGISTERED);
        }
        if (!instance.zone().isEmpty()
                && !instance.zone().equals(fields.dataCenter().metadata().get("availability-zone"))) {
            shown.put(Zones.KEY, instance.zone());
        }
        return shown;
    }

    /** Some clients call the home page's address, so every instance has one. */
    private static Map<String, String> strings(EurekaInstance instance, EurekaFields fields, String hostName) {
        Map<String, String> strings = new TreeMap<>(fields.strings());
        if (!hostName.equals(fields.hostName())) {
            EurekaMetadata.URLS.forEach(field -> strings.computeIfPresent(
                    field, (same, url) -> url.replace("://" + fields.hostName() + ':', "://" + hostName + ':')));
        }
        boolean isSecure = fields.securePort().isEnabled();
        strings.computeIfAbsent(
                "homePageUrl", field -> EurekaMetadata.origin(isSecure, hostName, fields.mainPort()) + '/');
        strings.compute(EurekaInstance.VIP, (field, registered) -> instance.vipAddress(field));
        strings.compute(EurekaInstance.SECURE_VIP, (field, registered) -> instance.vipAddress(field));
        return strings;
    }
}
