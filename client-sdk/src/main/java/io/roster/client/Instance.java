// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import io.roster.client.internal.session.OwnAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * An instance of a service. Its ip, port and cluster identify it within the service. The server checks the values:
 * registering invalid ones fails with {@link RosterException.Code#INVALID_ARGUMENT}. Immutable.
 *
 * @param ip an IPv4 or IPv6 address or a host name, without a port or a scheme
 * @param port 0 to 65535; registering port 0 logs a warning
 * @param cluster a label that consumers can filter by, such as a datacenter
 * @param weight its share of the requests relative to the other instances, 0 to 10,000; with 0 it receives none
 * @param enabled false removes it from the lists of all subscribers
 * @param healthy whether it can serve requests
 * @param ephemeral whether the instance ends with this client. A persistent instance (false) stays until any client
 *     deregisters it: this client does not register it again after a reconnect. If its registration times out, it may
 *     still have been registered, and this client does not deregister it
 * @param metadata arbitrary keys and values for its consumers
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
    /** The cluster of an instance for which no cluster is set. */
    public static final String DEFAULT_CLUSTER = "DEFAULT";

    /** Creates an instance with a copy of the metadata. Prefer {@link #of} or {@link #builder}. */
    public Instance {
        Objects.requireNonNull(ip, "ip");
        Objects.requireNonNull(cluster, "cluster");
        metadata = Map.copyOf(metadata);
    }

    /** Returns an ephemeral, enabled and healthy instance with weight 1 in the default cluster, without metadata. */
    public static Instance of(String ip, int port) {
        return builder(ip, port).build();
    }

    /**
     * Detects and logs the IP address of this host. It is the IPv4 address of the first network interface that is up
     * and is not the loopback interface. If there is none, it is an IPv6 address, or else an address of the loopback
     * interface. Link-local addresses are skipped.
     */
    public static String ownAddress() {
        return OwnAddress.find();
    }

    /** Returns a builder for an instance at an address, with the defaults of {@link #of}. */
    public static Builder builder(String ip, int port) {
        return new Builder(ip, port);
    }

    /** Returns a builder with the address and all other values of this instance. */
    public Builder toBuilder() {
        return builder(ip, port)
                .cluster(cluster)
                .weight(weight)
                .enabled(enabled)
                .healthy(healthy)
                .ephemeral(ephemeral)
                .metadata(metadata);
    }

    /** Returns {@code host:port} for a URL or a gRPC target, with an IPv6 address in brackets: {@code [::1]:8080}. */
    public String address() {
        boolean needsBrackets = ip.contains(":") && !ip.startsWith("[");
        return (needsBrackets ? "[" + ip + "]" : ip) + ":" + port;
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

        /** Sets the cluster, a label that consumers can filter by. Default: {@value Instance#DEFAULT_CLUSTER}. */
        public Builder cluster(String value) {
            cluster = value;
            return this;
        }

        /** Sets the relative share of the requests, from 0 (no requests) to 10,000. Default: 1. */
        public Builder weight(double value) {
            weight = value;
            return this;
        }

        /** Sets whether consumers see the instance in their lists. Default: true. */
        public Builder enabled(boolean value) {
            enabled = value;
            return this;
        }

        /** Sets whether the instance is registered as healthy. Default: true. */
        public Builder healthy(boolean value) {
            healthy = value;
            return this;
        }

        /**
         * Sets whether the instance is removed when its client ends. With false, it is a persistent instance, which
         * stays until it is deregistered. Default: true.
         */
        public Builder ephemeral(boolean value) {
            ephemeral = value;
            return this;
        }

        /** Adds a metadata entry; it replaces an earlier one with the same key. */
        public Builder metadata(String key, String value) {
            metadata.put(key, value);
            return this;
        }

        /** Adds metadata entries; they replace earlier ones with the same keys. */
        public Builder metadata(Map<String, String> entries) {
            metadata.putAll(entries);
            return this;
        }

        /** Creates the instance. Its values are validated when it is registered. */
        public Instance build() {
            return new Instance(ip, port, cluster, weight, enabled, healthy, ephemeral, metadata);
        }
    }
}
