// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A program with a Nacos client of another language. Its arguments are the addresses of the servers, a user and a password.
 * Each line of its input is a command, which it answers with {@code done COMMAND=RESULT} or {@code failed COMMAND}:
 *
 * <pre>
 * open PORT                       accepts connections on 127.0.0.1
 * register SERVICE PORT WEIGHT    deregister SERVICE PORT
 * list SERVICE                    subscribe SERVICE
 * get ID    publish ID CONTENT    listen ID
 * </pre>
 *
 * <p>It prints what its listeners get as {@code received NAME=VALUE}. A list is {@code PORT*WEIGHT} for each instance, sorted,
 * with commas.
 */
final class ClientProgram implements AutoCloseable {

    final OtherClient client;

    /** The port at which it accepts connections. */
    final int port = RosterProcess.freePorts();

    private final ExternalProgram program;

    /** Starts the program as the user deployer of {@link Secured}. */
    ClientProgram(OtherClient client, TestNetwork network, String servers) {
        this.client = client;
        List<String> command = new ArrayList<>(client.command());
        command.addAll(List.of(servers, "deployer", Secured.PASSWORD));
        this.program = ExternalProgram.start(network.inside(command));
        program.writeLine("open " + port);
    }

    /** @throws IllegalStateException if the command fails */
    String ask(String command) {
        return program.ask(command, "done " + command + '=');
    }

    /** A client rejects calls until it has logged in and connected, and has no call that waits for this. */
    void awaitConnected() {
        probe("is connected", "register probe " + port + " 1");
    }

    /** Configurations have a connection of their own. */
    void awaitWritable() {
        probe("is connected, and the Raft log has a leader", "publish probe " + System.nanoTime());
    }

    private void probe(String condition, String command) {
        await(client + " " + condition)
                .atMost(Timeouts.PROCESS)
                .pollDelay(Duration.ZERO)
                .pollInSameThread()
                .ignoreException(IllegalStateException.class)
                .untilAsserted(() -> ask(command));
    }

    /** Registers its own port. */
    void register(String service, int weight) {
        ask("register " + service + ' ' + port + ' ' + weight);
    }

    /** What its listener for a service or a configuration has got. */
    List<String> received(String name) {
        String start = "received " + name + '=';
        return program.output().stream()
                .filter(line -> line.startsWith(start))
                .map(line -> line.substring(start.length()))
                .toList();
    }

    void awaitReceived(String name, String last) {
        await().atMost(Timeouts.PROCESS)
                .untilAsserted(() -> assertThat(received(name))
                        .as("%s of %s: %s", name, client, program)
                        .endsWith(last));
    }

    void awaitListed(String service, String list) {
        await().atMost(Timeouts.PROCESS)
                .untilAsserted(() -> assertThat(ask("list " + service))
                        .as("%s of %s", service, client)
                        .isEqualTo(list));
    }

    /** Kills the program. */
    @Override
    public void close() {
        program.close();
    }
}
