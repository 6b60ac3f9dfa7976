// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.dns;

import io.roster.server.core.model.IpNetwork;
import java.util.List;
import java.util.function.Predicate;

/**
 * How the server answers DNS queries. Immutable.
 *
 * @param zone the domain of all services, without a dot at its end
 * @param ttlSeconds how long resolvers may use an answer
 * @param clients the networks whose queries are answered
 * @param shownNamespaces whether DNS shows the services of a namespace
 * @param hasMetadata whether TXT records show the metadata of instances
 * @param answersPerSecond how many datagrams one network gets; 0: any number
 * @param maxUdpBytes the longest answer in a datagram, even if the client accepts more
 */
public record DnsSettings(
        String zone,
        int ttlSeconds,
        List<IpNetwork> clients,
        Predicate<String> shownNamespaces,
        boolean hasMetadata,
        int answersPerSecond,
        int maxUdpBytes) {}
