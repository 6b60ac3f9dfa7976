// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http;

import io.roster.server.protocol.ProtocolContext;
import io.roster.server.protocol.nacos.http.call.FormReader;
import io.roster.server.protocol.nacos.http.call.HttpContext;
import io.roster.server.protocol.nacos.http.config.ConfigRoutes;
import io.roster.server.protocol.nacos.http.naming.NamingRoutes;
import io.roster.server.protocol.nacos.http.server.ServerRoutes;
import io.roster.server.protocol.nacos.model.ClientMover;
import io.roster.server.protocol.nacos.model.InstanceKinds;
import io.roster.server.protocol.nacos.model.NacosDecoder;
import io.roster.server.protocol.nacos.model.Switches;
import io.roster.server.protocol.nacos.udp.UdpPush;
import io.roster.server.transport.http.Router;
import java.net.InetSocketAddress;

/** The HTTP APIs of Nacos. Thread: any. */
public final class NacosHttpApi implements AutoCloseable {

    private final HttpContext context;
    private final String contextPath;

    /**
     * @param kinds which kinds of instances a service may have
     * @param contextPath where the Nacos APIs begin: empty, or {@code /} and a path
     * @param udpSource the address from which lists are pushed by UDP
     * @param maxUdpSubscribers how many lists are pushed by UDP; further clients poll
     */
    public NacosHttpApi(
            ProtocolContext shared,
            InstanceKinds kinds,
            Switches switches,
            ClientMover mover,
            String contextPath,
            InetSocketAddress udpSource,
            int maxUdpSubscribers) {
        this.contextPath = contextPath;
        UdpPush udp = new UdpPush(
                shared.fanouts().all().get(0),
                shared.registry().limits(),
                switches,
                udpSource,
                maxUdpSubscribers,
                shared.operator().server().listening());
        shared.access().onChange(udp::endAll);
        this.context = new HttpContext(
                shared, new FormReader(new NacosDecoder(shared.registry().limits())), kinds, switches, udp, mover);
    }

    /** Adds the routes that also answer while the server starts. */
    public void addHealthRoutes(Router router) {
        new ServerRoutes(context).addHealthTo(router, contextPath);
    }

    /** Adds all other routes. */
    public void addRoutes(Router router) {
        new ServerRoutes(context).addTo(router, contextPath);
        ConfigRoutes.addTo(router, contextPath, context);
        new NamingRoutes(context).addTo(router, contextPath);
        // Nacos answers unknown paths of these two APIs in this way.
        for (String base : new String[] {"/v1/ns", "/v2/ns"}) {
            router.unknownBelow(
                    contextPath + base,
                    (exchange, allowed) ->
                            exchange.text(501, "no such api:" + exchange.method() + ':' + exchange.path()));
        }
    }

    /** Ends the UDP push. */
    @Override
    public void close() {
        context.udp().close();
    }
}
