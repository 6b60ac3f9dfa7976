// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.nacos;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.it.fixture.nacos.NacosProgram;
import io.roster.it.fixture.nacos.NacosVersion;
import io.roster.it.fixture.security.Secured;
import io.roster.it.fixture.server.TestServer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Unmodified Nacos clients with authentication and TLS: all scenarios of {@link NacosClientIT}, and what a user may
 * not do. Clients without TLS support (see {@link NacosVersion}) log in over plain text.
 */
@Tag("clients")
class SecuredNacosIT {

    @TempDir
    static Path folder;

    private static Secured secured;

    @BeforeAll
    static void makeCertificatesAndUsers() throws Exception {
        secured = new Secured(folder);
    }

    @Execution(ExecutionMode.CONCURRENT)
    @ParameterizedTest
    @MethodSource("io.roster.it.fixture.nacos.NacosVersion#representatives")
    void anUnmodifiedClientPassesAllItsScenarios(NacosVersion version, @TempDir Path data) throws Exception {
        try (TestServer server = TestServer.start(options(version, data, "--startup-grace", "0"))) {
            secured.openLog(server, version.speaksTls());
            passes(version, server, "deployer", Secured.PASSWORD, version.scenarios());
        }
    }

    @Execution(ExecutionMode.CONCURRENT)
    @ParameterizedTest
    @MethodSource("io.roster.it.fixture.nacos.NacosVersion#representatives")
    void aClientHasThePermissionsOfItsUserOnly(NacosVersion version, @TempDir Path data) throws Exception {
        try (TestServer server = TestServer.start(options(version, data))) {
            passes(version, server, "developer", Secured.PASSWORD, "granted");
            passes(version, server, "developer", "wrong", "wrong-password");
        }
    }

    /** The only test that waits for the heartbeats of the Java client. They must pass TLS and authentication too. */
    @Execution(ExecutionMode.CONCURRENT)
    @Test
    void heartbeatsKeepAnInstanceHealthyBeyondTheTimeout(@TempDir Path data) throws Exception {
        try (TestServer server = TestServer.start(secured.options(data))) {
            passes(NacosVersion.V1_4_8, server, "deployer", Secured.PASSWORD, "heartbeats");
        }
    }

    private static void passes(
            NacosVersion version, TestServer server, String user, String password, String... scenarios)
            throws Exception {
        try (NacosProgram program = NacosProgram.start(version, server.port(), secured, user, password, scenarios)) {
            assertThat(program.passes()).as("%s", program.output()).isTrue();
        }
    }

    private static String[] options(NacosVersion version, Path data, String... more) {
        List<String> options = new ArrayList<>(List.of(more));
        options.addAll(List.of(version.speaksTls() ? secured.options(data) : secured.optionsInTheClear(data)));
        return options.toArray(new String[0]);
    }
}
