// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server;

import io.roster.server.files.PrivateFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Prepares a data directory that exists already. */
final class DataDirectory {

    private static final Logger log = LoggerFactory.getLogger(DataDirectory.class);

    /** The names that servers give their files and directories there. */
    private static final Pattern OWN =
            Pattern.compile("(registry\\.|token\\.key|durable|configs|move\\.plan|member-).*|audit");

    /** A file or directory that only another product has in its data directory, and the name of that product. */
    private static final Map<String, String> OTHERS = Map.of(
            "derby-data", "Nacos",
            "protocol/raft", "Nacos",
            "raft/raft.db", "Consul",
            "member/wal", "etcd",
            "version-2", "ZooKeeper",
            "PG_VERSION", "PostgreSQL");

    private DataDirectory() {}

    /** Refuses the directory of another product, whose data an operator would expect to see here, unless a server has used it. */
    static void check(Path directory) throws IOException {
        for (Map.Entry<String, String> other : OTHERS.entrySet()) {
            if (Files.exists(directory.resolve(other.getKey())) && !hasOwnFiles(directory)) {
                throw new IOException("data-dir: " + directory + " has the data of " + other.getValue()
                        + ", which Roster cannot read. Choose an empty directory, or one that Roster created");
            }
        }
    }

    private static boolean hasOwnFiles(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            // Other products may have a directory named audit, too.
            return entries.anyMatch(entry -> isOwn(entry) && !entry.endsWith("audit"));
        }
    }

    private static boolean isOwn(Path entry) {
        return OWN.matcher(entry.getFileName().toString()).matches();
    }

    /** Makes it private: earlier versions let every user of the machine read it. */
    static void restrict(Path directory) {
        if (!Files.isDirectory(directory)) {
            return;
        }
        try (Stream<Path> entries = Files.list(directory)) {
            List<Path> all = entries.toList();
            List<Path> own = all.stream().filter(DataDirectory::isOwn).toList();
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
