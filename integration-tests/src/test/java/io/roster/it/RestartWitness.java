// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import static org.junit.jupiter.api.Assertions.assertAll;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.function.Executable;

/** Clients of one kind that run while their servers restart. {@code toString} names them in a failure. */
interface RestartWitness extends AutoCloseable {

    /** How a server ends before it starts again. */
    enum End {
        STOP,
        KILL
    }

    /** Creates the registrations, subscriptions and listeners that must outlast the next restart. */
    void prepare(End end);

    /** Checks the clients while they have no server. */
    default void checkOutage(End end) {}

    /** Checks that the clients have lost nothing, and that they work again. */
    void check(End end);

    @Override
    void close();

    /** Runs a step for all witnesses at the same time, and reports each one that fails. */
    static void inParallel(List<? extends RestartWitness> witnesses, String moment, Consumer<RestartWitness> step) {
        List<CompletableFuture<Void>> steps = witnesses.stream()
                .map(each ->
                        CompletableFuture.runAsync(() -> run(each, moment, step), task -> new Thread(task).start()))
                .toList();
        assertAll(steps.stream().<Executable>map(each -> each::join));
    }

    /** Checks all witnesses after a restart. A failure also has the output of the servers. */
    static void checkAll(List<? extends RestartWitness> witnesses, End end, List<RosterProcess> servers) {
        try {
            inParallel(witnesses, "after the " + end, each -> each.check(end));
        } catch (AssertionError failure) {
            // In the message, because the test report leaves out suppressed exceptions.
            StringBuilder message = new StringBuilder(String.valueOf(failure.getMessage()));
            servers.forEach(server -> message.append("\nserver ")
                    .append(server.port())
                    .append(":\n")
                    .append(String.join("\n", server.output())));
            throw new AssertionError(message.toString(), failure);
        }
    }

    private static void run(RestartWitness witness, String moment, Consumer<RestartWitness> step) {
        try {
            step.accept(witness);
        } catch (RuntimeException | AssertionError failure) {
            throw new AssertionError(witness + ", " + moment + ": " + failure.getMessage(), failure);
        }
    }
}
