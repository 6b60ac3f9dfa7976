// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.nacos;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.nacos.NacosTrafficProgram;
import io.roster.it.fixture.nacos.NacosVersion;
import io.roster.it.fixture.server.ServerProgram;
import io.roster.it.fixture.server.TestServer;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Slow starts, zones, inheriting namespaces and waiting deregistrations with unmodified Nacos clients. */
@Tag("clients")
class NacosTrafficIT {

    @ParameterizedTest
    @MethodSource("io.roster.it.fixture.nacos.NacosVersion#representatives")
    void clientsGetWhatTheRulesSay(NacosVersion version) throws Exception {
        try (TestServer server = TestServer.start("--startup-grace", "0").openLog()) {
            String address = "127.0.0.1:" + server.port();
            roster(address, "namespace create test");
            roster(address, "namespace create pr --parent test");
            roster(address, "service set orders -n test --slow-start 1h --same-zone 1");

            try (ExternalProgram program = ExternalProgram.java(
                    "test-classes", version.jars(), NacosTrafficProgram.class.getName(), address)) {
                program.awaitEnd(Timeouts.PROCESS);
                assertThat(program.output()).as("%s", program).contains("PASSED");
            }
        }
    }

    private static void roster(String address, String command) throws Exception {
        Process process = ServerProgram.with((command + " --server " + address).split(" ", -1))
                .start();
        String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as("%s: %s", command, printed).isZero();
    }
}
