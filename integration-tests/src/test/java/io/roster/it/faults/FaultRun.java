// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.faults;

import io.roster.it.faults.Plan.ServerFault;
import io.roster.it.fixture.security.Access;
import io.roster.it.history.Checker;
import io.roster.it.history.Event;
import io.roster.it.history.Guarantee;
import io.roster.it.history.History;
import io.roster.it.history.Rules;
import io.roster.it.history.Violation;
import io.roster.proto.v1.ServerSummary;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs one plan against one server, from its first start until nothing is left in it, and checks the history. */
final class FaultRun {

    private static final long STARTUP_GRACE_MS = 10_000;
    private static final List<String> SERVER_OPTIONS = List.of(
            "--heartbeat-interval=500",
            "--heartbeat-timeout=4000",
            "--delete-timeout=8000",
            "--health-check-period=500",
            "--startup-grace=" + STARTUP_GRACE_MS,
            // All clients of the test have the same address.
            "--connections-per-address=1000",
            "--log-level=WARN");

    private static final Rules RULES = Rules.ofMs(10_000, 16_000, 6_000, 4_000, 4_000, 2_000, STARTUP_GRACE_MS)
            .withWarmStarts(5_000);
    private static final long CONVERGE_MS = 120_000;
    private static final long EMPTY_MS = 120_000;

    private final Plan plan;
    private final History history = new History();
    private final Operations operations = new Operations(history);
    private final Checker checker = new Checker(RULES);

    private FaultRun(Plan plan) {
        this.plan = plan;
    }

    /** Takes as long as the plan, plus the time to converge and to empty the server. */
    static Report run(Plan plan) throws Exception {
        return new FaultRun(plan).run();
    }

    private Report run() throws Exception {
        Path folder = Files.createTempDirectory("roster-faults-");
        Access access = plan.options().isSecured() ? Access.secured(folder) : Access.open();
        try (ServerUnderTest server = new ServerUnderTest(history, access, options(access, folder.resolve("data")));
                Participants participants = new Participants(history, operations, server);
                PlanRunner stage = new PlanRunner(history, operations, server, participants)) {
            ListPoller auditor = new ListPoller(history, server.channel(), Plan.SUBSCRIBED);
            history.add(at ->
                    new Event.PreservedService(at, Plan.PRESERVED, Plan.PRESERVED_CLIENTS.size(), Plan.MIN_LISTED));
            stage.run(plan);
            history.add(at -> new Event.FaultsStopped(at));
            server.awaitEndOfStartupGrace();
            awaitAgreement();
            awaitRemovalOfRestoredInstances();
            history.add(at -> new Event.ConvergenceDue(at));
            auditor.stop();
            participants.closeAll();
            awaitEmptiness(server);
            return new Report(plan, history, server.output(), checker.check(history.events()));
        }
    }

    private void awaitAgreement() throws InterruptedException {
        long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(CONVERGE_MS);
        do {
            TimeUnit.MILLISECONDS.sleep(500);
        } while (!isAgreed() && System.nanoTime() < deadlineNs);
    }

    private List<String> options(Access access, Path data) {
        List<String> options = new ArrayList<>(SERVER_OPTIONS);
        options.addAll(access.serverOptions());
        options.add("--data-dir=" + data);
        options.add("--warm-start=" + (plan.options().serverFault() == ServerFault.WARM_KILL));
        return options;
    }

    /** After a warm start, restored instances that no client registers again must disappear. */
    private void awaitRemovalOfRestoredInstances() throws InterruptedException {
        if (plan.options().serverFault() == ServerFault.WARM_KILL) {
            TimeUnit.NANOSECONDS.sleep(RULES.departureNs());
            awaitAgreement();
        }
    }

    private boolean isAgreed() {
        List<Event> soFar = new ArrayList<>(history.events());
        soFar.add(new Event.ConvergenceDue(history.nowNs()));
        return checker.check(soFar).stream().map(Violation::guarantee).noneMatch(Guarantee.CONVERGES::equals);
    }

    /** A client without a stream is removed 30 s after its last request. Short runs do not wait for that. */
    private void awaitEmptiness(ServerUnderTest server) throws InterruptedException {
        long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(EMPTY_MS);
        Event.Leftovers left = left(server);
        while (!left.isEmpty() && System.nanoTime() < deadlineNs) {
            TimeUnit.MILLISECONDS.sleep(200);
            left = left(server);
        }
        history.add(left);
    }

    private Event.Leftovers left(ServerUnderTest server) {
        ServerSummary summary = server.summary();
        long clients = plan.options().isThorough() ? summary.getClients() : server.connectedClients();
        return new Event.Leftovers(
                history.nowNs(),
                clients,
                summary.getClaims(),
                summary.getSubscriptions(),
                server.otherConnections(),
                summary.getPartialMessageBytes());
    }
}
