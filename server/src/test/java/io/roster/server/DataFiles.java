// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server;

import com.google.common.collect.Streams;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Lists and copies the files of a data directory. */
public final class DataFiles {

    private DataFiles() {}

    /** All files, relative to the directory and sorted. A running server may remove some meanwhile. */
    static List<Path> in(Path directory) {
        return Streams.stream(com.google.common.io.Files.fileTraverser().breadthFirst(directory.toFile()))
                .filter(File::isFile)
                .map(file -> directory.relativize(file.toPath()))
                .sorted()
                .toList();
    }

    /** The name of a file without its numbers. */
    static String kind(Path file) {
        return file.getFileName().toString().replaceAll("[0-9a-f]{64}", "SHA").replaceAll("(?<!md)\\d+", "N");
    }

    /** The copy of an idle server's directory is what a crash would leave. Temporary files are left out. */
    public static void copy(Path from, Path to) throws IOException {
        for (Path file : in(from)) {
            if (!kind(file).matches(".*\\.(tmp|new|outdated)")) {
                Files.createDirectories(to.resolve(file).resolveSibling(""));
                Files.copy(from.resolve(file), to.resolve(file));
            }
        }
    }
}
