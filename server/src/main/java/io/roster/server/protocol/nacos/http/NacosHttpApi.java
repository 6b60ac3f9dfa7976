// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http;

import io.roster.server.protocol.nacos.http.call.NacosRoutes;
import io.roster.server.protocol.nacos.udp.UdpPush;
import io.roster.server.transport.http.Router;
import java.util.List;
import java.util.function.Supplier;

/** The HTTP APIs of Nacos. Thread: any. */
public final class NacosHttpApi implements AutoCloseable {

    private final String contextPath;
    private final NacosRoutes health;
    private final Supplier<List<NacosRoutes>> others;
    private final UdpPush udp;

    /**
     * @param contextPath where the Nacos APIs begin: empty, or {@code /} and a path
     * @param others created when the first request needs them, because their classes take a while to load
     */
    public NacosHttpApi(String contextPath, NacosRoutes health, Supplier<List<NacosRoutes>> others, UdpPush udp) {
        this.contextPath = contextPath;
        this.health = health;
        this.others = others;
        this.udp = udp;
    }

    /** Adds the routes that also answer while the server starts. */
    public void addHealthRoutes(Router router) {
        health.addTo(router, contextPath);
    }

    /** Adds all other routes. */
    public void addRoutes(Router router) {
        others.get().forEach(routes -> routes.addTo(router, contextPath));
        ClientRoutes.markIn(router, contextPath);
        // Nacos answers unknown paths of these two APIs in this way.
        for (String base : new String[] {"/v1/ns", "/v2/ns"}) {
            router.unknownBelow(
                    contextPath + base,
                    (exchange, allowed) ->
                            exchange.text(501, "no such api:" + exchange.method() + ':' + exchange.path()));
        }
        ConsoleAliases.addTo(router, contextPath);
    }

    /** Ends the UDP push. */
    @Override
    public void close() {
        udp.close();
    }
}
