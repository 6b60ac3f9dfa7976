// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.peer;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The program of another registry.
 *
 * @param file its name on the PATH
 * @param given the paths from the command line, by the names of the registries
 */
record PeerProgram(String registry, String file, Map<String, Path> given) {

    Path path() {
        return given.getOrDefault(registry, onPath()).toAbsolutePath();
    }

    private Path onPath() {
        return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
                .map(directory -> Path.of(directory, file))
                .filter(Files::isRegularFile)
                .findFirst()
                .orElse(Path.of(file));
    }

    /** How to get the program if it is missing, or an empty text. */
    String missing() {
        return Files.isRegularFile(path())
                ? ""
                : file + " was not found (expected: on the PATH, or --program " + registry + "=FILE)";
    }
}
