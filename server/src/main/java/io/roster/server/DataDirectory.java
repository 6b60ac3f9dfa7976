// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server;

import io.roster.server.files.PrivateFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes a data directory private that exists already: earlier versions let every user of the machine read it. */
final class DataDirectory {

    private static final Logger log = LoggerFactory.getLogger(DataDirectory.class);

    /** The names that servers give their files and directories there. */
    private static final Pattern OWN = Pattern.compile("(registry\\.|token\\.key|durable|configs|member-).*");

    private DataDirectory() {}

    static void restrict(Path directory) {
        if (!Files.isDirectory(directory)) {
            return;
        }
        try (Stream<Path> entries = Files.list(directory)) {
            List<Path> all = entries.toList();
            List<Path> own = all.stream()
                    .filter(entry -> OWN.matcher(entry.getFileName().toString()).matches())
                    .toList();
            for (Path entry : own) {
                if (!PrivateFiles.isPrivate(entry)) {
                    PrivateFiles.restrictAll(entry);
                }
            }
            // Others may need a directory that also has other files, such as /tmp.
            if (own.size() == all.size()) {
                PrivateFiles.restrict(directory);
            }
        } catch (IOException | UncheckedIOException refused) {
            // Everything in it is private nevertheless.
            log.debug("{} keeps its permissions: {}", directory, refused.toString());
        }
    }
}
