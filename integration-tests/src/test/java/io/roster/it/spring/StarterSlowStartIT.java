// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.client.RosterClient;
import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.Packages;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.server.TestServer;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** An application with a quarter of a core and the default timeout gets its imports. */
@Tag("spring")
@EnabledOnOs(OS.LINUX)
@EnabledIfSystemProperty(named = Packages.BUILT, matches = "true")
class StarterSlowStartIT {

    /** A start takes eight times as long. */
    private static final Duration SLOW_START = Timeouts.PROCESS.multipliedBy(4);

    @Test
    @SuppressWarnings("try") // The throttles only run.
    void requiredAndOptionalImportsArriveBeforeTheBeansExist() throws Exception {
        int first = TestServer.freePorts();
        int second = TestServer.freePorts();
        try (TestServer server = TestServer.start("--startup-grace=0");
                RosterClient operator = server.client().build()) {
            operator.configs().publish("app.yaml", "greeting: hello");
            try (ExternalProgram required = StarterIT.application(
                            3, server.port(), "orders", first, "--spring.config.import=roster:app.yaml");
                    ExternalProgram slowsRequired = required.throttle();
                    ExternalProgram optional = StarterIT.application(
                            4, server.port(), "orders", second, "--spring.config.import=optional:roster:app.yaml");
                    ExternalProgram slowsOptional = optional.throttle()) {

                for (ExternalProgram application : List.of(required, optional)) {
                    await().atMost(SLOW_START)
                            .until(() -> application.hasPrinted("STARTED") || application.awaitEnd(Duration.ZERO));
                    assertThat(application.output())
                            .contains("STARTED")
                            .anyMatch(line -> line.contains("imported revision"))
                            .noneMatch(line -> line.contains("continuing without"));
                }
                await().atMost(Timeouts.PROCESS)
                        .until(() -> operator.getAllInstances("orders").size() == 2);
            }
        }
    }
}
