// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

import io.roster.server.text.Host;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Networks with a value for each, written as {@code 10.1.0.0/16=a,10.2.0.0/16=b}. Immutable. */
public final class NetworkMap {

    public static final NetworkMap EMPTY = new NetworkMap(List.of());

    /** The smallest network first. */
    private final List<Map.Entry<IpNetwork, String>> entries;

    private NetworkMap(List<Map.Entry<IpNetwork, String>> entries) {
        this.entries = entries;
    }

    /** Reads a text; null if a network or a value is not valid. */
    public static @Nullable NetworkMap parse(String text, Predicate<String> isValue) {
        if (text.isBlank()) {
            return EMPTY;
        }
        List<Map.Entry<IpNetwork, String>> entries = new ArrayList<>();
        for (String entry : text.split(",", -1)) {
            String[] parts = entry.strip().split("=", 2);
            IpNetwork network = IpNetwork.parse(parts[0]);
            if (network == null || parts.length < 2 || parts[1].isEmpty() || !isValue.test(parts[1])) {
                return null;
            }
            entries.add(Map.entry(network, parts[1]));
        }
        entries.sort(Comparator.comparingInt(entry -> -entry.getKey().prefix()));
        return new NetworkMap(List.copyOf(entries));
    }

    public boolean isEmpty() {
        return entries.isEmpty();
    }

    /** The value of the smallest network that contains an address; empty if there is none, and for a host name. */
    public String valueOf(String ip) {
        InetAddress address = entries.isEmpty() ? null : Host.address(ip);
        if (address != null) {
            for (Map.Entry<IpNetwork, String> entry : entries) {
                if (entry.getKey().contains(address)) {
                    return entry.getValue();
                }
            }
        }
        return "";
    }
}
