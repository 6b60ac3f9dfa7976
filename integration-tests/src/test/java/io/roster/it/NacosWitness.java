// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import io.roster.bench.process.ServerProcess;
import java.io.File;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/** One version of the Nacos client for Java, which runs {@link NacosRestartScenario}. */
final class NacosWitness implements RestartWitness {

    /** JVM options with which the client logs in as the user deployer of {@link Secured}. */
    static final List<String> LOGIN = List.of("-Droster.user=deployer", "-Droster.password=" + Secured.PASSWORD);

    private final NacosVersion version;
    private final ExternalProgram program;

    NacosWitness(NacosVersion version, List<String> options, String servers) {
        this(version, options, servers, UnaryOperator.identity());
    }

    /** @param network turns a command into one that runs in the network of the servers */
    NacosWitness(NacosVersion version, List<String> options, String servers, UnaryOperator<List<String>> network) {
        this.version = version;
        List<String> command = new ArrayList<>(List.of(
                ServerProcess.java(),
                "-Xmx256m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Duser.home=" + ProgramHome.create()));
        command.addAll(ExternalProgram.UNVERIFIED);
        command.addAll(options);
        command.addAll(List.of(
                "-cp",
                ProgramHome.PROGRAMS.resolve("test-classes")
                        + File.pathSeparator
                        + ProgramHome.PROGRAMS.resolve(version.jars()).resolve("*"),
                NacosScenario.class.getName(),
                servers,
                version == NacosVersion.V1_4_8 ? "restart-over-http" : "restart"));
        this.program = ExternalProgram.start(network.apply(command));
    }

    @Override
    public void prepare(End end) {
        ask("prepare", end);
    }

    @Override
    public void check(End end) {
        ask("check", end);
    }

    private void ask(String step, End end) {
        String command = step + ' ' + version + '-' + end;
        try {
            String unused = program.ask(command, "done " + command);
        } catch (IllegalStateException failure) {
            throw new AssertionError(failure.getMessage() + '\n' + program, failure);
        }
    }

    @Override
    public void close() {
        program.close();
    }

    @Override
    public String toString() {
        return "nacos-client " + version;
    }
}
