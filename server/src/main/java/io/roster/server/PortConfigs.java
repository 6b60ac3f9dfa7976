// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server;

import io.roster.server.core.model.Budget;
import io.roster.server.settings.ResourceLimits;
import io.roster.server.settings.ServerConfig;
import io.roster.server.settings.Setting;
import io.roster.server.transport.ConnectionMemory;
import io.roster.server.transport.PartialMessageBudget;
import io.roster.server.transport.PlainTextClients;
import io.roster.server.transport.PortConfig;
import io.roster.server.transport.UnreadResponses;
import java.net.InetSocketAddress;
import java.util.List;

/** The addresses and limits of the ports. They exist before the features, which report on them. */
record PortConfigs(PortConfig main, PortConfig grpc, ResourceLimits resources, ClientLimits clients) {

    static PortConfigs of(ServerBase base) {
        ServerConfig config = base.config();
        ResourceLimits limits = config.resourceLimits();
        UnreadResponses unread = limits.unreadResponses(config.limits().memory().share());
        PartialMessageBudget requests = config.partialMessages(unread);
        Budget heap = base.node().registry().budgets().heap();
        ConnectionMemory memory = new ConnectionMemory(heap, System::nanoTime);
        PlainTextClients plainText = new PlainTextClients();
        PlainTextClients allowed = config.isOn(Setting.ALLOW_PLAIN_TEXT) ? plainText : null;
        PortConfig main = new PortConfig(
                new InetSocketAddress(config.bind(), config.port()),
                base.tls(),
                allowed,
                limits.mainPort(requests, unread, memory),
                config.trustedProxies());
        PortConfig grpc = new PortConfig(
                new InetSocketAddress(config.bind(), config.grpcPort()),
                base.tls(),
                allowed,
                limits.grpcPort(requests, unread, memory),
                config.trustedProxies());
        ClientLimits clients = new ClientLimits(
                List.of(grpc.limits(), main.limits()),
                unread,
                config.listeningMemory(heap),
                base.streams(),
                plainText::hosts);
        return new PortConfigs(main, grpc, limits, clients);
    }
}
