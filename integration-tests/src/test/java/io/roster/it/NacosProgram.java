// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** A process that runs {@link NacosScenario}s with the jars of one version of the Nacos client. */
final class NacosProgram implements AutoCloseable {

    private final ExternalProgram program;

    private NacosProgram(ExternalProgram program) {
        this.program = program;
    }

    static NacosProgram start(NacosVersion version, int port, String... scenarios) {
        return start(version, List.of(), "127.0.0.1:" + port, scenarios);
    }

    /** Starts a program that keeps an instance of {@code orders} registered with a cluster. */
    static NacosProgram living(NacosVersion version, List<Integer> ports, String ip) {
        return start(version, List.of("-Droster.ip=" + ip), addresses(ports), "living");
    }

    private static String addresses(List<Integer> ports) {
        return ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
    }

    /** Starts the scenarios with a user and a password, over TLS if this version supports it. */
    static NacosProgram start(
            NacosVersion version, int port, Secured secured, String user, String password, String... scenarios) {
        List<String> options = new ArrayList<>(List.of("-Droster.user=" + user, "-Droster.password=" + password));
        String address = "127.0.0.1:" + port;
        if (version.speaksTls()) {
            options.addAll(secured.nacosTls());
            address = "https://" + address;
        }
        return start(version, options, address, scenarios);
    }

    static NacosProgram start(NacosVersion version, List<String> options, String address, String... scenarios) {
        List<String> arguments = new ArrayList<>(List.of(address));
        arguments.addAll(List.of(scenarios));
        return new NacosProgram(ExternalProgram.java(
                options,
                "test-classes",
                version.jars(),
                NacosScenario.class.getName(),
                arguments.toArray(new String[0])));
    }

    /** The lines that the process has printed so far. */
    List<String> output() {
        return program.output();
    }

    /** Waits for the process to end; returns whether all scenarios have passed. */
    boolean passes() throws InterruptedException {
        return program.awaitEnd(Timeouts.PROCESS) && program.output().contains("PASSED");
    }

    @Override
    public void close() {
        program.close();
    }
}
