// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.kubernetes;

import io.roster.it.ServerProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** A chart, and the server that its image has. */
enum ChartVersion {
    RELEASED("1.0.0"),
    CURRENT("2.0.0");

    private static final String COMMIT = "37589e40";

    private final String version;

    ChartVersion(String version) {
        this.version = version;
    }

    /** The server's jar in an image such as {@code roster:1.0.0}. */
    static String jarOf(String image) {
        return image.endsWith(':' + RELEASED.version)
                ? Tool.built("released-servers/" + COMMIT + ".jar")
                : ServerProgram.JAR.toString();
    }

    /** Copies the chart to a directory that has the name of this constant. */
    void copyTo(Path folder) throws IOException {
        Path sources = Path.of(this == CURRENT ? "../server/release/chart" : "released/" + COMMIT + "/chart");
        try (Stream<Path> files = Files.walk(sources)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Path copy = folder.resolve(name()).resolve(sources.relativize(file));
                Files.createDirectories(copy.getParent());
                Files.writeString(copy, Files.readString(file).replace("@version@", version));
            }
        }
    }
}
