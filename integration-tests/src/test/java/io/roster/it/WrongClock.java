// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.Map;

/** A clock that is hours off. It needs Debian's package {@code faketime}. */
public final class WrongClock {

    private static final String PROGRAM = "faketime";

    private WrongClock() {}

    static boolean isAvailable() {
        return DebianProgram.isInstalled(PROGRAM);
    }

    /** The environment of a program with such a clock. Time passes at its usual speed, also for timers. */
    public static Map<String, String> by(int hours) throws Exception {
        return with("FAKETIME", offset(hours));
    }

    /** The same for a clock that jumps whenever {@link #set} writes a file. */
    static Map<String, String> following(Path file) throws Exception {
        Map<String, String> environment = new HashMap<>(with("FAKETIME_TIMESTAMP_FILE", file.toString()));
        environment.put("FAKETIME_NO_CACHE", "1");
        return environment;
    }

    static void set(Path file, int hours) throws IOException {
        Path next = Files.writeString(file.resolveSibling(file.getFileName() + ".tmp"), offset(hours));
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    }

    private static String offset(int hours) {
        return String.format("%+dh", hours);
    }

    private static Map<String, String> with(String variable, String value) throws Exception {
        // The program knows where its library is.
        Process printing =
                new ProcessBuilder(DebianProgram.find(PROGRAM), "-m", "-f", "+0h", "printenv", "LD_PRELOAD").start();
        String library = new String(printing.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        return Map.of(
                "LD_PRELOAD",
                library,
                variable,
                value,
                "FAKETIME_DONT_FAKE_MONOTONIC",
                "1",
                // Otherwise, threads of the JVM do not wait as long as they should.
                "FAKETIME_FORCE_MONOTONIC_FIX",
                "0");
    }
}
