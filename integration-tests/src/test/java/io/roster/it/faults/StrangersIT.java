// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.faults;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.it.faults.Strangers.Kind;
import io.roster.it.fixture.Seed;
import io.roster.it.fixture.server.RosterProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * All {@link Strangers} at once, and a server with a heap of 256 MB. It refuses them in terms of their protocols, and ordinary programs
 * notice nothing. It runs for 20 s, or for the minutes of the long fault tests.
 */
@Tag("faults")
@Isolated // It needs all of a small machine.
class StrangersIT {

    private static final long SEED = Seed.VALUE;
    private static final long LENGTH_S =
            TimeUnit.MINUTES.toSeconds(Math.min(Long.getLong("roster.soak.minutes", 0), 60));
    private static final long SHORT_S = 20;

    /** How many of each kind call at the same time, and how often each of them does. */
    private static final int CALLERS = 4;

    private static final int PAUSE_MS = 500;
    private static final int MAX_CALLS = 5_000;

    /**
     * What strangers may be told; the numbers are those of HTTP and of Nacos. gRPC cancels a call that it ends while a message arrives
     * if the headers of the response are sent.
     */
    private static final Set<String> ANSWERS = Set.of(
            Strangers.HELD,
            "OK",
            "200",
            "400",
            "401",
            "403",
            "408",
            "413",
            "429",
            "503",
            "CANCELLED",
            "INVALID_ARGUMENT",
            "PERMISSION_DENIED",
            "RESOURCE_EXHAUSTED",
            "UNAUTHENTICATED");

    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private final Map<String, Integer> answers = new ConcurrentSkipListMap<>();
    private long endNs;

    private interface Round {
        void run(int number) throws Exception;
    }

    @Test
    void ordinaryProgramsDoNotNoticeThem(@TempDir Path folder) throws Exception {
        System.out.println("strangers: -Droster.seed=" + SEED);
        Path users = Files.writeString(
                folder.resolve("users.json"),
                "{\"tokens\": [%s, %s]}"
                        .formatted(
                                user("program", "{`role`: `write`, `namespace`: `*`}"),
                                user(
                                        "stranger",
                                        "{`role`: `write`, `namespace`: `*`, `service`: `strange`},"
                                                + "{`role`: `write`, `namespace`: `*`, `config`: `DEFAULT_GROUP/strange`}")));
        int port = RosterProcess.freePorts();
        try (RosterProcess server =
                        RosterProcess.startOn(port, "--users=" + users, "--data-dir=" + folder.resolve("data"));
                OrdinaryPrograms programs = new OrdinaryPrograms(port, "roster_program");
                Strangers strangers = new Strangers(port, "roster_stranger")) {
            // The first publication creates the durable log, which takes long on a busy machine.
            programs.useConfigs(0);
            endNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(Math.max(SHORT_S, LENGTH_S));
            List<Thread> threads = new ArrayList<>(List.of(
                    repeat("sdk", 20, programs::useSdk),
                    repeat("nacos", 20, programs::useNacos),
                    repeat("configs", 100, programs::useConfigs)));
            for (Kind kind : Kind.values()) {
                for (int i = 0; i < CALLERS; i++) {
                    Random random = new Random(SEED + threads.size());
                    threads.add(repeat(kind.name(), PAUSE_MS, number -> call(strangers, kind, random)));
                }
            }
            for (Thread thread : threads) {
                thread.join();
            }
            System.out.println("strangers: " + answers + programs.describe());
            List<String> output = server.output();
            assertThat(failures)
                    .as("-Droster.seed=%s, last lines: %s", SEED, output.subList(output.size() - 5, output.size()))
                    .isEmpty();
            assertThat(ProcessHandle.of(server.pid())).as("the server").isPresent();
        }
    }

    /** A token; its secret is {@code roster_} with the name. */
    private static String user(String name, String grants) throws Exception {
        byte[] digest = MessageDigest.getInstance("SHA-256").digest(("roster_" + name).getBytes(US_ASCII));
        return "{`name`: `%s`, `sha256`: `%s`, `grants`: [%s]}"
                .formatted(name, HexFormat.of().formatHex(digest), grants)
                .replace('`', '"');
    }

    private void call(Strangers strangers, Kind kind, Random random) throws Exception {
        String answer = strangers.call(kind, random);
        answers.merge(kind + " " + answer, 1, Integer::sum);
        if (!ANSWERS.contains(answer)) {
            failures.add(kind + ": " + answer);
        }
    }

    /** Repeats something until the time is over or anything has failed. */
    private Thread repeat(String name, int pauseMs, Round round) {
        Thread thread = new Thread(
                () -> {
                    for (int i = 1; i <= MAX_CALLS && failures.isEmpty() && System.nanoTime() < endNs; i++) {
                        try {
                            round.run(i);
                            TimeUnit.MILLISECONDS.sleep(pauseMs);
                        } catch (Exception failure) {
                            failures.add(name + ": " + failure);
                        }
                    }
                },
                name);
        thread.start();
        return thread;
    }
}
