// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import io.roster.client.internal.session.OwnAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * An instance of a service. Its ip, port and cluster identify it within the service. The server checks the values: registering
 * invalid ones fails with {@link RosterException.Code#INVALID_ARGUMENT}. Immutable.
 *
 * @param ip an IPv4 or IPv6 address or a host name, without a port or a scheme
 * @param port 0 to 65535; registering port 0 logs a warning
 * @param cluster the part of the service that it belongs to
 * @param weight its share of the requests, 0 to 10,000; with 0 it receives none
 * @param enabled false removes it from the lists of all subscribers
 * @param healthy whether it can answer requests
 * @param ephemeral whether the instance ends with this client. A persistent instance (false) stays until any client deregisters
 *     it: this client does not register it again after a reconnect. If the registration times out, the instance may be
 *     registered all the same, and this client does not deregister it
 * @param metadata any texts for its consumers
 */
public record Instance(
        String ip,
        int port,
        String cluster,
        double weight,
        boolean enabled,
        boolean healthy,
        boolean ephemeral,
        Map<String, String> metadata) {
    /** The cluster of instances that name none. */
    public static final String DEFAULT_CLUSTER = "DEFAULT";

    public Instance {
        Objects.requireNonNull(ip, "ip");
        Objects.requireNonNull(cluster, "cluster");
        metadata = Map.copyOf(metadata);
    }

    /**
     * Makes an ephemeral instance.
     *
     * @deprecated use {@link #builder}, which stays the same when instances get more values
     */
    @Deprecated
    @SuppressWarnings("InlineMeSuggester") // The SDK has no library for this annotation.
    public Instance(
            String ip,
            int port,
            String cluster,
            double weight,
            boolean enabled,
            boolean healthy,
            Map<String, String> metadata) {
        this(ip, port, cluster, weight, enabled, healthy, true, metadata);
    }

    /** A healthy instance of weight 1 in the default cluster, without metadata. */
    public static Instance of(String ip, int port) {
        return builder(ip, port).build();
    }

    /** The address at which others reach this program; see {@link ServiceRegistry#registerInstance(String, int)}. */
    public static String ownAddress() {
        return OwnAddress.find();
    }

    /** Starts to build an instance; the defaults are those of {@link #of}. */
    public static Builder builder(String ip, int port) {
        return new Builder(ip, port);
    }

    /** Builds an instance. Not thread-safe. */
    public static final class Builder {
        private final String ip;
        private final int port;
        private String cluster = DEFAULT_CLUSTER;
        private double weight = 1;
        private boolean enabled = true;
        private boolean healthy = true;
        private boolean ephemeral = true;
        private final Map<String, String> metadata = new HashMap<>();

        private Builder(String ip, int port) {
            this.ip = ip;
            this.port = port;
        }

        /** Default "DEFAULT". */
        public Builder cluster(String value) {
            cluster = value;
            return this;
        }

        /** 0 to 10,000; default 1. */
        public Builder weight(double value) {
            weight = value;
            return this;
        }

        /** Default true. */
        public Builder enabled(boolean value) {
            enabled = value;
            return this;
        }

        /** Default true. */
        public Builder healthy(boolean value) {
            healthy = value;
            return this;
        }

        /** Default true. */
        public Builder ephemeral(boolean value) {
            ephemeral = value;
            return this;
        }

        /** Adds an entry; it replaces an earlier one with the same key. */
        public Builder metadata(String key, String value) {
            metadata.put(key, value);
            return this;
        }

        /** Adds entries; they replace earlier ones with the same keys. */
        public Builder metadata(Map<String, String> entries) {
            metadata.putAll(entries);
            return this;
        }

        public Instance build() {
            return new Instance(ip, port, cluster, weight, enabled, healthy, ephemeral, metadata);
        }
    }
}
