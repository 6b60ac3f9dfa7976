// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server;

import io.roster.server.admin.metrics.QueryCounts;
import io.roster.server.node.RegistryNode;
import io.roster.server.protocol.dns.DnsServer;
import io.roster.server.protocol.dns.DnsSettings;
import io.roster.server.security.AccessControl;
import io.roster.server.settings.BindFailedException;
import io.roster.server.settings.ServerConfig;
import io.roster.server.settings.Setting;
import io.roster.server.transport.dns.DnsEndpoint;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/** The address of the DNS port, and the server behind it. Thread: any. */
record DnsPort(InetSocketAddress address, DnsServer server) {

    /** Null if DNS is off. */
    static @Nullable DnsPort of(ServerConfig config, RegistryNode node, QueryCounts queries, AccessControl access)
            throws IOException {
        DnsSettings settings = config.dns().answers();
        if (settings == null) {
            return null;
        }
        InetSocketAddress address =
                new InetSocketAddress(config.bind(), config.dns().port());
        DnsServer server = new DnsServer(
                node.registry(),
                node.propagation(),
                access,
                settings,
                reachable(address.getAddress()),
                queries.overDns());
        return new DnsPort(address, server);
    }

    /**
     * Opens the port. Queries wait until {@link DnsEndpoint#accept} is called.
     *
     * @throws BindFailedException if the address cannot be bound
     */
    DnsEndpoint open(int eventLoops) throws IOException {
        try {
            return DnsEndpoint.open(address, eventLoops, server);
        } catch (IOException failure) {
            throw new BindFailedException(address, Setting.DNS_PORT, failure);
        }
    }

    /** The address at which other machines reach this one, if the server listens on all its addresses. */
    private static InetAddress reachable(InetAddress bound) throws IOException {
        return !bound.isAnyLocalAddress()
                ? bound
                : NetworkInterface.networkInterfaces()
                        .flatMap(NetworkInterface::inetAddresses)
                        .filter(each -> !each.isLoopbackAddress() && !each.isLinkLocalAddress())
                        .min(Comparator.comparing(each -> each instanceof Inet6Address))
                        .orElse(InetAddress.getLoopbackAddress());
    }
}
