// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.clients;

import java.util.List;

/**
 * A client that finds services with xDS, as operators see it.
 *
 * @param address {@code ip:port}
 * @param node the id that the client has in its own configuration
 */
public record DiscoveryClientView(String clientId, String address, String node, List<Subscription> subscriptions) {

    /**
     * The resources of one type that a client uses.
     *
     * @param count how many resources it uses
     * @param names the first names
     * @param sentNonce the number of the last response; 0 if there was none
     * @param acceptedNonce the number of the last response that the client has accepted; 0 if there was none
     * @param error why the client has rejected the last response that it has answered; empty if it has accepted it
     */
    public record Subscription(
            String typeUrl, int count, List<String> names, long sentNonce, long acceptedNonce, String error) {}
}
