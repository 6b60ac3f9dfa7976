// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.routing;

import io.roster.it.fixture.server.TestServer;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Envoy finds instances through xDS. Its makers publish it in no package registry, so it is given by its path. */
@Tag("routing")
@EnabledIfSystemProperty(
        named = "roster.envoy",
        matches = ".+",
        disabledReason = "no Envoy is given (expected: -Droster.envoy=FILE)")
class EnvoyIT extends HttpBalancerContract {

    @Override
    Balancer startBalancer(TestServer server) throws IOException {
        int port = TestServer.freePorts();
        String configuration = example("yaml")
                .replaceAll("10\\.0\\.0\\.\\d, port_value: 9848", "127.0.0.1, port_value: " + server.grpcPort())
                .replace("0.0.0.0, port_value: 8080", "127.0.0.1, port_value: " + port);
        // Hot restart would open a socket and shared memory that all Envoys of the machine use.
        return startProxy(
                port,
                "envoy.yaml",
                configuration,
                System.getProperty("roster.envoy"),
                "--disable-hot-restart",
                "--concurrency",
                "1",
                "--config-path");
    }
}
