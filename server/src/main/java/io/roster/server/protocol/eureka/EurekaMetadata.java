// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.eureka;

import com.google.common.primitives.Longs;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.Limits;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The metadata keys that hold the fields of a Eureka instance for which {@link Instance} has no place. So replication,
 * snapshots and migrations carry these fields without knowing them. A field with its usual value has no entry.
 *
 * <p>A client of any protocol can set these keys. They therefore never decide under which name an instance is listed:
 * that is always the name of its service, which the permissions cover.
 */
final class EurekaMetadata {

    static final String ID = "eureka.instanceId";

    /** The application in the paths of the instance's requests, if it is not the service's name. */
    static final String APP = "eureka.app";

    static final String HOST_NAME = "eureka.hostName";

    /** The status that the instance has reported, unless it is UP. */
    static final String STATUS = "eureka.status";

    static final String OVERRIDDEN_STATUS = "eureka.overriddenStatus";

    /** When the client last changed its instance, by its own clock. */
    static final String CHANGED_AT = "eureka.lastDirtyTimestamp";

    /** Present if the instance's port is its secure one: the plain port, or 0 if that is disabled. */
    static final String PLAIN_PORT = "eureka.plainPort";

    /** How Spring's clients for Roster and Nacos mark an instance with HTTPS. */
    static final String SECURE = "secure";

    /** The key of a URL is this prefix and its field. A URL at the instance's own host and port has only its path. */
    static final String PREFIX = "eureka.";

    static final List<String> URLS = List.of("homePageUrl", "statusPageUrl", "healthCheckUrl", "secureHealthCheckUrl");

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
    static boolean isField(String key) {
        return KEYS.contains(key);
    }

    /** An instance with this metadata, enabled and healthy as its status and its status override say. */
    static Instance instance(Limits limits, InstanceKey key, Map<String, String> metadata) {
        EurekaStatus status = status(metadata);
        Instance instance = limits.instance(key, 1, status.isEnabled(), status.isHealthy(), metadata);
        limits.checkRules(instance);
        return instance;
    }

    static EurekaStatus status(Map<String, String> metadata) {
        EurekaStatus reported = EurekaStatus.of(metadata.getOrDefault(STATUS, "UP"));
        String override = metadata.get(OVERRIDDEN_STATUS);
        return override == null ? reported : reported.overriddenBy(EurekaStatus.of(override));
    }

    /** The number under a key; 0 if there is none. */
    static long number(Map<String, String> metadata, String key) {
        return Objects.requireNonNullElse(Longs.tryParse(metadata.getOrDefault(key, "")), 0L);
    }

    /** The beginning of the URLs at an instance's own host and port. */
    static String origin(boolean isSecure, String hostName, int port) {
        return (isSecure ? "https://" : "http://") + hostName + ':' + port;
    }
}
