// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

import io.roster.server.outcome.RegistryException;
import io.roster.server.text.ErrorText;
import io.roster.server.text.Text;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * The limits of the registry, and the checks of names and values that all protocols share. Each check throws a
 * {@link RegistryException} with INVALID_ARGUMENT that names the field, its value and what was expected. Immutable;
 * thread: any.
 *
 * @param namespaceLength longest namespace, characters
 * @param groupLength longest group
 * @param nameLength longest service name
 * @param clusterLength longest cluster name
 * @param metadataLength longest metadata of an instance, all keys and values together
 * @param instancesPerClient how many instances one client may register
 * @param subscriptionsPerClient how many subscriptions one stream may have
 * @param services how many services the server holds, including those that only have subscribers
 * @param instances how many registrations the server holds
 * @param overrides the limits of operator overrides
 * @param memory how much memory services and registrations may use
 * @param selfPreservation when removals are held back
 * @param heartbeats how long an instance may go without a heartbeat, unless its metadata sets other values
 * @param checked to which addresses the server may connect to check instances
 */
public record Limits(
        int namespaceLength,
        int groupLength,
        int nameLength,
        int clusterLength,
        int metadataLength,
        int instancesPerClient,
        int subscriptionsPerClient,
        int services,
        int instances,
        OverrideLimits overrides,
        MemoryLimits memory,
        SelfPreservationLimits selfPreservation,
        HeartbeatLimits heartbeats,
        CheckedNetworks checked) {

    public static final Limits DEFAULT = new Limits(
            64,
            128,
            512,
            64,
            16_384,
            10_000,
            10_000,
            1_000_000,
            5_000_000,
            OverrideLimits.DEFAULT,
            MemoryLimits.NONE,
            SelfPreservationLimits.DEFAULT,
            HeartbeatLimits.DEFAULT,
            CheckedNetworks.REMOTE);

    /** These limits with one maximum length for all texts. Saved data needs it: other limits may have accepted it. */
    public Limits withLengths(int length) {
        return new Limits(
                length,
                length,
                length,
                length,
                length,
                instancesPerClient,
                subscriptionsPerClient,
                services,
                instances,
                overrides,
                memory,
                selfPreservation,
                heartbeats,
                checked);
    }

    /** The longest ip. RFC 1035 allows 253 characters for a host name, Nacos 128; addresses are far shorter. */
    public static final int IP_LENGTH = 128;

    // The settings of the lengths, for errors.
    public static final String NAMESPACE_SETTING = "--max-namespace-length";
    public static final String GROUP_SETTING = "--max-group-length";
    public static final String NAME_SETTING = "--max-name-length";
    public static final String CLUSTER_SETTING = "--max-cluster-length";
    public static final String METADATA_SETTING = "--max-metadata-length";

    /** Stands for a service name where only the namespace or the group is checked. */
    private static final String ANY_NAME = "any";

    public static final double MAX_WEIGHT = 10_000;

    /** One day: an instance whose client has vanished must not stay for ever. */
    private static final long MAX_HEARTBEAT_MS = 86_400_000;

    // The metadata keys with which an instance sets its own heartbeat times, in milliseconds.
    public static final String BEAT_INTERVAL = "preserved.heart.beat.interval";
    public static final String BEAT_TIMEOUT = "preserved.heart.beat.timeout";
    public static final String DELETE_TIMEOUT = "preserved.ip.delete.timeout";
    static final String BEAT_CHECK = "preserved.heart.beat.check";

    private static final Pattern DIGITS = Pattern.compile("[0-9]+");
    private static final Pattern ZERO = Pattern.compile("0+");

    /** Checks and creates a service name. An empty namespace or group means the default one. */
    public ServiceName service(String namespace, String group, String name) {
        String space = namespace.isEmpty() ? ServiceName.DEFAULT_NAMESPACE : namespace;
        String groupName = group.isEmpty() ? ServiceName.DEFAULT_GROUP : group;
        checkLength("namespace", space, namespaceLength, NAMESPACE_SETTING);
        checkCharacters("namespace", space, "_-");
        checkLength("group", groupName, groupLength, GROUP_SETTING);
        checkCharacters("group", groupName, "_-:.");
        if (name.isEmpty()) {
            throw RegistryException.invalid("name", name, "a service name");
        }
        checkLength("name", name, nameLength, NAME_SETTING);
        checkName("name", name);
        if (name.startsWith("@") || name.contains("@@")) {
            throw RegistryException.invalid("name", name, "no @@, and no @ at the beginning");
        }
        return new ServiceName(space, groupName, name);
    }

    /** Checks a namespace; empty means the default one. */
    public String namespace(String namespace) {
        return service(namespace, "", ANY_NAME).namespace();
    }

    /** A namespace as operators describe it; without a name, its id is the name. */
    public Namespace namespace(String id, String name, String description) {
        checkLabel("name", name, groupLength, GROUP_SETTING);
        checkLabel("description", description, nameLength, NAME_SETTING);
        return new Namespace(namespace(id), name.isEmpty() ? id : name, description);
    }

    private static void checkLabel(String field, String value, int most, String setting) {
        checkLength(field, value, most, setting);
        if (!Text.isValue(value)) {
            throw RegistryException.invalid(field, value, "valid Unicode without control characters");
        }
    }

    /** Checks a group; empty means the default one. */
    public String group(String group) {
        return service("", group, ANY_NAME).group();
    }

    /** Checks and creates the key of an instance. An empty cluster means the default one. */
    public InstanceKey key(String ip, int port, String cluster) {
        if (ip.isEmpty()) {
            throw RegistryException.invalid("ip", ip, ErrorText.IP_OR_HOST.of());
        }
        if (ip.length() > IP_LENGTH) {
            throw RegistryException.invalid("ip", ip, ErrorText.TOO_MANY_CHARACTERS.of(IP_LENGTH, ip.length()));
        }
        checkName("ip", ip);
        if (port < 0 || port > 65_535) {
            throw RegistryException.invalid("port", port, ErrorText.RANGE.of(0, 65535));
        }
        return new InstanceKey(ip, port, cluster(cluster));
    }

    /** Checks a cluster's name; empty means the default one. */
    public String cluster(String cluster) {
        if (cluster.isEmpty()) {
            return InstanceKey.DEFAULT_CLUSTER;
        }
        checkLength("cluster", cluster, clusterLength, CLUSTER_SETTING);
        checkCharacters("cluster", cluster, "_-");
        return cluster;
    }

    /** Checks the values of an instance and creates it. */
    public Instance instance(
            InstanceKey key, double weight, boolean enabled, boolean healthy, Map<String, String> metadata) {
        return new Instance(key, weight(weight), enabled, healthy, metadata(metadata));
    }

    /** Checks metadata. */
    public Map<String, String> metadata(Map<String, String> metadata) {
        int metadataLength = metadataLength();
        int length = 0;
        Map.Entry<String, String> invalid = null;
        for (Map.Entry<String, String> entry : metadata.entrySet()) {
            length += entry.getKey().length() + entry.getValue().length();
            if (invalid == null
                    && length <= metadataLength
                    && !(Text.isValue(entry.getKey()) && Text.isValue(entry.getValue()))) {
                invalid = entry;
            }
        }
        if (length > metadataLength) {
            throw RegistryException.invalid(
                    "metadata",
                    ErrorText.CHARACTERS.of(length),
                    ErrorText.RAISED_BY.of(ErrorText.METADATA_LENGTH.of(metadataLength), METADATA_SETTING));
        }
        if (invalid != null) {
            // The value may be a password, and clients log this error.
            throw RegistryException.invalid(
                    "metadata[" + invalid.getKey() + "]",
                    ErrorText.CHARACTERS.of(invalid.getValue().length()),
                    "valid Unicode without control characters");
        }
        return metadata;
    }

    /**
     * Checks the health check and the rules in the metadata of a request. Only for requests: metadata that was accepted
     * before must be accepted again, by other versions of the server, too.
     */
    public void checkRules(Map<String, String> metadata) {
        TrafficRules.check(metadata);
        String check = metadata.get(HealthCheck.KEY);
        if (check != null) {
            HealthCheck.parse("metadata[" + HealthCheck.KEY + "]", check);
        }
    }

    /** The same for an instance. The server must be allowed to connect to it, unless it checks only its own machine. */
    public void checkRules(Instance instance) {
        TrafficRules.check(instance.metadata());
        String check = instance.metadata().get(HealthCheck.KEY);
        if (check != null
                && HealthCheck.parse("metadata[" + HealthCheck.KEY + "]", check).isSome()
                && !checked.isLoopbackOnly()
                && !checked.allows(instance.key().ip())) {
            throw RegistryException.invalid(
                    "ip",
                    instance.key().ip(),
                    "an address that the server's setting checked-networks allows, because the metadata has "
                            + HealthCheck.KEY);
        }
    }

    /** Checks a weight. */
    public double weight(double weight) {
        if (!(weight >= 0 && weight <= MAX_WEIGHT)) {
            throw RegistryException.invalid("weight", weight, ErrorText.RANGE.of(0, 10000));
        }
        return weight;
    }

    /** Checks a protection threshold. */
    public double threshold(double threshold) {
        if (!(threshold >= 0 && threshold <= 1)) {
            throw RegistryException.invalid("protection_threshold", threshold, ErrorText.RANGE.of(0, 1));
        }
        return threshold;
    }

    /**
     * How long an instance may go without a heartbeat. Its metadata may set own values ({@code preserved.heart.beat.*},
     * as in Nacos); the server's limits apply otherwise, also instead of a text that is no time.
     */
    public HeartbeatLimits heartbeatsOf(Instance instance) {
        Map<String, String> metadata = instance.metadata();
        if (metadata.isEmpty()) {
            return heartbeats;
        }
        HeartbeatLimits own = new HeartbeatLimits(
                milliseconds(metadata, BEAT_INTERVAL, heartbeats.intervalMs()),
                milliseconds(metadata, BEAT_TIMEOUT, heartbeats.timeoutMs()),
                milliseconds(metadata, DELETE_TIMEOUT, heartbeats.deleteMs()),
                !"false".equals(metadata.get(BEAT_CHECK)));
        return own.equals(heartbeats) ? heartbeats : own;
    }

    /** Nacos takes a text that is not in digits as not set. Longer times than the longest one count as that. */
    private static long milliseconds(Map<String, String> metadata, String key, long defaultMs) {
        String text = metadata.get(key);
        if (text == null || !DIGITS.matcher(text).matches()) {
            return defaultMs;
        }
        long value = text.length() > 18 ? MAX_HEARTBEAT_MS : Math.min(Long.parseLong(text), MAX_HEARTBEAT_MS);
        return value == 0 ? defaultMs : value;
    }

    /**
     * Checks the heartbeat times in the metadata of a request. Nacos, too, refuses a timeout of 0 and accepts all other texts.
     */
    public void checkHeartbeats(Instance instance) {
        checkTimeout(instance, BEAT_TIMEOUT);
        checkTimeout(instance, DELETE_TIMEOUT);
    }

    private static void checkTimeout(Instance instance, String key) {
        String text = instance.metadata().get(key);
        if (text != null && ZERO.matcher(text).matches()) {
            throw RegistryException.invalid("metadata[" + key + "]", text, ErrorText.AT_LEAST.of("1 ms"));
        }
    }

    private static void checkLength(String field, String value, int most, String setting) {
        if (value.length() > most) {
            throw RegistryException.invalid(
                    field,
                    value,
                    ErrorText.RAISED_BY.of(ErrorText.TOO_MANY_CHARACTERS.of(most, value.length()), setting));
        }
    }

    private static void checkName(String field, String value) {
        if (!Text.isName(value)) {
            throw RegistryException.invalid(
                    field, value, "valid Unicode without white space, control, bidi or zero-width characters");
        }
    }

    private static void checkCharacters(String field, String value, String others) {
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            boolean plain = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
            if (!plain && others.indexOf(c) < 0) {
                throw RegistryException.invalid(field, value, ErrorText.ONLY_NAME_CHARACTERS.of(others));
            }
        }
    }
}
