// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.client;

import io.roster.server.text.Host;
import java.net.InetAddress;
import java.util.function.UnaryOperator;

/**
 * The IP addresses of a client. Neither identifies it by itself: clients behind a load balancer share the trusted one,
 * and containers on different hosts may report the same one.
 *
 * @param trusted the peer of the connection, or the client of a trusted proxy
 * @param reported what the client reports as its own; empty unless it differs from the trusted one
 */
public record ClientHosts(String trusted, String reported) {
    /** A client that reports no address. */
    public static ClientHosts of(String trusted) {
        return new ClientHosts(trusted, "");
    }

    /** Ignores a report that is no IP address, or that a client library sends when it has found none. */
    public static ClientHosts of(String trusted, String report) {
        InetAddress own = report.equals(trusted) || report.equals("127.0.0.1") ? null : Host.address(report);
        if (own == null
                || own.isAnyLocalAddress()
                || (own.isLoopbackAddress() && !(trusted.startsWith("127.") && report.startsWith("127.")))) {
            return of(trusted);
        }
        String host = own.getHostAddress();
        return new ClientHosts(trusted, Host.same(host, trusted) ? "" : host);
    }

    /** The client's own address: the reported one, else the trusted one. */
    public String own() {
        return reported.isEmpty() ? trusted : reported;
    }

    /** Whether an operator may mean this client by an IP address, in any spelling. */
    public boolean contains(String host) {
        return Host.same(host, trusted) || (!reported.isEmpty() && Host.same(host, reported));
    }

    /** Looks up the own address and, if the result is empty, the trusted one: a container is where its host is. */
    public String find(UnaryOperator<String> lookup) {
        String found = lookup.apply(own());
        return found.isEmpty() && !reported.isEmpty() ? lookup.apply(trusted) : found;
    }

    @Override
    public String toString() {
        return reported.isEmpty() ? trusted : reported + " via " + trusted;
    }
}
