// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.util.List;

/** A running {@link CanaryProgram} at an address of its own. Closing it kills the process. */
final class CanaryProcess implements AutoCloseable {

    enum Library {
        SDK,
        NACOS
    }

    private static final String CONFIG = "config=";

    private final String ip;

    /** Its connections reach the server from its address. */
    private final StallingProxy proxy;

    private final ExternalProgram program;

    /** Starts the process, which only connects. */
    CanaryProcess(Library library, String application, String ip, int grpcPort) throws IOException {
        this.ip = ip;
        proxy = new StallingProxy(grpcPort, InetAddress.getByName(ip));
        String[] arguments = {"127.0.0.1:" + proxy.port(), application, ip};
        program = switch (library) {
            case SDK ->
                ExternalProgram.onClassPath(
                        ExternalProgram.UNVERIFIED,
                        System.getProperty("java.class.path"),
                        SdkCanaryProgram.class.getName(),
                        arguments);
            case NACOS ->
                ExternalProgram.java(
                        "test-classes", NacosVersion.V3_2_1.jars(), NacosCanaryProgram.class.getName(), arguments);
        };
    }

    String ip() {
        return ip;
    }

    void awaitConnected() {
        await().atMost(Timeouts.PROCESS).until(() -> program.hasPrinted("connected"));
    }

    /** Reads the configuration, listens to it and registers an instance. */
    void start() {
        ask("listen");
        ask("register");
    }

    /** Waits until the program has executed a command. */
    void ask(String command) {
        program.ask(command, "done " + command);
    }

    /** Does not wait, since the command may end the program. */
    void tell(String command) {
        program.writeLine(command);
    }

    /** The contents that it has had, from its start. */
    List<String> contents() {
        return program.output().stream()
                .filter(line -> line.startsWith(CONFIG))
                .map(line -> line.substring(CONFIG.length()))
                .toList();
    }

    void awaitContent(String content) {
        await().atMost(Timeouts.EVENT)
                .untilAsserted(() -> assertThat(contents()).as("%s", program).endsWith(content));
    }

    /** Resets its connections, as a proxy that restarts does. */
    void cutConnections() {
        proxy.cut();
    }

    int exitCode() throws InterruptedException {
        assertThat(program.awaitEnd(Timeouts.PROCESS)).as("%s", program).isTrue();
        return program.exitCode();
    }

    /** Lets it close its client, and waits for its end. */
    void stop() throws InterruptedException {
        tell("stop");
        assertThat(exitCode()).as("%s", program).isZero();
    }

    void kill() throws InterruptedException {
        program.kill();
        exitCode();
    }

    @Override
    public void close() throws IOException {
        program.close();
        proxy.close();
    }
}
