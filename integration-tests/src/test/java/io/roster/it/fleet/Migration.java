// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.fleet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.common.base.Stopwatch;
import com.google.common.collect.Comparators;
import com.google.common.collect.Sets;
import com.google.common.util.concurrent.Uninterruptibles;
import io.roster.it.fixture.server.RosterProcess;
import io.roster.it.fleet.MigrationOracle.Allowance;
import io.roster.it.fleet.MigrationOracle.Values;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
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

    /** Until a Nacos cluster has given a started server its HTTP clients back, it can lose their registrations. */
    private static final Duration REASSIGNMENT = Duration.ofSeconds(10);

    final NacosSide nacos;
    final RosterSide roster;
    final MigratingClients clients;

    private final MigrationSetup setup;
    private final PrintStream steps;
    private final PrintStream lists;
    private final MigrationOracle oracle;
    private final List<String> violations = new ArrayList<>();

    /** It changes its metadata after each step. That proves that each list is new, and makes Nacos show an expiry. */
    private final Provider pulse;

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
        steps = new PrintStream(folder.resolve("steps.log").toFile(), StandardCharsets.UTF_8);
        lists = new PrintStream(folder.resolve("lists.log").toFile(), StandardCharsets.UTF_8);
        oracle = new MigrationOracle(nacos.addresses(), lists);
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

    /** Starts a provider of each kind. */
    List<Provider> provide(String role) throws IOException {
        List<Provider> providers = new ArrayList<>();
        for (ClientKind kind : MigratingClients.KINDS) {
            Provider provider = oracle.newProvider(role + ' ' + kind);
            clients.provide(kind, provider, Values.REGISTERED.lane());
            providers.add(provider);
        }
        return providers;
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

    /** Runs a subcommand of {@code roster migrate}, which must succeed. */
    void migrate(String arguments) throws InterruptedException {
        log("$ roster migrate " + arguments);
        try (RosterProcess command = roster.command("migrate " + arguments)) {
            int code = command.exitCode();
            command.output().forEach(line -> steps.println("    " + line));
            if (code != 0) {
                oracle.oracle.report("migrate " + arguments + " exited with " + code);
            }
        }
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
            // They register with their next heartbeat.
            Uninterruptibles.sleepUninterruptibly(HEARTBEAT_INTERVAL);
        });
    }

    /** Restarts the servers one by one. Meanwhile, the other registry gets content that this one lacks. */
    void restart(Side side) {
        if (side.equals(nacos) && !setup.restartsNacos()) {
            return;
        }
        boolean canMove = phase == Phase.BOTH_ADDRESSES || phase == Phase.CUT_OVER || phase == Phase.ROLLED_BACK;
        for (int i = 0; i < side.addresses().size(); i++) {
            int server = i;
            step("restart " + side + ' ' + server, () -> {
                if (side.equals(nacos)) {
                    oracle.allow(Allowance.NACOS_FORGETS_INSTANCES);
                }
                if (side.equals(nacos) && side.addresses().size() > 1) {
                    oracle.allow(Allowance.NACOS_MISSES_HEARTBEATS, clients.httpProvidersAt(nacos));
                }
                if (canMove) {
                    oracle.allow(Allowance.VALUES_FOLLOW_A_MOVE);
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
                if (side.equals(nacos) && side.addresses().size() > 1) {
                    Uninterruptibles.sleepUninterruptibly(REASSIGNMENT);
                }
                log("started");
            });
        }
    }

    /** Waits until the last window has ended, and Nacos has deleted each override that is about to expire then. */
    void outlastExpiry() {
        step("outlast the expiry of overrides", () -> {
            Instant end = Comparators.max(Instant.now(), windowEnd)
                    .plus(NacosSide.EXPIRY)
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
        waitFor(() -> overdue.containsAll(oracle.pending(content)));
        Set<String> pending = oracle.pending(content);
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
