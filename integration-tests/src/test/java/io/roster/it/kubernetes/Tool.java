// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.roster.it.fixture.ProgramHome;
import io.roster.it.fixture.Timeouts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs other projects' programs in a folder that is also their home, so that they see no cluster of the user. */
record Tool(Path folder) {

    /** How a program has ended. */
    record Result(int exitCode, String output) {

        String succeeded() {
            assertThat(exitCode).as(output).isZero();
            return output;
        }

        String failed() {
            assertThat(exitCode).as(output).isNotZero();
            return output;
        }
    }

    /** A file that the build has made. Without it the test is skipped; in CI the build has failed by then. */
    static String built(String path) {
        Path file = ProgramHome.PROGRAMS.resolve(path).toAbsolutePath();
        assumeTrue(Files.exists(file), path + " was not built (expected: .ci/run, Go and micromamba)");
        return file.toString();
    }

    /** Starts a program whose output goes to {@link #log}. White space separates the arguments. */
    Process start(String program, String arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(program));
        command.addAll(List.of(arguments.strip().split("\\s+")));
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log(program).toFile());
        builder.environment().clear();
        builder.environment().put("HOME", folder.toString());
        return builder.start();
    }

    Result run(String program, String arguments) throws IOException, InterruptedException {
        Process process = start(program, arguments);
        try {
            assertThat(process.waitFor(Timeouts.PROCESS.toSeconds(), TimeUnit.SECONDS))
                    .as("%s %s has ended", program, arguments)
                    .isTrue();
            return new Result(process.exitValue(), Files.readString(log(program)));
        } finally {
            process.destroyForcibly();
        }
    }

    Path log(String program) {
        return folder.resolve(Path.of(program).getFileName() + ".log");
    }
}
