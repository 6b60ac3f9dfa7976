// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.cli.command.ClientCommands;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Scripts get the exit codes and the JSON fields that they got from the commands of a release. */
@Tag("upgrade")
class ReleasedCommandsIT {

    @TempDir
    private Path folder;

    @Test
    void exitCodesAndFieldsStay() throws Exception {
        ReleasedState state = ReleasedState.newest();
        try (CommandSession session = new CommandSession(folder)) {
            session.start();
            state.check("commands.txt", line -> session.run(line).form());
        }
    }

    @Test
    void theReleasedCommandsWorkWithTodaysServer() throws Exception {
        ReleasedState state = ReleasedState.newest();
        try (CommandSession session = new CommandSession(folder)) {
            session.start();
            session.useCommandsOf(state.server());
            state.check("commands.txt", line -> session.run(line).form());
        }
    }

    @Test
    void theNextReleaseRecordsEachCommand() throws Exception {
        List<String> lines = ReleasedState.requests("commands.txt");
        try (CommandSession session = new CommandSession(folder)) {
            assertThat(session.run("__complete").output().lines())
                    .contains("backup", "drain")
                    .filteredOn(word -> lines.stream().noneMatch(line -> line.matches(word + "( .*)?")))
                    .as("commands that next/commands.txt lacks")
                    .isEmpty();
        }
        assertThat(ClientCommands.names())
                .filteredOn(name -> lines.stream().noneMatch(line -> line.matches(name + " .*--json.*")))
                .as("commands that next/commands.txt does not run with --json")
                .isEmpty();
    }
}
