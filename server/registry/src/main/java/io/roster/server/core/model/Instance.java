// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One address at which a service can be reached, with its properties. Immutable. {@link Limits#instance} creates an
 * instance from a request and checks the values.
 */
public final class Instance {

    private final InstanceKey key;
    private final double weight;
    private final boolean enabled;
    private final boolean healthy;
    private final boolean persistent;
    private final byte startingPercent;
    private final Map<String, String> metadata;
    private final @Nullable String sentIp;
    private final @Nullable EurekaFields eureka;
    private final long digest;

    /**
     * @param weight the relative share of requests that it gets, 0 to 10,000
     * @param enabled whether consumers may see it
     * @param healthy whether it can serve requests
     * @param metadata free properties that the application has registered
     */
    public Instance(InstanceKey key, double weight, boolean enabled, boolean healthy, Map<String, String> metadata) {
        this(key, weight, enabled, healthy, false, 0, null, null, SharedText.copyOf(metadata));
    }

    /**
     * @param metadata unmodifiable
     */
    private Instance(
            InstanceKey key,
            double weight,
            boolean enabled,
            boolean healthy,
            boolean persistent,
            int startingPercent,
            @Nullable String sentIp,
            @Nullable EurekaFields eureka,
            Map<String, String> metadata) {
        this.key = key;
        this.weight = weight;
        this.enabled = enabled;
        this.healthy = healthy;
        this.persistent = persistent;
        this.startingPercent = (byte) startingPercent;
        this.sentIp = sentIp;
        this.eureka = eureka;
        this.metadata = metadata;
        this.digest = Digest.of(this);
    }

    /** A persistent copy. The digest does not include that. */
    private Instance(Instance ephemeral) {
        this.key = ephemeral.key;
        this.weight = ephemeral.weight;
        this.enabled = ephemeral.enabled;
        this.healthy = ephemeral.healthy;
        this.persistent = true;
        this.startingPercent = ephemeral.startingPercent;
        this.sentIp = ephemeral.sentIp;
        this.eureka = null;
        this.metadata = ephemeral.metadata;
        this.digest = ephemeral.digest;
    }

    /** A healthy, enabled instance of weight 1 in the default cluster, without metadata. */
    public static Instance of(String ip, int port) {
        return new Instance(new InstanceKey(ip, port, InstanceKey.DEFAULT_CLUSTER), 1, true, true, Map.of());
    }

    /** Another instance with the same metadata, which both share. */
    public Instance like(InstanceKey otherKey, double otherWeight, boolean isOtherEnabled, boolean isOtherHealthy) {
        return new Instance(
                otherKey,
                otherWeight,
                isOtherEnabled,
                isOtherHealthy,
                persistent,
                startingPercent,
                sentIp,
                eureka,
                metadata);
    }

    public InstanceKey key() {
        return key;
    }

    public double weight() {
        return weight;
    }

    public boolean isEnabled() {
        return enabled;
    }

    public boolean isHealthy() {
        return healthy;
    }

    /** Whether consumers choose it for their calls. */
    public boolean takesCalls() {
        return enabled && healthy && weight > 0;
    }

    /** Whether it stays registered until it is deregistered, whatever happens to the client that has registered it. */
    public boolean isPersistent() {
        return persistent;
    }

    public Map<String, String> metadata() {
        return metadata;
    }

    /** The number that this instance adds to the digest of a list; see {@link Digest}. */
    public long digest() {
        return digest;
    }

    public Instance withHealthy(boolean newHealthy) {
        return newHealthy == healthy
                ? this
                : new Instance(key, weight, enabled, newHealthy, persistent, startingPercent, sentIp, eureka, metadata);
    }

    public Instance withWeight(double newWeight) {
        return newWeight == weight
                ? this
                : new Instance(key, newWeight, enabled, healthy, persistent, startingPercent, sentIp, eureka, metadata);
    }

    public Instance withEnabled(boolean newEnabled) {
        return newEnabled == enabled
                ? this
                : new Instance(key, weight, newEnabled, healthy, persistent, startingPercent, sentIp, eureka, metadata);
    }

    public Instance withMetadata(Map<String, String> newMetadata) {
        return newMetadata.equals(metadata)
                ? this
                : new Instance(
                        key,
                        weight,
                        enabled,
                        healthy,
                        persistent,
                        startingPercent,
                        sentIp,
                        eureka,
                        SharedText.copyOf(newMetadata));
    }

    /** The share of its weight in percent that a listed instance has during its slow start; else 0. */
    public int startingPercent() {
        return startingPercent;
    }

    /** This instance as it is listed with a share of its weight; 0 stands for the whole weight. */
    public Instance starting(int percent) {
        if (percent == 0) {
            return this;
        }
        Map<String, String> marked = new HashMap<>(metadata);
        marked.put(TrafficRules.STARTING, percent + "%");
        return new Instance(
                key,
                weight * percent / 100,
                enabled,
                healthy,
                persistent,
                percent,
                sentIp,
                eureka,
                SharedText.copyOf(marked));
    }

    /** The address that its client has sent, if one of the {@link AddressRules} has replaced it; else null. */
    public @Nullable String sentIp() {
        return sentIp;
    }

    Instance withSentIp(String ip) {
        return new Instance(key, weight, enabled, healthy, persistent, startingPercent, ip, eureka, metadata);
    }

    /** What a Eureka client has registered; null for an instance of another protocol. */
    public @Nullable EurekaFields eureka() {
        return eureka;
    }

    public Instance withEureka(@Nullable EurekaFields fields) {
        return new Instance(key, weight, enabled, healthy, persistent, startingPercent, sentIp, fields, metadata);
    }

    /** The same instance as a persistent one. */
    public Instance asPersistent() {
        return persistent ? this : new Instance(this);
    }

    @Override
    public boolean equals(Object other) {
        return this == other
                || (other instanceof Instance that
                        && digest == that.digest
                        && Double.compare(weight, that.weight) == 0
                        && enabled == that.enabled
                        && healthy == that.healthy
                        && persistent == that.persistent
                        && key.equals(that.key)
                        && metadata.equals(that.metadata)
                        && Objects.equals(eureka, that.eureka));
    }

    @Override
    public int hashCode() {
        return Long.hashCode(digest);
    }

    @Override
    public String toString() {
        return key + "(weight " + weight + (healthy ? "" : ", unhealthy") + (enabled ? "" : ", disabled") + ' '
                + metadata + ')';
    }
}
