// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.eureka;

import com.google.common.collect.Collections2;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableTable;
import com.google.common.collect.Table;
import com.google.common.collect.TreeBasedTable;
import io.roster.server.core.model.HeartbeatLimits;
import io.roster.server.core.model.Limits;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The documents of Eureka's responses. The fields of an instance are made only when it is written. Thread: any. */
record EurekaDocuments(EurekaFormat format, Limits limits) {

    /** No list has this hash, so a client that gets it fetches the whole list. */
    private static final String NO_HASH = "RELOAD_1_";

    private static final int DEFAULT_PORT = 80;
    private static final int DEFAULT_SECURE_PORT = 443;

    /** Java clients need the class before the other fields. */
    private static final Map<String, String> DATA_CENTER =
            ImmutableMap.of("@class", "com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo", "name", "MyOwn");

    /** Instances by their application and their ID. */
    static Table<String, String, EurekaInstance> byApplication(Stream<EurekaInstance> instances) {
        Table<String, String, EurekaInstance> table = TreeBasedTable.create();
        // A client holds one instance for each ID. An address in two clusters must not hide its healthy registration.
        instances.forEach(each -> table.row(each.application())
                .merge(each.id(), each, (first, other) -> first.status() == EurekaStatus.UP ? first : other));
        return table;
    }

    Map<String, ?> applications(Table<String, String, EurekaInstance> instances) {
        return applications(instances, hash(instances), each -> "ADDED");
    }

    /** The changed instances in their present state, and the hash of the whole list. */
    Map<String, ?> delta(Table<String, String, EurekaInstance> changed, Table<String, String, EurekaInstance> whole) {
        Table<String, String, EurekaInstance> present = byApplication(changed.values().stream()
                .map(each -> Objects.requireNonNullElse(whole.get(each.application(), each.id()), each)));
        return applications(
                present, hash(whole), each -> whole.contains(each.application(), each.id()) ? "MODIFIED" : "DELETED");
    }

    /** The delta for a client that needs the whole list. */
    Map<String, ?> reload() {
        return applications(ImmutableTable.of(), NO_HASH, each -> "ADDED");
    }

    Map<String, ?> application(String name, Collection<EurekaInstance> instances) {
        return Map.of("application", application(name, instances, each -> "ADDED"));
    }

    Map<String, ?> instance(EurekaInstance instance) {
        return Map.of("instance", fields(instance, "ADDED"));
    }

    private Map<String, ?> applications(
            Table<String, String, EurekaInstance> instances, String hash, Function<EurekaInstance, String> action) {
        // The Python client ignores a delta with the version of its last one, which may have come from any member.
        int version = ThreadLocalRandom.current().nextInt(1, Integer.MAX_VALUE);
        Collection<?> applications = Collections2.transform(
                instances.rowMap().entrySet(),
                each -> application(each.getKey(), each.getValue().values(), action));
        return Map.of(
                "applications",
                ImmutableMap.of(
                        "versions__delta",
                        Integer.toString(version),
                        "apps__hashcode",
                        hash,
                        "application",
                        applications));
    }

    private Map<String, ?> application(
            String name, Collection<EurekaInstance> instances, Function<EurekaInstance, String> action) {
        return ImmutableMap.of(
                "name", name, "instance", Collections2.transform(instances, each -> fields(each, action.apply(each))));
    }

    /** Eureka's hash only counts the instances in each state, in alphabetical order: {@code DOWN_1_UP_5_}. */
    private static String hash(Table<String, String, EurekaInstance> instances) {
        Map<String, Integer> counts = new TreeMap<>();
        instances.values().forEach(each -> counts.merge(each.status().name(), 1, Integer::sum));
        return counts.entrySet().stream()
                .map(each -> each.getKey() + '_' + each.getValue() + '_')
                .collect(Collectors.joining());
    }

    private Map<String, Object> fields(EurekaInstance instance, String action) {
        Map<String, String> stored = instance.values().metadata();
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("instanceId", instance.id());
        fields.put("hostName", instance.hostName());
        fields.put("app", instance.application());
        fields.put("ipAddr", instance.values().key().ip());
        fields.put("status", instance.status().name());
        fields.put(
                format.overrideField,
                EurekaStatus.of(stored.get(EurekaMetadata.OVERRIDDEN_STATUS)).name());
        addPorts(instance, fields);
        fields.put("countryId", 1);
        fields.put("dataCenterInfo", DATA_CENTER);
        HeartbeatLimits lease = limits.heartbeatsOf(instance.values());
        fields.put(
                "leaseInfo",
                ImmutableMap.of(
                        "renewalIntervalInSecs",
                        lease.intervalMs() / 1_000,
                        "durationInSecs",
                        lease.deleteMs() / 1_000));
        Map<String, String> metadata = new LinkedHashMap<>();
        instance.metadata().forEach((key, value) -> metadata.put(format.key(key), value));
        fields.put("metadata", metadata);
        addUrls(instance, fields);
        fields.put("vipAddress", instance.service().name());
        fields.put("secureVipAddress", instance.service().name());
        fields.put("isCoordinatingDiscoveryServer", "false");
        String changedAt = Long.toString(EurekaMetadata.number(stored, EurekaMetadata.CHANGED_AT));
        fields.put("lastUpdatedTimestamp", changedAt);
        fields.put("lastDirtyTimestamp", changedAt);
        fields.put("actionType", action);
        return fields;
    }

    private static void addPorts(EurekaInstance instance, Map<String, Object> fields) {
        int port = instance.values().key().port();
        if (!instance.isSecure()) {
            fields.put("port", port(port, true));
            fields.put("securePort", port(DEFAULT_SECURE_PORT, false));
            return;
        }
        long plain = EurekaMetadata.number(instance.values().metadata(), EurekaMetadata.PLAIN_PORT);
        fields.put("port", plain > 0 && plain <= 65_535 ? port((int) plain, true) : port(DEFAULT_PORT, false));
        fields.put("securePort", port(port, true));
    }

    private static Map<String, ?> port(int number, boolean isEnabled) {
        return ImmutableMap.of("$", number, "@enabled", Boolean.toString(isEnabled));
    }

    /** Some clients call the home page's address, so every instance has one. */
    private static void addUrls(EurekaInstance instance, Map<String, Object> fields) {
        String origin = EurekaMetadata.origin(
                instance.isSecure(),
                instance.hostName(),
                instance.values().key().port());
        fields.put("homePageUrl", origin + '/');
        for (String field : EurekaMetadata.URLS) {
            String url = instance.values().metadata().get(EurekaMetadata.PREFIX + field);
            if (url != null) {
                fields.put(field, url.startsWith("/") ? origin + url : url);
            }
        }
    }
}
