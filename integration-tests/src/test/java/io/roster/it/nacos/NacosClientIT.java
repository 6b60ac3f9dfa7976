// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.nacos;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.it.fixture.Seed;
import io.roster.it.fixture.nacos.NacosProgram;
import io.roster.it.fixture.nacos.NacosVersion;
import io.roster.it.fixture.server.TestServer;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Unmodified Nacos clients, each version with its own jars, against the real server. */
@Tag("clients")
class NacosClientIT {

    @Tag("gate")
    @Execution(ExecutionMode.CONCURRENT)
    @Test
    void theNewestClientFindsInstancesAndConfigurations() throws Exception {
        try (TestServer server = TestServer.start("--startup-grace", "600000").openLog();
                NacosProgram program =
                        NacosProgram.start(NacosVersion.V3_2_1, server.port(), "subscribing", "configs")) {
            assertThat(program.passes()).as("%s", program.output()).isTrue();
        }
    }

    @Execution(ExecutionMode.CONCURRENT)
    @ParameterizedTest
    @MethodSource("io.roster.it.fixture.nacos.NacosVersion#overGrpc")
    void aClientEndsWithTheLastChangeEvenIfItSubscribesDuringIt(NacosVersion version) throws Exception {
        String seed = "-Droster.seed=" + Seed.VALUE;
        try (TestServer server = TestServer.start().openLog();
                NacosProgram program = NacosProgram.start(
                        version,
                        List.of(seed),
                        "127.0.0.1:" + server.port(),
                        "race-reconnecting",
                        "race-subscribing",
                        "race-listening")) {
            assertThat(program.passes()).as("%s: %s", seed, program.output()).isTrue();
        }
    }

    @Execution(ExecutionMode.CONCURRENT)
    @ParameterizedTest
    @EnumSource
    void anUnmodifiedClientPassesAllItsScenarios(NacosVersion version) throws Exception {
        // At its first start the server withholds nothing, however long startup grace lasts.
        try (TestServer server = TestServer.start("--startup-grace", "600000").openLog();
                NacosProgram program = NacosProgram.start(version, server.port(), version.scenarios())) {
            assertThat(program.passes()).as("%s", program.output()).isTrue();
        }
    }
}
