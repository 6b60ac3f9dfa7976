// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A server's data directory on an ext4 image, whose power can be cut. SIGKILL leaves the page cache, so it loses no
 * write. The image has only what the file system has sent to its disk, as after a power failure.
 *
 * <p>The mount is in a namespace of the server's own, so it ends with that process, and frees its loop device.
 */
final class DiskImage {

    /** {@link RosterProcess} puts the data of a server with this environment variable on an image. */
    static final String VARIABLE = "DISK_IMAGE";

    private static final String FILE = "disk.img";
    private static final String COPY = "copy.img";

    static final Map<String, String> ENVIRONMENT = Map.of(VARIABLE, FILE);

    /** Without {@code commit}, ext4 would write its journal every 5 s, and hide a missing fsync. */
    private static final String MOUNT = """
            PATH=$PATH:/usr/sbin
            [ -e %1$s ] || mkfs.ext4 -q -E lazy_itable_init=0 %1$s 256M >&2
            mkdir -p roster-data
            mount -o loop,commit=600 %1$s roster-data
            exec "$@"
            """.formatted(FILE);

    /** Runs the command that follows it with the image of its working directory, which it creates if there is none. */
    static final List<String> MOUNTING = List.of("unshare", "--mount", "sh", "-ec", MOUNT, "sh");

    private DiskImage() {}

    /** Skips the test if this machine cannot mount an image in this directory. */
    static void assumePossible(Path scratch) throws InterruptedException {
        String problem;
        try {
            problem = problemOf(scratch, Stream.concat(MOUNTING.stream(), Stream.of("true")));
        } catch (IOException noProgram) {
            problem = noProgram.toString();
        }
        assumeTrue(problem.isEmpty(), "no loop mounts (expected: Linux, root and mkfs.ext4): " + problem);
    }

    /** Ends these servers at the same moment. Each finds at its next start what was on its disk then. */
    static void cutPower(List<RosterProcess> servers) throws IOException, InterruptedException {
        Stream<String> pids = servers.stream().map(server -> Long.toString(server.pid()));
        assertThat(problemOf(Path.of("."), Stream.concat(Stream.of("kill", "-STOP"), pids)))
                .isEmpty();
        // A thread first completes its system call, which may still write to the image.
        await().atMost(Timeouts.PROCESS)
                .pollInterval(Duration.ofMillis(10))
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> areStopped(servers));
        for (RosterProcess server : servers) {
            assertThat(problemOf(server.directory(), Stream.of("cp", "--sparse=always", FILE, COPY)))
                    .isEmpty();
        }
        for (RosterProcess server : servers) {
            server.kill();
            // The unmount writes everything, but to the former file.
            Files.move(server.directory().resolve(COPY), file(server), StandardCopyOption.REPLACE_EXISTING);
        }
    }

    static Path file(RosterProcess server) {
        return server.directory().resolve(FILE);
    }

    private static boolean areStopped(List<RosterProcess> servers) throws IOException {
        for (RosterProcess server : servers) {
            try (Stream<Path> threads = Files.list(Path.of("/proc", Long.toString(server.pid()), "task"))) {
                for (Path thread : threads.toList()) {
                    if (!Files.readString(thread.resolve("status")).contains("State:\tT")) {
                        return false;
                    }
                }
            }
        }
        return true;
    }

    /** Runs a command. Returns its exit code and output if it fails, and otherwise an empty string. */
    private static String problemOf(Path directory, Stream<String> command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command.toList())
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return process.waitFor() == 0 ? "" : "exit code " + process.exitValue() + ", " + output;
    }
}
