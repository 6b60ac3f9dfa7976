// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.it.fixture.server.RosterProcess;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A program with a released SDK, which it was compiled with, uses today's server. */
@Tag("upgrade")
class ReleasedClientIT {

    @Test
    void allCallsWorkAndLongListsAreWhole() throws Exception {
        ReleasedState state = ReleasedState.newest();
        int port = RosterProcess.freePorts();
        try (RosterProcess server = RosterProcess.startOn(port)) {
            Process program = new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-Xmx256m",
                            "-cp",
                            state.classPath(),
                            state.program().toString(),
                            "127.0.0.1:" + (port + 1_000))
                    .redirectErrorStream(true)
                    .start();
            String output = new String(program.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(program.waitFor()).as(output + server.output()).isZero();
        }
    }
}
