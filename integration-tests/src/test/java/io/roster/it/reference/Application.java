// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.reference;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.it.fixture.ExternalProgram;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.server.RosterProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * One instance of an application: a process that provides one service and calls both. It keeps its address over restarts.
 * {@link Namespace} starts and stops it. Used by one thread.
 */
final class Application {

    /** What an application is, apart from its namespace and address. */
    record Spec(String name, String service, Zone zone, Library library) {}

    private final Spec spec;
    private final String address;
    private final Path folder;
    private final List<String> arguments;
    private final List<ExternalProgram> runs = new ArrayList<>();
    private boolean isRunning;
    private boolean isFrozen;
    private int forgottenFailures;

    /** How many of this run's lists, by service, and contents belong to earlier scenarios. */
    private final Map<String, Integer> forgottenLists = new HashMap<>();

    private int forgottenConfigs;

    Application(Spec spec, String namespace, String ip, String registry, Path folder) {
        this.spec = spec;
        this.address = ip + ':' + RosterProcess.freePorts();
        this.folder = folder;
        this.arguments = List.of(
                registry,
                namespace,
                Servers.PASSWORD,
                spec.name(),
                spec.service(),
                spec.zone().toString(),
                address);
    }

    String service() {
        return spec.service();
    }

    Zone zone() {
        return spec.zone();
    }

    Library library() {
        return spec.library();
    }

    /** The registered address, as IP:PORT. */
    String address() {
        return address;
    }

    /** Whether it was started and not stopped or killed since. A crash does not change this, so that waits notice it. */
    boolean isRunning() {
        return isRunning;
    }

    long pid() {
        return process().pid();
    }

    boolean isFrozen() {
        return isFrozen;
    }

    /** Sends SIGKILL and waits for the end of the process. */
    void kill() throws InterruptedException, IOException {
        process().kill();
        awaitEnd();
    }

    /** Sends SIGSTOP: the process does nothing, but its connections stay open. Calls to it wait. */
    void freeze() throws InterruptedException, IOException {
        signal("-STOP");
        isFrozen = true;
    }

    void resume() throws InterruptedException, IOException {
        signal("-CONT");
        isFrozen = false;
    }

    /** The lists that this run has had in this scenario, each as weights by address, without repetitions. */
    List<Map<String, Double>> lists(String service) {
        return withoutRepetitions(
                printed(process(), "list " + service + '=').map(Application::parseList),
                forgottenLists.getOrDefault(service, 0));
    }

    /** The contents of the configuration that this run has had in this scenario, without repetitions. */
    List<String> configs() {
        return withoutRepetitions(
                printed(process(), "config=").map(line -> line.replace("\\n", "\n")), forgottenConfigs);
    }

    /** Forgets all lists and contents but the present ones. */
    void forgetReceived() {
        for (String service : ApplicationProgram.SERVICES) {
            forgottenLists.merge(service, Math.max(0, lists(service).size() - 1), Integer::sum);
        }
        forgottenConfigs += Math.max(0, configs().size() - 1);
    }

    /** The failed calls of all its runs in this scenario, each as {@code SERVICE TARGET: REASON}. */
    List<String> failedCalls() {
        return runs.stream()
                .flatMap(run -> printed(run, "failed call "))
                .skip(forgottenFailures)
                .toList();
    }

    void forgetFailedCalls() {
        forgottenFailures += failedCalls().size();
    }

    /** How often this run has called both services. */
    long rounds() {
        return Long.parseLong(process().ask("rounds", "rounds="));
    }

    /** How many calls this run has served. */
    long served() {
        return Long.parseLong(process().ask("served", "served="));
    }

    /** Starts a process with an empty home directory, as in a new container. */
    void launch() throws IOException {
        assertThat(isRunning).as("%s is running already", this).isFalse();
        List<String> command = new ArrayList<>(library().command(Files.createDirectories(home(runs.size() + 1))));
        command.addAll(arguments);
        runs.add(ExternalProgram.start(command));
        isRunning = true;
        forgottenLists.clear();
        forgottenConfigs = 0;
    }

    void awaitStart() {
        Wait.until("the start of " + this, () -> process().hasPrinted("started"));
    }

    void deregister() {
        process().ask("deregister", "deregistered");
    }

    /** Lets the process close its client and exit. */
    void exit() throws InterruptedException, IOException {
        process().writeLine("exit");
        awaitEnd();
    }

    @Override
    public String toString() {
        return "%s at %s (zone %s, %s)".formatted(spec.name(), address, zone(), library());
    }

    private ExternalProgram process() {
        return runs.get(runs.size() - 1);
    }

    private Path home(int run) {
        return folder.resolve("run-" + run);
    }

    private void awaitEnd() throws InterruptedException, IOException {
        assertThat(process().awaitEnd(Timeouts.PROCESS))
                .as("%s has ended", this)
                .isTrue();
        isRunning = false;
        isFrozen = false;
        Files.write(home(runs.size()).resolve("output.log"), process().output());
    }

    private void signal(String signal) throws InterruptedException, IOException {
        assertThat(isRunning).as("%s is running", this).isTrue();
        Process kill = new ProcessBuilder("kill", signal, Long.toString(pid())).start();
        assertThat(kill.waitFor()).as("kill %s of %s", signal, this).isZero();
    }

    private static Stream<String> printed(ExternalProgram run, String prefix) {
        return run.output().stream()
                .filter(line -> line.startsWith(prefix))
                .map(line -> line.substring(prefix.length()));
    }

    private static Map<String, Double> parseList(String line) {
        return Stream.of(line.split(",", -1))
                .filter(instance -> !instance.isEmpty())
                .map(instance -> instance.split("\\*", -1))
                .collect(Collectors.toMap(parts -> parts[0], parts -> Double.valueOf(parts[1])));
    }

    private static <T> List<T> withoutRepetitions(Stream<T> values, int forgotten) {
        List<T> all = values.toList();
        return IntStream.range(0, all.size())
                .filter(i -> i == 0 || !all.get(i).equals(all.get(i - 1)))
                .skip(forgotten)
                .mapToObj(all::get)
                .toList();
    }
}
