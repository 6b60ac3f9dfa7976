// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.linearizability;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** A small file system for a server in this JVM. It is unmounted when it is closed, and also if the JVM ends. */
record SmallDisk(Path directory, Process holder) implements AutoCloseable {

    private static final String MOUNT = """
            mount -t tmpfs -o size=64m,mode=700 roster-test "$1"
            echo
            cat
            umount --lazy "$1"
            """;

    /** Skips the test if this user cannot mount one. */
    static SmallDisk mount(Path directory) throws IOException {
        Files.createDirectories(directory);
        Process holder = new ProcessBuilder("setsid", "sh", "-ec", MOUNT, "sh", directory.toString()).start();
        assumeTrue(holder.getInputStream().read() >= 0, "no tmpfs can be mounted (expected: Linux and root)");
        return new SmallDisk(directory, holder);
    }

    /** Takes all free space, also what has become free since the last call. */
    void fill() {
        byte[] block = new byte[1 << 20];
        assertThatIOException().isThrownBy(() -> {
            while (true) {
                Files.write(filler(), block, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            }
        });
    }

    void free() throws IOException {
        Files.delete(filler());
    }

    private Path filler() {
        return directory.resolve("filler");
    }

    @Override
    public void close() throws IOException {
        holder.getOutputStream().close();
        assertThat(holder.onExit().join().exitValue())
                .as("the exit code of umount")
                .isZero();
    }
}
