// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.kubernetes;

import io.roster.it.fixture.server.ServerProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** A chart, and the server that its image has. */
enum ChartVersion {
    /** Its pods have a fixed member list, and do not set {@code runAsNonRoot}. */
    FIXED_MEMBERS("0.3.0", "released/0.3/chart"),
    /** It lacks the values for scheduling and for the pods' settings. */
    WITHOUT_POD_SETTINGS("0.4.0", "released/0.4/chart"),
    /** It ignores the name overrides, and has no startup probe. */
    WITHOUT_NAME_OVERRIDES("0.5.0", "released/0.5/chart"),
    RELEASED("1.0.0", "released/" + ServerProgram.PREVIOUS_RELEASE + "/chart"),
    CURRENT("2.0.0", "../server/release/chart");

    private final String version;
    private final String directory;

    ChartVersion(String version, String directory) {
        this.version = version;
        this.directory = directory;
    }

    String version() {
        return version;
    }

    /** The server's jar in an image such as {@code roster:1.0.0}. No test runs the pods of older charts. */
    static String jarOf(String image) {
        return image.endsWith(':' + RELEASED.version)
                ? Tool.built("released-servers/" + ServerProgram.PREVIOUS_RELEASE + ".jar")
                : ServerProgram.JAR.toString();
    }

    /** Copies the chart to a directory that has the name of this constant. */
    void copyTo(Path folder) throws IOException {
        Path sources = Path.of(directory);
        try (Stream<Path> files = Files.walk(sources)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Path copy = folder.resolve(name()).resolve(sources.relativize(file));
                Files.createDirectories(copy.getParent());
                Files.writeString(copy, Files.readString(file).replace("@version@", version));
            }
        }
    }
}
