// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.released;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.roster.it.fixture.Packages;
import io.roster.it.fixture.server.ServerProgram;
import java.nio.file.Files;
import java.nio.file.Path;

/** The files of the build that has made the server's jar. */
final class Build {

    private static final Path ROOT = ServerProgram.JAR.resolve("../../..").normalize();

    private Build() {}

    static Path file(String path) {
        assumeTrue(Files.exists(ROOT.resolve(path)), path + " was not built (expected: -Pstarter)");
        return ROOT.resolve(path);
    }

    static Path jar(String module, String artifact) {
        return file(module + "/target/" + artifact + '-' + Packages.VERSION + ".jar");
    }

    static Path starter() {
        return jar("client-sdk/spring-boot-starter", "roster-spring-boot-starter");
    }

    static Path junitExtension() {
        return jar("client-sdk/junit", "roster-junit");
    }
}
