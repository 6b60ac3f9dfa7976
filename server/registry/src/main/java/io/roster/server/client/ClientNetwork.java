// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.client;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import org.slf4j.Marker;
import org.slf4j.MarkerFactory;

/**
 * The network to which limits for each client address apply: for IPv4 the address itself, for IPv6 its /64 network. One
 * IPv6 host usually has a whole /64 network and can use a new address for each connection.
 */
public final class ClientNetwork {

    private static final int NETWORK_BYTES = 8;

    private ClientNetwork() {}

    /**
     * The network of an IP address.
     *
     * @return for IPv6 the first address of the network, {@code 2001:db8:0:0:0:0:0:0}; for IPv4 the address
     */
    public static InetAddress of(InetAddress address) {
        if (!(address instanceof Inet6Address)) {
            return address;
        }
        byte[] bytes = address.getAddress();
        Arrays.fill(bytes, NETWORK_BYTES, bytes.length, (byte) 0);
        try {
            return InetAddress.getByAddress(bytes);
        } catch (UnknownHostException wrongLength) {
            throw new IllegalStateException("an IPv6 address has 16 bytes", wrongLength);
        }
    }

    /**
     * The network of an IP address in text form.
     *
     * @param host an IP address; other text is returned unchanged
     */
    public static String of(String host) {
        // Only a literal IPv6 address contains a colon, and the JDK never asks a name server about one.
        if (host.indexOf(':') < 0) {
            return host;
        }
        try {
            return of(InetAddress.getByName(host)).getHostAddress();
        } catch (UnknownHostException notAnAddress) {
            return host;
        }
    }

    /**
     * Marks a log line that a client has caused with the client's network. The program limits such lines for each network,
     * so that a flood of one client does not hide what others cause.
     *
     * @param peer {@code ip} or {@code ip:port}, as in {@link ClientInfo#address}
     */
    public static Marker logMarker(String peer) {
        return MarkerFactory.getDetachedMarker(ofPeer(peer));
    }

    /**
     * The network of a peer.
     *
     * @param peer {@code ip} or {@code ip:port}, as in {@link ClientInfo#address}
     */
    private static String ofPeer(String peer) {
        int colon = peer.lastIndexOf(':');
        boolean isWholeAddress = colon < 0 || isIpv6(peer);
        return of(isWholeAddress ? peer : peer.substring(0, colon));
    }

    /** An IPv6 address from the JDK has 8 groups, so with a port it has 8 colons. */
    private static boolean isIpv6(String peer) {
        return peer.chars().filter(letter -> letter == ':').count() == 7;
    }
}
