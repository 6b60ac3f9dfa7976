// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.linearizability;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.Multimap;
import io.roster.it.fixture.ProgramHome;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The calls of one run, which the program {@code check-history} checks. Thread: any; the monitor guards the calls. */
final class Operations {

    private static final Path CHECKER = ProgramHome.PROGRAMS.resolve("client-programs/check-history");
    private static final JsonMapper JSON = new JsonMapper();

    private final long startNs = System.nanoTime();
    private final ArrayNode calls = JSON.createArrayNode();
    private final Multimap<String, String> acknowledged = ArrayListMultimap.create();
    private int reads;

    static void assumeChecker() {
        assumeTrue(Files.exists(CHECKER), CHECKER + " is missing. Run the test with .ci/run, which provides it.");
    }

    /** The clock of the run. */
    long nowUs() {
        return TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - startNs);
    }

    /** @param returnUs null if the outcome is unknown; the effect is then the one that the call may have */
    synchronized void add(String key, String label, Effect effect, long callUs, @Nullable Long returnUs) {
        calls.addObject()
                .put("key", key)
                .put("label", label)
                .put("saw", effect.saw())
                .put("missed", effect.missed())
                .put("wrote", effect.wrote())
                .put("call", callUs)
                .put("return", returnUs);
        if (returnUs != null && effect.wrote() != null) {
            acknowledged.put(key, effect.wrote());
        } else if (returnUs != null) {
            reads++;
        }
    }

    synchronized int acknowledgedWrites() {
        return acknowledged.size();
    }

    /** The contents whose writes were acknowledged. */
    synchronized List<String> acknowledged(String key) {
        return acknowledged.get(key).stream()
                .filter(content -> !content.equals(Effect.ABSENT))
                .toList();
    }

    /** Returns why the calls are not linearizable, and leaves them and their drawings in this directory. */
    synchronized List<String> violations(Path directory) throws IOException, InterruptedException {
        Path file = directory.resolve("history.json");
        JSON.writeValue(file.toFile(), calls);
        Process checker = new ProcessBuilder(CHECKER.toString(), file.toString())
                .redirectErrorStream(true)
                .start();
        String output = new String(checker.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return checker.waitFor() == 0 ? List.of() : List.of(output.strip());
    }

    @Override
    public synchronized String toString() {
        int writes = acknowledged.size();
        return "%d writes, %d reads and conflicts, %d unknown outcomes"
                .formatted(writes, reads, calls.size() - writes - reads);
    }
}
