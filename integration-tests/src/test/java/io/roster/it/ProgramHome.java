// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Home directories of started programs. Nacos clients and Dubbo keep caches, locks and logs in the home directory; two
 * programs that share one disturb each other.
 */
public final class ProgramHome {

    /** What the build has made for the started programs, each in a directory of its own. */
    public static final Path PROGRAMS = Path.of(System.getProperty("roster.programs", "target"));

    private ProgramHome() {}

    /** Creates an empty home directory for one program. It stays until the next clean build, for the logs in it. */
    public static Path create() {
        try {
            Path homes = Files.createDirectories(PROGRAMS.resolve("program-homes"));
            return Files.createTempDirectory(homes.toAbsolutePath(), "home-");
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
