// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.released;

import io.roster.client.Config;
import io.roster.client.RosterClient;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** An application for any SDK with configurations. It logs in, registers an instance and listens. */
public final class LoggedInProgram {

    private LoggedInProgram() {}

    /** Starts it. The map gets the content of each configuration by its name. */
    public static AutoCloseable start(String server, String password, int port, Map<String, String> seen) {
        RosterClient client = RosterClient.builder()
                .servers(server)
                .credentials("orders", password)
                .timeout(Duration.ofMinutes(1))
                .build();
        client.registerInstance("orders", "127.0.0.1", port);
        for (String name : List.of("plain", "secret")) {
            client.configs()
                    .subscribe(
                            name,
                            config -> seen.put(name, config.map(Config::content).orElse("none")));
        }
        return client;
    }
}
