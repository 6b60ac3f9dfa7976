// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

import io.roster.server.text.Host;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The addresses to which the server may connect to check instances. Anyone who may register an instance decides where the server
 * connects to, so addresses that only the server can reach are forbidden unless an operator allows them. Immutable.
 */
public final class CheckedNetworks {

    /** Addresses with which cloud platforms answer requests of the machine itself, partly with its credentials. */
    private static final List<IpNetwork> PLATFORM = Stream.of(
                    "100.100.100.200", "168.63.129.16", "192.0.0.192", "fd00:ec2::254", "fd20:ce::254")
            .map(CheckedNetworks::network)
            .toList();

    /**
     * IPv6 networks whose addresses contain an IPv4 address, with the byte at which it begins. Connections may reach that one:
     * IPv4-compatible and translated addresses (RFC 4291, 2765), those of NAT64 (RFC 6052, 8215) and 6to4 (RFC 3056).
     */
    private static final Map<IpNetwork, Integer> WITH_IPV4 = Map.of(
            network("::/96"), 12,
            network("::ffff:0:0:0/96"), 12,
            network("64:ff9b::/96"), 12,
            network("64:ff9b:1::/48"), 12,
            network("2002::/16"), 2);

    /** For a server that only its own machine can reach: loopback addresses. */
    public static final CheckedNetworks LOOPBACK = new CheckedNetworks(List.of(), true);

    /** For a server that other machines can reach: all addresses except loopback, link-local, multicast and platform ones. */
    public static final CheckedNetworks REMOTE = new CheckedNetworks(List.of(), false);

    private final List<IpNetwork> allowed;
    private final boolean isLoopbackOnly;

    /**
     * @param allowed the networks that an operator has chosen; empty: the default
     * @param isLocal whether only this machine can reach the server, which decides the default
     */
    public CheckedNetworks(List<IpNetwork> allowed, boolean isLocal) {
        this.allowed = List.copyOf(allowed);
        this.isLoopbackOnly = allowed.isEmpty() && isLocal;
    }

    /**
     * Whether the server connects only to loopback addresses because nobody has chosen others. Then instances elsewhere are
     * accepted with their health checks, but not checked.
     */
    public boolean isLoopbackOnly() {
        return isLoopbackOnly;
    }

    private static IpNetwork network(String text) {
        return Objects.requireNonNull(IpNetwork.parse(text));
    }

    /** Whether the server may connect to an address. */
    public boolean allows(InetAddress address) {
        if (isLoopbackOnly) {
            return address.isLoopbackAddress();
        }
        if (!allowed.isEmpty()) {
            return allowed.stream().anyMatch(network -> network.contains(address));
        }
        // Connections to 0.0.0.0 reach the machine itself.
        return !address.isAnyLocalAddress()
                && !address.isLinkLocalAddress()
                && !address.isMulticastAddress()
                && !address.isLoopbackAddress()
                && PLATFORM.stream().noneMatch(network -> network.contains(address))
                && WITH_IPV4.entrySet().stream()
                        .filter(form -> form.getKey().contains(address))
                        .allMatch(form -> allows(ipv4(address, form.getValue())));
    }

    private static InetAddress ipv4(InetAddress address, int start) {
        try {
            return InetAddress.getByAddress(Arrays.copyOfRange(address.getAddress(), start, start + 4));
        } catch (UnknownHostException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    /**
     * Whether the server may connect to an IP address or a host name. The address of an allowed name must be allowed, too. If only
     * loopback addresses are allowed, the only name is localhost: the server asks no name server about others.
     */
    public boolean allows(String host) {
        InetAddress address = Host.address(host);
        return address == null ? !isLoopbackOnly || host.equalsIgnoreCase("localhost") : allows(address);
    }
}
