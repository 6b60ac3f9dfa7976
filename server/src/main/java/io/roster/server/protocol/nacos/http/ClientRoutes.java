// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http;

import io.roster.server.transport.http.Router;
import java.util.Collections;
import java.util.List;
import java.util.Set;

/** The routes that applications call. Only these accept the anonymous grants. */
final class ClientRoutes {

    /** In version 1, these parameters turn a request for one configuration into a call of Nacos's console. */
    private static final Set<String> OF_CONSOLES =
            Set.of("show", "beta", "export", "exportV2", "search", "import", "clone", "delType");

    private ClientRoutes() {}

    static void markIn(Router router, String contextPath) {
        for (String naming : List.of(contextPath + "/v1/ns", contextPath + "/v2/ns")) {
            // With PUT or PATCH, a preStop hook takes its instance out of traffic.
            mark(router, naming + "/instance", "GET", "POST", "DELETE", "PUT", "PATCH");
            mark(router, naming + "/instance/beat", "PUT");
            mark(router, naming + "/instance/list", "GET");
            mark(router, naming + "/service/list", "GET");
        }
        mark(router, contextPath + "/v3/client/ns/instance", "POST", "DELETE");
        mark(router, contextPath + "/v3/client/ns/instance/list", "GET");

        for (String method : List.of("GET", "POST", "DELETE")) {
            router.acceptAnonymous(
                    method,
                    contextPath + "/v1/cs/configs",
                    exchange -> Collections.disjoint(
                            OF_CONSOLES, exchange.parameters().values().keySet()));
        }
        mark(router, contextPath + "/v1/cs/configs/listener", "POST");
        mark(router, contextPath + "/v2/cs/config", "GET", "POST", "DELETE");
        mark(router, contextPath + "/v3/client/cs/config", "GET");
    }

    private static void mark(Router router, String path, String... methods) {
        for (String method : methods) {
            router.acceptAnonymous(method, path);
        }
    }
}
