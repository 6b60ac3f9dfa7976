// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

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

    /** Startup grace of the second server: on a busy machine clients need more than the default 10 s to return. */
    private static final String RESTART_GRACE = "--startup-grace=30000";

    @Tag("gate")
    @Execution(ExecutionMode.CONCURRENT)
    @Test
    void theNewestClientFindsInstancesAndConfigurations() throws Exception {
        try (RosterProcess server =
                        RosterProcess.start("--startup-grace", "600000").openLog();
                NacosProgram program =
                        NacosProgram.start(NacosVersion.V3_2_1, server.port(), "subscribing", "configs")) {
            assertThat(program.passes()).as("%s", program.output()).isTrue();
        }
    }

    @Execution(ExecutionMode.CONCURRENT)
    @ParameterizedTest
    @EnumSource
    void anUnmodifiedClientPassesAllItsScenarios(NacosVersion version) throws Exception {
        // At its first start the server withholds nothing, however long startup grace lasts.
        try (RosterProcess server =
                        RosterProcess.start("--startup-grace", "600000").openLog();
                NacosProgram program = NacosProgram.start(version, server.port(), version.scenarios())) {
            assertThat(program.passes()).as("%s", program.output()).isTrue();
        }
    }

    @Execution(ExecutionMode.CONCURRENT)
    @ParameterizedTest
    @MethodSource("io.roster.it.NacosVersion#overGrpc")
    void registrationsReturnToARestartedServerAfterAKill(NacosVersion version) throws Exception {
        returns(version, RosterProcess::kill);
    }

    @Execution(ExecutionMode.CONCURRENT)
    @ParameterizedTest
    @EnumSource(names = {"V2_5_1", "V3_2_1"})
    void registrationsReturnToARestartedServerAfterAStop(NacosVersion version) throws Exception {
        returns(version, RosterProcess::stop);
    }

    @Execution(ExecutionMode.CONCURRENT)
    @ParameterizedTest
    @MethodSource("io.roster.it.NacosVersion#representatives")
    void persistentInstancesSurviveAKillOfTheServer(NacosVersion version) throws Exception {
        returns(version, "persistent-restart", RosterProcess::kill);
    }

    @Execution(ExecutionMode.CONCURRENT)
    @ParameterizedTest
    @MethodSource("io.roster.it.NacosVersion#representatives")
    void listenersOfConfigurationsSurviveAKillOfTheServer(NacosVersion version) throws Exception {
        returns(version, "configs-restart", RosterProcess::kill);
    }

    private static void returns(NacosVersion version, End end) throws Exception {
        returns(version, "restart", end);
    }

    private static void returns(NacosVersion version, String scenario, End end) throws Exception {
        RosterProcess first = RosterProcess.start().openLog();
        try (first;
                NacosProgram program = NacosProgram.start(version, first.port(), scenario)) {
            await().atMost(Timeouts.PROCESS).until(() -> program.output().contains("RESTART"));
            RosterProcess.awaitSavedState(first.directory().resolve("roster-data"));
            end.of(first);
            try (RosterProcess second = RosterProcess.startOn(first.port(), RESTART_GRACE)) {
                program.resume();
                assertThat(program.passes())
                        .as("%s %s", second.output(), program.output())
                        .isTrue();
            }
        }
    }

    /** How the test ends the first server. */
    @FunctionalInterface
    private interface End {
        void of(RosterProcess server) throws Exception;
    }
}
