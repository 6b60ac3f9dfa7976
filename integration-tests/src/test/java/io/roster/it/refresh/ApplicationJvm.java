// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.refresh;

import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.server.TestServer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A process in which the application starts many times, because a start in a new one takes several times as long. */
final class ApplicationJvm implements AutoCloseable {

    private final ExternalProgram program;
    private final Variant variant;
    private int linesBeforeStart;

    ApplicationJvm(String classPath, Variant variant, TestServer server) {
        this.variant = variant;
        List<String> command = new ArrayList<>(List.of(
                "env",
                "SPRING_PROFILES_ACTIVE=prod",
                "ORDERS_WAREHOUSE=environment",
                "ROSTER_SERVER=127.0.0.1:" + server.port(),
                "ROSTER_TIMEOUT=1m",
                "ROSTER_CACHE_ENABLED=false",
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx640m",
                "-Xmn128m",
                "-XX:+ExitOnOutOfMemoryError",
                "-XX:ReservedCodeCacheSize=128m",
                "-XX:MetaspaceSize=192m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC"));
        command.addAll(ExternalProgram.UNVERIFIED);
        command.addAll(List.of("-cp", classPath, "com.example.orders.RefreshProgram"));
        program = ExternalProgram.start(command);
    }

    /**
     * Starts the application, and returns its behavior.
     *
     * @throws IllegalStateException if it does not start or does not work
     */
    Map<String, String> start(String... options) {
        linesBeforeStart = program.output().size();
        return behavior("start " + (variant.options + ' ' + String.join(" ", options)).strip());
    }

    Map<String, String> observe() {
        return behavior("observe");
    }

    /** What has happened since the last call, by kind: "read", "rebound", "changed" and "refreshed". */
    Map<String, List<String>> takeNotes() {
        return ask("notes")
                .collect(Collectors.groupingBy(
                        pair -> pair[0], Collectors.mapping(pair -> pair[1], Collectors.toList())));
    }

    void stop() {
        program.ask("stop", "done ");
    }

    @Override
    public void close() {
        program.close();
    }

    @Override
    public String toString() {
        List<String> log = program.output().stream()
                .skip(linesBeforeStart)
                .filter(line -> !line.startsWith("done "))
                .toList();
        return String.join("\n", log.subList(Math.max(0, log.size() - 20), log.size()));
    }

    private Map<String, String> behavior(String command) {
        return new TreeMap<>(ask(command).collect(Collectors.toMap(pair -> pair[0], pair -> pair[1])));
    }

    private Stream<String[]> ask(String command) {
        return Stream.of(program.ask(command, "done ").split("\t", -1))
                .filter(item -> !item.isEmpty())
                .map(item -> item.split("=", 2));
    }
}
