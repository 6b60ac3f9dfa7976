// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http;

import io.roster.server.transport.http.Router;
import java.util.List;
import java.util.Map;

/**
 * The part of Nacos 3's console API that is its admin API under other paths. The few reads whose responses differ have
 * routes of their own. The paths are those of {@code console/controller/v3} in Nacos 3.0.3.
 */
final class ConsoleAliases {

    private static final String CONSOLE = "/v3/console/";
    private static final String ADMIN = "/v3/admin/";

    private static final List<String> SAME = List.of(
            "cs/config",
            "cs/config/list",
            "cs/config/listener",
            "cs/config/import",
            "cs/config/clone",
            "cs/config/beta",
            "cs/history",
            "cs/history/list",
            "cs/history/previous",
            "cs/history/configs",
            "core/namespace",
            "core/namespace/list",
            "ns/instance",
            "ns/service",
            "ns/service/list",
            "ns/service/subscribers",
            "ns/service/selector/types");

    /** The path in the admin API, by the path in the console API. */
    private static final Map<String, String> RENAMED = Map.of(
            "cs/config/batchDelete", "cs/config/batch",
            "cs/config/export2", "cs/config/export",
            "cs/config/searchDetail", "cs/config/list",
            "cs/config/listener/ip", "cs/listener",
            "ns/service/cluster", "ns/cluster");

    private ConsoleAliases() {}

    /** Adds the aliases to a router that has all other routes of Nacos. */
    static void addTo(Router router, String contextPath) {
        SAME.forEach(path -> router.alias(contextPath + CONSOLE + path, contextPath + ADMIN + path));
        RENAMED.forEach((path, original) -> router.alias(contextPath + CONSOLE + path, contextPath + ADMIN + original));
        // The console of Nacos 3 has a port of its own, without the context path.
        router.repeatWithout(contextPath, List.of(CONSOLE, "/v3/auth/"));
    }
}
