// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.model;

import java.util.Locale;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Settings that operators can change while the server runs, under the names that Nacos uses. A restart resets them.
 * Thread: any.
 */
public final class Switches {

    /** The shortest time between two polls of a client, as in Nacos. */
    private static final long MIN_CACHE_MS = 10_000;

    private static final Set<String> STATES = Set.of("UP", "DOWN", "STARTING", "READ_ONLY", "WRITE_ONLY");

    private final AtomicBoolean healthChecks;
    private volatile boolean autoChangeHealthCheck = true;
    private volatile boolean pushEnabled = true;
    private volatile boolean lightHeartbeats = true;
    private volatile long heartbeatIntervalMs;
    private volatile long cacheMs = MIN_CACHE_MS;
    private volatile @Nullable String status;

    /**
     * @param heartbeatIntervalMs how often clients are asked to send heartbeats
     */
    public Switches(AtomicBoolean healthChecks, long heartbeatIntervalMs) {
        this.healthChecks = healthChecks;
        this.heartbeatIntervalMs = heartbeatIntervalMs;
    }

    public boolean isHealthCheckEnabled() {
        return healthChecks.get();
    }

    /**
     * Whether the period of active health checks may adapt to the response times, as in Nacos. Here the period is fixed, so
     * the value has no effect; tools set it and read it back.
     */
    public boolean isAutoChangeHealthCheckEnabled() {
        return autoChangeHealthCheck;
    }

    /** Whether lists are pushed by UDP. */
    public boolean isPushEnabled() {
        return pushEnabled;
    }

    /** Whether clients may send heartbeats without the properties of the instance once it is registered. */
    public boolean hasLightHeartbeats() {
        return lightHeartbeats;
    }

    public long heartbeatIntervalMs() {
        return heartbeatIntervalMs;
    }

    /** How long clients may use a list before they query it again. */
    public long cacheMs() {
        return cacheMs;
    }

    /** The state that an operator has declared for the server, or null. */
    public @Nullable String status() {
        return status;
    }

    /**
     * Changes a switch.
     *
     * @throws io.roster.server.outcome.RegistryException INVALID_ARGUMENT if there is no such switch or value
     */
    public void set(String entry, String value) {
        switch (entry) {
            case "check", "healthCheckEnabled" -> healthChecks.set(flag(value));
            case "autoChangeHealthCheckEnabled" -> autoChangeHealthCheck = flag(value);
            case "pushEnabled" -> pushEnabled = flag(value);
            case "lightBeatEnabled" -> lightHeartbeats = flag(value);
            case "clientBeatInterval" -> heartbeatIntervalMs = number(value, 1_000);
            case "pushCacheMillis", "defaultPushCacheMillis" -> cacheMs = number(value, MIN_CACHE_MS);
            case "overriddenServerStatus" -> status = state(value);
            default ->
                throw NacosDecoder.illegal(
                        "entry",
                        "this server has check, autoChangeHealthCheckEnabled, pushEnabled, lightBeatEnabled, clientBeatInterval,"
                                + " pushCacheMillis and overriddenServerStatus.");
        }
    }

    private static boolean flag(String value) {
        return switch (value.toLowerCase(Locale.ROOT)) {
            case "true" -> true;
            case "false" -> false;
            default -> throw NacosDecoder.illegal("value", "it should be true or false.");
        };
    }

    private static long number(String value, long least) {
        try {
            long number = Long.parseLong(value);
            if (number >= least && number <= 3_600_000) {
                return number;
            }
        } catch (NumberFormatException notANumber) {
            // Refused below, like a number out of range.
        }
        throw NacosDecoder.illegal("value", "it should be between " + least + " and 3600000.");
    }

    private static @Nullable String state(String value) {
        if ("null".equals(value)) {
            return null;
        }
        if (!STATES.contains(value)) {
            throw NacosDecoder.illegal("value", "it should be UP, DOWN, STARTING, READ_ONLY, WRITE_ONLY or null.");
        }
        return value;
    }
}
