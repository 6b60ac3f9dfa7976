// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.grpc;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.roster.server.client.ClientNetwork;
import java.net.InetSocketAddress;
import java.net.SocketAddress;

/**
 * The address of a client.
 *
 * @param host the IP address without the port
 * @param address the IP address with the port, {@code ip:port}
 */
public record PeerAddress(String host, String address) {

    /** 0 if there is none. */
    public int port() {
        return address.equals(host) ? 0 : Integer.parseInt(address.substring(host.length() + 1));
    }

    /** The address by which clients are counted; see {@link ClientNetwork}. */
    String network() {
        return ClientNetwork.of(host);
    }

    /** Reads the address from the attributes of a connection. */
    public static PeerAddress of(Attributes attributes) {
        SocketAddress remote = attributes.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
        if (remote instanceof InetSocketAddress inet && inet.getAddress() != null) {
            String host = inet.getAddress().getHostAddress();
            return new PeerAddress(host, host + ':' + inet.getPort());
        }
        return new PeerAddress("local", "local");
    }
}
