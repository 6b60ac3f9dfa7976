// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

import io.roster.server.core.model.EurekaFields.LeaseInfo;
import io.roster.server.core.model.EurekaFields.Port;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The main {@link EurekaFields} as metadata, for consumers of other protocols. Any client can write these keys, so
 * they are read only from a saved state of version 4, and from the replicas of another site. Stateless.
 */
public final class EurekaMetadata {

    /** How Spring's clients for Roster and Nacos mark an instance with HTTPS. */
    public static final String SECURE = "secure";

    public static final List<String> URLS =
            List.of("homePageUrl", "statusPageUrl", "healthCheckUrl", "secureHealthCheckUrl");

    /** The key of a URL is this prefix and its field. A URL at the instance's own host and port has only its path. */
    private static final String PREFIX = "eureka.";

    private static final String ID = "eureka.instanceId";

    /** Present if the instance is in several services. */
    private static final String APP = "eureka.app";

    private static final String HOST_NAME = "eureka.hostName";

    /** The status before the override, unless it is UP. */
    private static final String STATUS = "eureka.status";

    private static final String OVERRIDDEN_STATUS = "eureka.overriddenStatus";
    private static final String CHANGED_AT = "eureka.lastDirtyTimestamp";

    /** Present if the instance's port is its secure one: the plain port, or 0 if that is disabled. */
    private static final String PLAIN_PORT = "eureka.plainPort";

    private static final Set<String> KEYS = Stream.concat(
                    Stream.of(
                            ID,
                            APP,
                            HOST_NAME,
                            STATUS,
                            OVERRIDDEN_STATUS,
                            CHANGED_AT,
                            PLAIN_PORT,
                            Limits.BEAT_INTERVAL,
                            Limits.BEAT_TIMEOUT,
                            Limits.DELETE_TIMEOUT),
                    URLS.stream().map(PREFIX::concat))
            .collect(Collectors.toUnmodifiableSet());

    private EurekaMetadata() {}

    /** Whether a key holds a field, so that Eureka's clients neither see nor set it as metadata. */
    public static boolean isField(String key) {
        return KEYS.contains(key);
    }

    /** Whether an instance has this metadata, from the server or from a client. */
    public static boolean isIn(Instance instance) {
        return instance.metadata().containsKey(ID);
    }

    /** A modifiable copy of the metadata of an instance, without the entries that repeat its fields. */
    public static Map<String, String> withoutFields(Instance instance) {
        Map<String, String> own = new TreeMap<>(instance.metadata());
        own.keySet().removeIf(EurekaMetadata::isField);
        return own;
    }

    /** An instance with these fields and their metadata. It is enabled and healthy as its status says. */
    public static Instance write(Instance instance, EurekaFields fields) {
        Map<String, String> metadata = withoutFields(instance);
        metadata.put(ID, fields.id());
        if (fields.services().names().size() != 1 && !fields.app().isEmpty()) {
            metadata.put(APP, fields.app());
        }
        if (!fields.hostName().equals(AddressRules.registered(instance).key().ip())) {
            metadata.put(HOST_NAME, fields.hostName());
        }
        writeAddress(fields, instance.key().port(), metadata);
        writeState(fields.state(), metadata);
        writeLease(fields.lease(), metadata);
        EurekaStatus status = fields.state().status();
        return instance.withMetadata(metadata)
                .withEnabled(status.isEnabled())
                .withHealthy(status.isHealthy())
                .withEureka(fields);
    }

