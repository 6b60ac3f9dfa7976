// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.session;

import io.roster.client.Instance;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Comparator;
import java.util.Locale;

/** Identifies an instance within its service. The order is the one in which the server lists instances. */
public record InstanceKey(String ip, int port, String cluster) implements Comparable<InstanceKey> {
    private static final Comparator<InstanceKey> ORDER = Comparator.comparing(InstanceKey::ip)
            .thenComparingInt(InstanceKey::port)
            .thenComparing(InstanceKey::cluster);

    public static InstanceKey of(Instance instance) {
        return new InstanceKey(instance.ip(), instance.port(), instance.cluster());
    }

    /** Whether both have the same cluster and address, in any spelling. It asks no name server. */
    public boolean isSame(InstanceKey other) {
        return port == other.port && cluster.equals(other.cluster) && host().equals(other.host());
    }

    /** As on the server, brackets, case and the zone do not count. */
    private String host() {
        String bare = ip.startsWith("[") && ip.endsWith("]") ? ip.substring(1, ip.length() - 1) : ip;
        String withoutZone = bare.replaceFirst("%.*", "");
        try {
            // In brackets, the JDK accepts only an IPv6 address.
            return withoutZone.matches("[0-9a-fA-F]*:[0-9a-fA-F:.]+")
                    ? InetAddress.getByName('[' + withoutZone + ']').getHostAddress()
                    : bare.toLowerCase(Locale.ROOT);
        } catch (UnknownHostException invalid) {
            return bare;
        }
    }

    @Override
    public int compareTo(InstanceKey other) {
        return ORDER.compare(this, other);
    }
}
