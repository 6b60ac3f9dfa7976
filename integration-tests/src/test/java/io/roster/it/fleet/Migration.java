// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.fleet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.google.common.base.Stopwatch;
import com.google.common.collect.Comparators;
import com.google.common.collect.Sets;
import com.google.common.util.concurrent.Uninterruptibles;
import io.roster.it.fixture.server.RosterProcess;
import io.roster.it.fleet.MigrationOracle.Values;
import io.roster.it.reference.NacosServer;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/**
 * The steps that a migration is made of. A step that fails is recorded and the migration goes on, so that one run shows
 * all violations. Used by one thread.
 */
final class Migration implements AutoCloseable {

    /** After an outage, version 1.4 waits up to a minute before it polls again. */
    private static final Duration NEWS = Duration.ofSeconds(75);

    private static final Duration WINDOW = Duration.ofMinutes(1);
    private static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(5);

    final NacosSide nacos;
    final RosterSide roster;
    final MigratingClients clients;

    /** The options with which commands log in to Nacos. */
    final String login;

    private final MigrationSetup setup;
    private final PrintStream steps;
    private final PrintStream lists;
    private final MigrationOracle oracle;
    private final List<String> violations = new ArrayList<>();

    /** It changes its metadata after each step. That proves that each list is new, and makes Nacos show an expiry. */
    private Provider pulse;

    /** What an earlier step has waited for in vain. Later steps do not wait for it again. */
    private Set<String> overdue = Set.of();

    private Phase phase = Phase.ONLY_NACOS;
    private Instant windowEnd = Instant.EPOCH;
    private long content;

    enum Phase {
        ONLY_NACOS,
        READ_ONLY,
        TWO_WAY,
        BOTH_ADDRESSES,
        CUT_OVER,
        ROLLED_BACK,
        ONLY_ROSTER
    }

    Migration(Path folder, MigrationSetup setup, NacosSide nacos, RosterSide roster) throws IOException {
        this.setup = setup;
        this.nacos = nacos;
        this.roster = roster;
        login = setup.download().isVersion3() ? " --source-user=" + NacosServer.ADMIN : "";
        steps = new PrintStream(folder.resolve("steps.log").toFile(), StandardCharsets.UTF_8);
        lists = new PrintStream(folder.resolve("lists.log").toFile(), StandardCharsets.UTF_8);
        oracle = new MigrationOracle(lists);
        pulse = oracle.newProvider("pulse");
        clients = new MigratingClients(folder, oracle, nacos);
        log("Nacos is " + nacos.addresses() + ", and Roster is " + roster.addresses());
    }

    void enter(Phase next) {
        phase = next;
    }

    /** Runs an action, and waits until all consumers have its result, a new list and new content. */
    void step(String name, ThrowingCallable action) {
        Stopwatch watch = Stopwatch.createStarted();
        log("STEP " + phase + ": " + name);
        attempt(action);
        attempt(this::awaitNews);
        oracle.settle();
        for (String violation : oracle.oracle.takeViolations()) {
            steps.println("VIOLATION " + violation);
            violations.add(phase + ": " + name + ": " + violation);
        }
        log("took " + watch + "; gRPC clients on Nacos: " + clients.at(nacos).size() + ", on Roster: "
                + clients.at(roster).size());
    }

    void startConsumers() {
        // While instances join, the response to a subscription can replace a newer push of Nacos.
        step("wait for the providers", () -> clients.poll(nacos));
        step("start the consumers", () -> {
            MigratingClients.KINDS.forEach(clients::consume);
            clients.subscribe(nacos);
            nacos.awaitLeader();
        });
    }

    /** Starts a provider of each kind. */
    List<Provider> provide(String role) throws IOException {
        return provide(role, MigratingClients.KINDS);
    }

    List<Provider> provide(String role, List<ClientKind> kinds) throws IOException {
        List<Provider> providers = new ArrayList<>();
        for (ClientKind kind : kinds) {
            Provider provider = oracle.newProvider(role + ' ' + kind);
            clients.provide(kind, provider, Values.REGISTERED.lane());
            providers.add(provider);
        }
        return providers;
    }

    void stop(List<Provider> providers) {
        for (Provider provider : providers) {
            if (provider.state != Provider.State.HIDDEN) {
                provider.state = Provider.State.LEAVING;
            }
            clients.stop(provider);
        }
    }

    /** Replaces the consumers that are applications, and the provider that marks each step. */
    void redeployConsumers() throws IOException {
        stop(List.of(pulse));
        pulse = oracle.newProvider("pulse");
        MigratingClients.KINDS.forEach(clients::redeployConsumer);
    }

    void setEnabled(Side side, List<Provider> providers, boolean isEnabled) {
        for (Provider provider : providers) {
            provider.state = isEnabled ? Provider.State.JOINING : Provider.State.LEAVING;
            attempt(() -> side.setEnabled(provider, isEnabled));
        }
    }

    void override(Side side, List<Provider> providers, double weight, String lane) {
        for (Provider provider : providers) {
            oracle.expect(provider, new Values(weight, lane));
            attempt(() -> side.override(provider, new Values(weight, lane)));
        }
    }

    void drain(List<Provider> providers) {
        for (Provider provider : providers) {
            provider.state = Provider.State.LEAVING;
            attempt(() -> roster.drain(provider));
        }
    }

    void undrain(List<Provider> providers) {
        for (Provider provider : providers) {
            provider.state = Provider.State.JOINING;
            attempt(() -> roster.undrain(provider));
        }
    }

    /** Runs a subcommand of {@code roster migrate}, which must succeed, and returns its output. */
    String migrate(String arguments) throws InterruptedException {
        return migrate(arguments, 0);
    }

