// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.server.RosterProcess;
import io.roster.it.fixture.server.TestServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Host names that move, have underscores, or would be sent to a proxy. */
@Tag("routing")
class HostNamesIT {
    private static ExternalProgram program;

    @BeforeAll
    static void start(@TempDir Path folder) {
        program = ExternalProgram.onClassPath(
                List.of("-Djdk.net.hosts.file=" + folder.resolve("hosts"), "-Dsun.net.inetaddr.ttl=2"),
                System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                HostNamesProgram.class.getName());
    }

    @AfterAll
    static void stop() {
        program.close();
    }

    @Test
    void everyPolicyFollowsANameThatAppearsAndMoves() {
        passes("resolver");
    }

    @Test
    void clientsSpreadOverTheAddressesOfANameWithAnUnderscore() {
        passes("sdk");
    }

    @Test
    void tlsVerifiesTheGivenNameOrSaysWhyItCannot() {
        passes("tls");
    }

    @Test
    void theNamesOfMembersMayHaveUnderscores() {
        passes("members");
    }

    @Test
    void membersIgnoreTheHttpsProxy() {
        passes("proxy");
    }

    @Test
    void aCommandAcceptsAnUnderscoreExceptWithTls(@TempDir Path folder) throws Exception {
        var hosts = RosterProcess.withHosts(Files.writeString(folder.resolve("hosts"), "127.0.0.1 shop_roster\n"));
        try (TestServer server = RosterProcess.startOn(TestServer.freePorts(), hosts, "--bind=shop_roster");
                RosterProcess http = RosterProcess.run(hosts, "services", "--server=shop_roster:" + server.port());
                RosterProcess grpc = RosterProcess.run(hosts, "services", "--server=shop_roster:" + server.grpcPort());
                RosterProcess tls =
                        RosterProcess.run(hosts, "services", "--server=https://shop_roster:" + server.port())) {
            assertThat(http.exitCode()).as("%s", http.output()).isZero();
            assertThat(grpc.exitCode()).as("%s", grpc.output()).isZero();
            assertThat(tls.exitCode()).isNotZero();
            assertThat(tls.output()).anyMatch(line -> line.contains("host name with an underscore"));
        }
    }

    private static void passes(String scenario) {
        assertThat(program.ask(scenario, "result: ")).as("%s", program).endsWith("passed");
    }
}
