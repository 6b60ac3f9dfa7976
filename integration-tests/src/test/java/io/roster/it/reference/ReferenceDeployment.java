// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.reference;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.it.fixture.server.RosterProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A user's site: three servers behind two proxies, and the namespaces {@code prod} and {@code test} with applications that
 * call each other. A scenario gets it as a parameter; see {@link OnReferenceDeployment}. Used by one thread.
 */
final class ReferenceDeployment {

    /** The result of a command, with both of its outputs. */
    record CommandResult(int exitCode, String output) {}

    /** What must be closed, the last started first. */
    private final Deque<AutoCloseable> started;

    private final Path folder;
    private final Servers servers;
    private final LoadBalancer loadBalancer;
    private final HttpProxy httpProxy;
    private final Namespace prod;
    private final Namespace test;
    private final NamespaceState cleanTest;
    private NamespaceState expectedProd;

    private ReferenceDeployment(Path folder, List<String> serverOptions, Deque<AutoCloseable> started)
            throws Exception {
        this.folder = folder;
        this.started = started;
        servers = new Servers(folder, serverOptions);
        started.push(servers::close);
        servers.startAll();
        loadBalancer = new LoadBalancer(folder, servers.ports());
        started.push(loadBalancer);
        httpProxy = new HttpProxy(folder, servers.ports());
        started.push(httpProxy);
        loadBalancer.awaitReady();
        httpProxy.awaitReady();
        prod = new Namespace("prod", "127.1", folder, servers, loadBalancer, httpProxy.api());
        started.push(prod::close);
        test = new Namespace("test", "127.2", folder, servers, loadBalancer, httpProxy.api());
        started.push(test::close);
        prod.create();
        test.create();
        resetProd();
        test.restore();
        cleanTest = awaitAgreementOnTest();
    }

    /** Creates a folder for the settings and logs of one deployment. */
    static Path newFolder() throws IOException {
        Path runs = Files.createDirectories(Path.of("target", "reference-deployment"));
        return Files.createTempDirectory(runs.toAbsolutePath(), "run-");
    }

    /** Starts everything and waits until all lists are complete. The test is skipped if a program is missing. */
    static ReferenceDeployment start(Path folder, String... serverOptions) throws Exception {
        LoadBalancer.program();
        HttpProxy.program();
        for (Library library : Library.values()) {
            library.command(folder);
        }
        Deque<AutoCloseable> started = new ArrayDeque<>();
        try {
            return new ReferenceDeployment(folder, List.of(serverOptions), started);
        } catch (Exception | AssertionError failure) {
            closeAll(started).forEach(failure::addSuppressed);
            throw failure;
        }
    }

    /** The namespace for scenarios. */
    Namespace test() {
        return test;
    }

    /** The namespace that no scenario may affect. */
    Namespace prod() {
        return prod;
    }

    Servers servers() {
        return servers;
    }

    LoadBalancer loadBalancer() {
        return loadBalancer;
    }

    /** The API, through the HTTP proxy. */
    Api api() {
        return httpProxy.api();
    }

    /** Runs a command that must succeed, and returns its output; see {@link #tryRoster}. */
    String roster(String... arguments) throws InterruptedException {
        CommandResult result = tryRoster(arguments);
        assertThat(result.exitCode())
                .as("roster %s: %s", String.join(" ", arguments), result.output())
                .isZero();
        return result.output();
    }

    /** Runs a command through the HTTP proxy as the user admin, who may operate all namespaces. */
    CommandResult tryRoster(String... arguments) throws InterruptedException {
        try (RosterProcess command = startRoster(arguments)) {
            return new CommandResult(command.exitCode(), String.join("\n", command.output()));
        }
    }

    /** The same without waiting for its end. The caller closes it. */
    RosterProcess startRoster(String... arguments) {
        return startRoster(Map.of(), arguments);
    }

    RosterProcess startRoster(Map<String, String> variables, String... arguments) {
        Map<String, String> environment = new HashMap<>(Map.of(
                "ROSTER_SERVER",
                api().url(),
                "ROSTER_USER",
                "admin",
                "ROSTER_PASSWORD",
                Servers.PASSWORD,
                "XDG_CONFIG_HOME",
                folder.toString()));
        environment.putAll(variables);
        return RosterProcess.run(environment, arguments);
    }

    /** Starts the servers that are down, and fails if {@code prod} has changed, even briefly, or one of its calls has failed. */
    void assertProdUnchanged() {
        servers.startAll();
        // An instance whose client is still reconnecting could yet be removed.
        prod.awaitConnected();
        prod.awaitCalls();
        List<String> changes = NamespaceState.of(prod, servers).changesSince(expectedProd);
        if (!changes.isEmpty()) {
            throw new AssertionError("prod has changed:\n" + String.join("\n", changes));
        }
    }

    /** Fails if {@code test} has a drain, override, rule, rollout or other state of operators that it lacked at the start. */
    void assertNothingLeftInTest() {
        List<String> changes = awaitAgreementOnTest().changesSince(cleanTest);
        if (!changes.isEmpty()) {
            throw new AssertionError("the scenario has left state in test:\n" + String.join("\n", changes));
        }
    }

    /** The last change of a scenario may not have reached each server yet. */
    private NamespaceState awaitAgreementOnTest() {
        Set<NamespaceState> states = new HashSet<>();
        Wait.untilAsserted("the same test on all servers", () -> {
            states.clear();
            servers.running()
                    .forEach(server -> states.add(NamespaceState.setByOperators(test.name(), servers.api(server))));
            assertThat(states).hasSize(1);
        });
        return states.iterator().next();
    }

    /** Restores {@code prod} and takes its state as the expected one. Only for the start and for tests of the check itself. */
    void resetProd() throws InterruptedException, IOException {
        prod.restore();
        Wait.untilAsserted(
                "the same prod on all servers",
                () -> assertThat(servers.running().stream()
                                .map(server -> NamespaceState.stored(prod.name(), servers.api(server)))
                                .distinct())
                        .hasSize(1));
        expectedProd = NamespaceState.of(prod, servers);
    }

    /** Kills all processes. Their logs stay in the folder. */
    void close() {
        assertThat(closeAll(started)).as("failures of the shutdown").isEmpty();
    }

    private static List<Throwable> closeAll(Deque<AutoCloseable> started) {
        List<Throwable> failures = new ArrayList<>();
        while (!started.isEmpty()) {
            try {
                started.pop().close();
            } catch (Exception | AssertionError failure) {
                failures.add(failure);
            }
        }
        return failures;
    }
}
