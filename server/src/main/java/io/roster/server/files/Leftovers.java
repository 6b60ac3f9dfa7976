// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.files;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Deletes temporary files and directories. They only take space, so a failure is just logged. Thread: any. */
public final class Leftovers {

    private static final Logger log = LoggerFactory.getLogger(Leftovers.class);

    private Leftovers() {}

    /** Deletes a file, or a directory with everything in it, if it exists. */
    public static void delete(Path path) {
        try {
            if (Files.exists(path)) {
                MoreFiles.deleteRecursively(path, RecursiveDeleteOption.ALLOW_INSECURE);
            }
        } catch (IOException failure) {
            log.warn("{} is not needed, but cannot be deleted: {}", path, PrivateFiles.problem(failure));
        }
    }

    /** Deletes the entries of a directory whose names match a glob. */
    public static void delete(Path directory, String glob) {
        if (!Files.isDirectory(directory)) {
            return;
        }
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory, glob)) {
            entries.forEach(Leftovers::delete);
        } catch (IOException failure) {
            log.warn("temporary files cannot be listed: {}", PrivateFiles.problem(failure));
        }
    }
}
