// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.eureka;

import com.google.common.collect.Collections2;
import com.google.common.collect.EnumMultiset;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Multiset;
import io.roster.server.core.model.HeartbeatLimits;
import io.roster.server.core.model.Limits;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The documents of Eureka's responses. The fields of an instance are made only when it is written. Thread: any. */
record EurekaDocuments(EurekaFormat format, Limits limits) {

    /** No list has this hash, so a client that gets it fetches the whole list. */
    private static final String NO_HASH = "RELOAD_1_";

    private static final int DEFAULT_PORT = 80;
    private static final int DEFAULT_SECURE_PORT = 443;

    /** Java clients need the class before the other fields. */
    private static final Map<String, String> DATA_CENTER =
            ImmutableMap.of("@class", "com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo", "name", "MyOwn");

    Map<String, ?> applications(Collection<ListedApplication> applications) {
        return applications(hash(applications), elements(applications));
    }

    /** The document of a list with a gap where its {@link #elements} belong. */
    Map<String, ?> frame(Collection<ListedApplication> applications) {
        return applications(hash(applications), List.of());
    }

    Collection<?> elements(Collection<ListedApplication> applications) {
        return applications.stream()
                .map(each -> application(each.name(), each.instances().values(), any -> "ADDED"))
                .toList();
    }

    /** The changed instances in their present state, and the hash of the whole list. */
    Map<String, ?> delta(Stream<EurekaInstance> changed, Map<String, ListedApplication> whole) {
        Map<String, List<EurekaInstance>> byApplication =
                changed.collect(Collectors.groupingBy(EurekaInstance::application, TreeMap::new, Collectors.toList()));
        return applications(
                hash(whole.values()),
                Collections2.transform(
                        byApplication.entrySet(),
                        each -> changes(each.getKey(), each.getValue(), whole.get(each.getKey()))));
    }

    private Map<String, ?> changes(String name, List<EurekaInstance> changed, @Nullable ListedApplication now) {
        Map<String, EurekaInstance> present = now == null ? Map.of() : now.instances();
        return application(
                name,
                EurekaInstance.byId(changed.stream().map(each -> present.getOrDefault(each.id(), each)))
                        .values(),
                each -> present.containsKey(each.id()) ? "MODIFIED" : "DELETED");
    }

    /** The delta for a client that needs the whole list. */
    Map<String, ?> reload() {
        return applications(NO_HASH, List.of());
    }

    Map<String, ?> application(String name, Collection<EurekaInstance> instances) {
        return Map.of("application", application(name, instances, each -> "ADDED"));
    }

    Map<String, ?> instance(EurekaInstance instance) {
        return Map.of("instance", fields(instance, "ADDED"));
    }

    private static Map<String, ?> applications(String hash, Collection<?> applications) {
        // The Python client ignores a delta with the version of its last one, which may have come from any member.
        int version = ThreadLocalRandom.current().nextInt(1, Integer.MAX_VALUE);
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
    private static String hash(Collection<ListedApplication> applications) {
        Multiset<EurekaStatus> counts = EnumMultiset.create(EurekaStatus.class);
        applications.forEach(
                application -> application.instances().values().forEach(each -> counts.add(each.status())));
        return counts.elementSet().stream()
                .map(each -> each.name() + '_' + counts.count(each) + '_')
                .sorted()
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
