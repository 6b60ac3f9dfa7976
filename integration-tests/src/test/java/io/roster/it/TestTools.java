// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;

/** Programs that a plain build does not provide. A test that needs a missing one is skipped. */
final class TestTools {
    private static final String ADVICE = " is missing. Run the test with .ci/run, which provides it.";

    private TestTools() {}

    static void assumeFile(Path file) {
        assumeTrue(Files.exists(file), () -> file + ADVICE);
    }

    static void assumeNodePackage(String name) {
        assumeFile(Path.of("node_modules", name));
    }

    /** Takes the names of directories in {@link ProgramHome#PROGRAMS}. */
    static void assumeJavaPrograms(String... names) {
        for (String name : names) {
            assumeFile(ProgramHome.PROGRAMS.resolve(name).resolve("classes"));
        }
    }
}
