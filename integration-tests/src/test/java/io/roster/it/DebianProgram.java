// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Programs of Debian's packages. The build server installs them; elsewhere the test may be skipped. */
public final class DebianProgram {

    private DebianProgram() {}

    /** The path of a program. The test is skipped if it is not installed. */
    public static String find(String name) {
        String found = path(name);
        assumeTrue(!found.isEmpty(), () -> name + " is not installed");
        return found;
    }

    static boolean isInstalled(String name) {
        return !path(name).isEmpty();
    }

    /** The path of a program; empty if it is not installed. */
    private static String path(String name) {
        return Stream.of("/usr/sbin", "/usr/bin", "/usr/local/sbin", "/usr/local/bin")
                .map(directory -> Path.of(directory, name))
                .filter(Files::isExecutable)
                .map(Path::toString)
                .findFirst()
                .orElse("");
    }

    /** Starts a program. Its output goes to that of the test. */
    static Process start(String... command) throws IOException {
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.INHERIT)
                .start();
    }
}
