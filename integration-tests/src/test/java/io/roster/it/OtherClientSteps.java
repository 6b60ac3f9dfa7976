// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What the clients for Go, Python, Rust and Node.js do before and after restarts. */
final class OtherClientSteps {

    private OtherClientSteps() {}

    /** Server options for the user deployer, with a key for login tokens that outlasts the data directory. */
    static String[] security(Path folder) throws Exception {
        new Secured(folder);
        Path users = folder.resolve("users.json");
        Files.writeString(users, Files.readString(users).replace("write", "operate"));
        return new String[] {
            "--users=" + users, "--token-key=" + Files.writeString(folder.resolve("key"), "A".repeat(44))
        };
    }

    static String list(Stream<String> instances) {
        return instances.sorted().collect(Collectors.joining(","));
    }

    static String list(List<ClientProgram> programs, int weight) {
        return list(programs.stream().map(each -> each.port + "*" + weight));
    }

    /** Each program is in the one list, and listens to it and to a configuration. */
    static void join(List<ClientProgram> programs) {
        programs.forEach(each -> each.register("all", 1));
        programs.get(0).awaitWritable();
        programs.get(0).ask("publish limits 1");
        for (ClientProgram each : programs) {
            each.ask("subscribe all");
            each.awaitWritable();
            each.ask("listen limits");
            each.awaitListed("all", list(programs, 1));
            if (each.client == OtherClient.PYTHON_3_2) {
                // It begins to listen up to 5 s after the call.
                each.awaitReceived("limits", "1");
            }
        }
        watchPython(programs);
    }

    static void change(List<ClientProgram> programs, int value) {
        programs.forEach(ClientProgram::awaitConnected);
        // A client that is just repeating its registration may overwrite the new one.
        await().atMost(Timeouts.PROCESS).pollInterval(Duration.ofSeconds(2)).untilAsserted(() -> {
            programs.forEach(each -> each.register("all", value));
            assertThat(programs)
                    .allSatisfy(each -> assertThat(each.ask("list all"))
                            .as("%s", each.client)
                            .isEqualTo(list(programs, value)));
        });
        programs.get(0).awaitWritable();
        programs.get(0).ask("publish limits " + value);
        programs.stream()
                .filter(each -> each.client.listensAgainAtOnce())
                .forEach(each -> each.awaitReceived("limits", Integer.toString(value)));
    }

    /** Checks that no list has lost an instance that the list before it had. */
    static void assertNoneWasLost(List<ClientProgram> programs) {
        for (ClientProgram each : programs) {
            assertThat(each.received("all").stream()
                            .map(list -> list.split("\\*", -1).length)
                            .toList())
                    .as("%s has received %s", each.client, each.received("all"))
                    .isSorted();
        }
    }

    /** Prepares {@link #awaitPython}. */
    static void watchPython(List<ClientProgram> programs) {
        python(programs).ask("subscribe returned");
    }

    /**
     * Waits until the Python client has repeated its registrations on its new connection, which it does every 30 s. It repeats
     * its subscriptions afterwards, so a push shows that it has finished.
     */
    static void awaitPython(List<ClientProgram> programs) {
        ClientProgram python = python(programs);
        int before = python.received("returned").size();
        AtomicInteger weight = new AtomicInteger();
        await(python.client + " has registered and subscribed again")
                .atMost(Timeouts.PROCESS)
                .pollInterval(Duration.ofMillis(500))
                .ignoreException(IllegalStateException.class)
                .until(() -> {
                    python.register("returned", weight.incrementAndGet());
                    return python.received("returned").size() > before;
                });
    }

    private static ClientProgram python(List<ClientProgram> programs) {
        return programs.stream()
                .filter(each -> each.client == OtherClient.PYTHON_3_2)
                .findFirst()
                .orElseThrow();
    }
}
