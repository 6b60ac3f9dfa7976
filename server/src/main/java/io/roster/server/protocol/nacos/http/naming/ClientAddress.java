// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http.naming;

import io.roster.server.client.Client;
import io.roster.server.client.IpPortBasedClient;
import io.roster.server.text.Text;

/**
 * The address of a client, for display.
 *
 * @param ip empty if it has none
 * @param port 0 if it has none
 */
public record ClientAddress(String ip, int port) {

    /**
     * The address of a subscriber as Nacos shows it: without a port if the subscriber has a gRPC connection. Several
     * connections of one program then look the same.
     */
    public static ClientAddress ofSubscriber(Client client) {
        ClientAddress address = of(client);
        return client.info().protocol().equals("http") ? address : new ClientAddress(address.ip, 0);
    }

    /** The address as text: {@code ip:port}, or only the ip if there is no port. */
    String text() {
        return port == 0 ? ip : Text.address(ip, port);
    }

    static ClientAddress of(Client client) {
        boolean isPersistent = client instanceof IpPortBasedClient owner && !owner.isEphemeral();
        // The id of such a client is its address and "#false".
        String address = isPersistent
                ? client.id().substring(0, client.id().indexOf('#'))
                : client.info().ownAddress();
        int split = address.lastIndexOf(':');
        String digits = address.substring(split + 1);
        boolean hasPort = split >= 0
                && !digits.isEmpty()
                && digits.length() <= 5
                && digits.chars().allMatch(c -> c >= '0' && c <= '9');
        return hasPort
                ? new ClientAddress(address.substring(0, split), Integer.parseInt(digits))
                : new ClientAddress(address, 0);
    }
}