    String migrate(String arguments, int expectedCode) throws InterruptedException {
        log("$ roster migrate " + arguments);
        try (RosterProcess command = roster.command("migrate " + arguments)) {
            int code = command.exitCode();
            command.output().forEach(line -> steps.println("    " + line));
            if (code != expectedCode) {
                oracle.oracle.report("migrate " + arguments + " exited with " + code);
            }
            return String.join("\n", command.output());
        }
    }

    /** Waits until the status names a step. */
    void expectNextStep(String words) {
        // A second request could meet a member that has just taken over some work, and asks to wait again.
        AtomicReference<JsonNode> last = new AtomicReference<>(MissingNode.getInstance());
        waitFor(() -> last.updateAndGet(before -> roster.migration())
                .path("nextStep")
                .asText()
                .contains(words));
        JsonNode status = Objects.requireNonNull(last.get());
        attempt(() ->
                assertThat(status.path("nextStep").asText()).as("%s", status).contains(words));
    }

    void expectAgreement() throws InterruptedException {
        waitFor(() -> roster.migration().toString().contains("equalMs"));
        migrate("status");
    }

    void redirectGrpcClients(Side to) {
        step("redirect the gRPC clients to " + to, () -> {
            expectAgreement();
            migrate(to.equals(roster) ? "clients --all" : "back");
            expectNoClientsAt(other(to));
        });
    }

    void switchHttpClients(Side to) {
        step("switch the HTTP clients to " + to, () -> {
            migrate("clients --expect " + WINDOW.toMinutes());
            windowEnd = Instant.now().plus(WINDOW);
            clients.virtualIp.pointAt(to.addresses());
            // They register in Roster with their next heartbeat. For the way back, the guide asks for a longer pause.
            Uninterruptibles.sleepUninterruptibly(HEARTBEAT_INTERVAL.multipliedBy(to.equals(nacos) ? 3 : 1));
        });
    }

    void restartRoster() {
        restart(roster);
    }

    /** Nacos loses instances and overrides by itself then, so Roster only has to agree with it afterwards. */
    void restartNacos() {
        oracle.requireOnlyAgreement(true);
        restart(nacos);
        oracle.requireOnlyAgreement(setup.size() > 1);
    }

    /** Restarts the servers one by one. Meanwhile, the other registry gets content that this one lacks. */
    private void restart(Side side) {
        boolean canMove = phase == Phase.BOTH_ADDRESSES || phase == Phase.CUT_OVER || phase == Phase.ROLLED_BACK;
        for (int i = 0; i < side.addresses().size(); i++) {
            int server = i;
            step("restart " + side + ' ' + server, () -> {
                if (canMove) {
                    oracle.allowLateValues();
                }
                side.stop(server);
                log("stopped");
                if (canMove && side.addresses().size() == 1) {
                    expectNoClientsAt(side);
                }
                if (writable().contains(other(side))) {
                    attempt(() -> other(side).publish(++content));
                }
                side.start(server);
                log("started");
            });
        }
    }

    /** Points the address of all clients at Roster, without announcing it. */
    void switchAddress() throws IOException {
        oracle.allowLateValues();
        clients.virtualIp.pointAt(roster.addresses());
    }

    /** Waits until the last window has ended, and Nacos has deleted each override that is about to expire then. */
    void outlastExpiry() {
        step("outlast the expiry of overrides", () -> {
            Instant end = Comparators.max(Instant.now(), windowEnd)
                    .plus(setup.expiry())
                    .plus(NacosSide.CLEANER_INTERVAL)
                    .plusSeconds(2);
            Uninterruptibles.sleepUninterruptibly(Duration.between(Instant.now(), end));
        });
    }

    List<String> violations() {
        return List.copyOf(violations);
    }

    @Override
    public void close() throws IOException {
        try (steps;
                lists;
                clients) {
            log("END");
        } finally {
            oracle.oracle.closeProviders();
        }
    }

    private void attempt(ThrowingCallable action) {
        Throwable failure = catchThrowable(action);
        if (failure != null) {
            oracle.oracle.report(failure.toString().replace('\n', ' '));
        }
    }

    private void awaitNews() {
        content++;
        oracle.expect(pulse, new Values(1, "step-" + content));
        // After a restart, a Nacos cluster would list the old metadata of a gRPC client too.
        clients.provide(setup.size() == 1 ? ClientKind.NACOS_2 : ClientKind.NACOS_1, pulse, "step-" + content);
        attempt(() -> writable().get((int) (content % writable().size())).publish(content));
        waitFor(() -> overdue.containsAll(oracle.pending(pulse, content)));
        Set<String> pending = oracle.pending(pulse, content);
        Sets.difference(pending, overdue).forEach(oracle.oracle::report);
        overdue = pending;
    }

    /** The registries whose changes reach all listeners. */
    private List<Side> writable() {
        return switch (phase) {
            case ONLY_NACOS, READ_ONLY -> List.of(nacos);
            case ONLY_ROSTER -> List.of(roster);
            default -> List.of(nacos, roster);
        };
    }

    private void expectNoClientsAt(Side side) {
        waitFor(() -> clients.at(side).isEmpty());
        attempt(() -> assertThat(clients.at(side)).as("the clients on %s", side).isEmpty());
    }

    private Side other(Side side) {
        return side.equals(nacos) ? roster : nacos;
    }

    /** Gives up after a while; the caller reports what is missing. */
    private static void waitFor(BooleanSupplier condition) {
        Stopwatch watch = Stopwatch.createStarted();
        while (!condition.getAsBoolean() && watch.elapsed().compareTo(NEWS) < 0) {
            Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(250));
        }
    }

    private void log(String text) {
        String line = Instant.now() + " " + text;
        steps.println(line);
        lists.println(line);
    }
}