    /** An instance with the partial fields in its metadata, if there are any. Never for a request. */
    public static Instance read(Instance stored) {
        Map<String, String> metadata = stored.metadata();
        String id = metadata.get(ID);
        if (id == null || id.isEmpty()) {
            return stored;
        }
        String hostName = metadata.getOrDefault(
                HOST_NAME, AddressRules.registered(stored).key().ip());
        boolean isSecure = metadata.containsKey(PLAIN_PORT);
        Port listed = new Port(stored.key().port(), true);
        long plain = number(metadata, PLAIN_PORT);
        Port beside = plain > 0 && plain <= 65_535 ? new Port((int) plain, true) : new Port(80, false);
        HeartbeatLimits lease = Limits.DEFAULT.heartbeatsOf(stored);
        return stored.withEureka(new EurekaFields(
                metadata.getOrDefault(APP, ""),
                id,
                hostName,
                isSecure ? beside : listed,
                isSecure ? listed : new Port(443, false),
                new LeaseInfo((int) (lease.intervalMs() / 1_000), (int) (lease.deleteMs() / 1_000)),
                EurekaFields.DataCenter.OWN,
                readUrls(metadata, origin(isSecure, hostName, listed.number())),
                isSecure ? Set.of(SECURE) : Set.of(),
                EurekaFields.Services.UNKNOWN,
                readState(metadata)));
    }

    /** The beginning of the URLs at a host and port. */
    public static String origin(boolean isSecure, String hostName, int port) {
        return (isSecure ? "https://" : "http://") + hostName + ':' + port;
    }

    private static void writeAddress(EurekaFields fields, int port, Map<String, String> metadata) {
        boolean isSecure = fields.securePort().equals(new Port(port, true));
        if (isSecure) {
            metadata.put(
                    PLAIN_PORT,
                    Integer.toString(fields.port().isEnabled() ? fields.port().number() : 0));
            metadata.put(SECURE, "true");
        } else if (fields.addedKeys().contains(SECURE)) {
            metadata.remove(SECURE);
        }
        String origin = origin(isSecure, fields.hostName(), port);
        for (String field : URLS) {
            String url = fields.strings().getOrDefault(field, "");
            if (!url.isEmpty()) {
                metadata.put(PREFIX + field, url.startsWith(origin + '/') ? url.substring(origin.length()) : url);
            }
        }
    }

    private static void writeState(EurekaState state, Map<String, String> metadata) {
        EurekaStatus override = state.override();
        EurekaStatus before =
                state.reported().overriddenBy(override) == state.status() ? state.reported() : state.status();
        if (before != EurekaStatus.UP) {
            metadata.put(STATUS, before.name());
        }
        if (override != null) {
            metadata.put(OVERRIDDEN_STATUS, override.name());
        }
        if (!state.needsRegistration()) {
            metadata.put(CHANGED_AT, Long.toString(state.changedAtMs()));
        }
    }

    /** Eureka waits twice the duration, so applications run well with a lease that is no longer than their interval. */
    private static void writeLease(LeaseInfo lease, Map<String, String> metadata) {
        long renewalMs = 1_000L * lease.renewalS();
        long durationMs = 1_000L * lease.durationS();
        String timeout = Long.toString(durationMs < 2 * renewalMs ? 2 * durationMs : durationMs);
        metadata.put(Limits.BEAT_INTERVAL, Long.toString(renewalMs));
        metadata.put(Limits.BEAT_TIMEOUT, timeout);
        metadata.put(Limits.DELETE_TIMEOUT, timeout);
    }

    private static Map<String, String> readUrls(Map<String, String> metadata, String origin) {
        Map<String, String> urls = new HashMap<>();
        for (String field : URLS) {
            String url = metadata.get(PREFIX + field);
            if (url != null) {
                urls.put(field, url.startsWith("/") ? origin + url : url);
            }
        }
        return urls;
    }

    private static EurekaState readState(Map<String, String> metadata) {
        String override = metadata.get(OVERRIDDEN_STATUS);
        return EurekaState.of(
                EurekaStatus.of(metadata.getOrDefault(STATUS, "UP")),
                override == null ? null : EurekaStatus.of(override),
                number(metadata, CHANGED_AT));
    }

    /** The number under a key; 0 if there is none. */
    private static long number(Map<String, String> metadata, String key) {
        String digits = metadata.getOrDefault(key, "");
        return digits.matches("[0-9]{1,18}") ? Long.parseLong(digits) : 0;
    }
}
