// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

import io.roster.server.text.Host;

/**
 * Identifies an instance within its service, in the spelling that its client has registered. Operators may use any other
 * spelling; see {@link #isSame}. {@link Limits#key} creates a key from a request and checks the values.
 */
public final class InstanceKey implements Comparable<InstanceKey> {

    public static final String DEFAULT_CLUSTER = "DEFAULT";

    private final String ip;
    private final int port;
    private final String cluster;

    /** The {@link TextRank} of the ip. With it, most comparisons and hashes need not read the text. */
    private final long rank;

    /**
     * @param ip an IPv4 or IPv6 address or a host name
     * @param port 0 to 65,535
     * @param cluster the cluster, {@code DEFAULT} by default
     */
    public InstanceKey(String ip, int port, String cluster) {
        this.ip = ip;
        this.port = port;
        this.cluster = SharedText.of(cluster);
        this.rank = TextRank.of(ip);
    }

    public String ip() {
        return ip;
    }

    public int port() {
        return port;
    }

    public String cluster() {
        return cluster;
    }

    /** The characters of its host and its cluster. */
    public int length() {
        return ip.length() + cluster.length();
    }

    /** This key with the {@link Host#canonical} spelling; the same object if it has that. */
    public InstanceKey canonical() {
        String host = Host.canonical(ip);
        return host.equals(ip) ? this : new InstanceKey(host, port, cluster);
    }

    /** Whether it has this address, in any spelling. */
    public boolean isAt(String host, int otherPort) {
        return port == otherPort && Host.same(ip, host);
    }

    /** Whether both have the same address, in any spelling and cluster. */
    public boolean isAt(InstanceKey other) {
        return isAt(other.ip, other.port);
    }

    /** Whether both have the same cluster and address, in any spelling. */
    public boolean isSame(InstanceKey other) {
        return cluster.equals(other.cluster) && isAt(other);
    }

    @Override
    public int compareTo(InstanceKey other) {
        int order = Long.compare(rank, other.rank);
        if (order == 0 && !TextRank.isWhole(rank)) {
            order = ip.compareTo(other.ip);
        }
        if (order == 0) {
            order = Integer.compare(port, other.port);
        }
        return order == 0 ? cluster.compareTo(other.cluster) : order;
    }

    @Override
    public boolean equals(Object other) {
        return this == other
                || (other instanceof InstanceKey that
                        && rank == that.rank
                        && port == that.port
                        && (TextRank.isWhole(rank) || ip.equals(that.ip))
                        && cluster.equals(that.cluster));
    }

    @Override
    public int hashCode() {
        long hash = (TextRank.isWhole(rank) ? rank : ip.hashCode()) * 31 + port;
        return Long.hashCode(Digest.mix(hash * 31 + cluster.hashCode()));
    }

    @Override
    public String toString() {
        return ip + ':' + port + '@' + cluster;
    }
}
