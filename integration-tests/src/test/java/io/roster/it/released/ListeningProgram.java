// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.released;

import io.roster.client.Config;
import io.roster.client.RosterClient;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** An application for any SDK with configurations. It writes what its listeners get into a map. */
public final class ListeningProgram {

    private ListeningProgram() {}

    public static AutoCloseable start(String server, Map<String, String> seen) {
        return listen(
                RosterClient.builder()
                        .servers(server)
                        .timeout(Duration.ofMinutes(1))
                        .build(),
                seen);
    }

    public static AutoCloseable startAs(String application, String server, Map<String, String> seen) {
        return listen(
                RosterClient.builder()
                        .app(application)
                        .servers(server)
                        .timeout(Duration.ofMinutes(1))
                        .build(),
                seen);
    }

    static RosterClient listen(RosterClient client, Map<String, String> seen) {
        for (String name : List.of("app", "later")) {
            client.configs()
                    .subscribe(
                            name,
                            config -> seen.put(
                                    name,
                                    config.map(Config::content).orElse("none").strip()));
        }
        client.subscribe(
                "db",
                event -> seen.put(
                        "db",
                        event.instances().stream()
                                .map(each -> each.port() + "*" + each.weight())
                                .toList()
                                .toString()));
        return client;
    }
}
