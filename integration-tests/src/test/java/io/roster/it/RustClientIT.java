// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** The Nacos client for Rust, through its Node.js binding, against the real server. */
@Tag("long")
class RustClientIT {

    private static final Path PROGRAM = Path.of("src", "test", "js", "rust-naming.mjs");

    @Execution(ExecutionMode.CONCURRENT)
    @Test
    void aSubscriberReceivesRegistrationsDeregistrationsAndKills() {
        try (RosterProcess server = RosterProcess.start("--startup-grace", "0")) {
            awaitList(server);
        }
    }

    /** Without TLS, which this client does not support. */
    @Execution(ExecutionMode.CONCURRENT)
    @Test
    void aSubscriberWithAPasswordReceivesThemToo(@TempDir Path folder) throws Exception {
        List<String> options = new ArrayList<>(List.of("--startup-grace", "0"));
        options.addAll(List.of(new Secured(folder).optionsInTheClear(folder.resolve("data"))));
        try (RosterProcess server = RosterProcess.start(options.toArray(new String[0]))) {
            awaitList(server, "deployer", Secured.PASSWORD);
        }
    }

    private static void awaitList(RosterProcess server, String... credentials) {
        try (ExternalProgram subscriber = program(server, credentials);
                ExternalProgram publisher = program(server, credentials)) {
            run(subscriber, "subscribe", "subscribed");
            run(publisher, "register 8081", "registered 8081");
            awaitList(subscriber, "10.0.0.7:8081 zone=a");
            run(subscriber, "list", "listed 10.0.0.7:8081 zone=a");
            run(publisher, "deregister 8081", "deregistered 8081");
            awaitList(subscriber, "nothing");
            run(publisher, "register 8082", "registered 8082");
            awaitList(subscriber, "10.0.0.7:8082 zone=a");
            publisher.kill();
            awaitList(subscriber, "nothing");
            run(subscriber, "list", "listed nothing");
        }
    }

    private static ExternalProgram program(RosterProcess server, String... credentials) {
        return program("127.0.0.1:" + server.port(), credentials);
    }

    /** Starts a client that knows these servers. */
    static ExternalProgram program(String servers, String... credentials) {
        List<String> arguments = new ArrayList<>(List.of(servers));
        arguments.addAll(List.of(credentials));
        return ExternalProgram.node(PROGRAM, arguments.toArray(new String[0]));
    }

    static void run(ExternalProgram program, String command, String done) {
        program.writeLine(command);
        await(done).atMost(Timeouts.EVENT).until(() -> program.hasPrinted(done));
    }

    /** Waits until this is the last list that the subscriber has received. */
    static void awaitList(ExternalProgram subscriber, String what) {
        await(what)
                .atMost(Timeouts.EVENT)
                .until(() -> subscriber.output().stream()
                        .filter(line -> line.startsWith("received "))
                        .reduce("", (earlier, later) -> later)
                        .equals("received " + what));
    }
}
