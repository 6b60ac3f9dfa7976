// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import io.roster.server.RosterServer;
import io.roster.server.cli.ProgramOptions;
import io.roster.server.settings.ServerConfig;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The form of {@link TestServer} that runs in the test's JVM and shares its heap and its log. It cannot be killed. To end quickly,
 * it has no shutdown grace and no leave grace, unless the options set them.
 */
final class InJvmServer extends TestServer {

    /** As environment variables, so that options override them. */
    private static final Map<String, String> DEFAULTS = Map.of(
            Setting.CHECKED_NETWORKS.variable(), "127.0.0.0/8",
            Setting.SHUTDOWN_GRACE.variable(), "0",
            Setting.LEAVE_GRACE.variable(), "0");

    private final ServerConfig config;
    private final RosterServer server;

    InJvmServer(int port, String... options) {
        super(port);
        List<String> arguments = new ArrayList<>(List.of("--port=" + port));
        arguments.addAll(List.of(options));
        ServerConfig given = ProgramOptions.parse(arguments, DEFAULTS);
        // A process has this directory as its working directory.
        config = given.with(Setting.DATA_DIR, directory().resolve(given.dataDirectory()));
        try {
            server = RosterServer.builder().config(config).start();
        } catch (IOException failure) {
            throw new IllegalStateException("the server did not start: " + failure.getMessage(), failure);
        }
    }

    @Override
    ServerConfig config() {
        return config;
    }

    @Override
    public int stop() {
        close();
        return 0;
    }

    @Override
    public void close() {
        server.close();
    }
}
