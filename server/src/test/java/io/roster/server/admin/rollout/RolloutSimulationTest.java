// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.rollout;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.admin.rollout.SimulatedClient.Kind;
import io.roster.server.admin.rollout.SimulatedClient.Library;
import io.roster.server.admin.rollout.SimulatedClient.Reaction;
import io.roster.server.admin.rollout.SimulatedClient.Supervisor;
import io.roster.server.config.ContentStore;
import io.roster.server.config.ListenerSession.End;
import io.roster.server.config.Rollout.Outcome;
import io.roster.server.text.Sentence;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Seeded rollouts among overlapping outages, deployments and reconnects. The oracle knows what the content does to each
 * simulated process; of the rollout it uses only the step and the outcome. {@code -Droster.rollouts=N} runs more seeds.
 */
@Tag("server")
class RolloutSimulationTest {

    private static final int ROLLOUTS = Integer.getInteger("roster.rollouts", 300);
    private static final long STEP_MS = 60_000;
    private static final long DISTURBED_MS = 240_000;

    private static final List<List<Integer>> SHARES =
            List.of(List.of(5, 25, 100), List.of(10, 50, 100), List.of(1, 100), List.of(30, 90, 100));

    enum Scenario {
        /** Up to three applications of any size. */
        SERVICES,
        /** A file that up to ten small applications share, with workers that register nothing, and with jobs. */
        SHARED_FILE,
        /** The same with one client in each application. */
        SINGLE_CLIENTS
    }

    @ParameterizedTest
    @EnumSource
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void harmfulContentIsNeverPromotedAndGoodContentIsRarelyRolledBack(Scenario scenario, @TempDir Path directory) {
        List<Run> runs = new ArrayList<>();
        try (ContentStore contents = new ContentStore(directory)) {
            for (int seed = 0; seed < ROLLOUTS; seed++) {
                Run run = new Run(contents, scenario, seed);
                run.toItsEnd();
                runs.add(run);
            }
        }

        List<Run> good = runs.stream().filter(run -> run.isGood).toList();
        List<Run> withoutCrash =
                good.stream().filter(run -> !run.site.hasLostGoodbye).toList();
        System.out.printf(
                "%s: rolled back %d of %d contents, %d of %d good ones, %d of %d good ones without a crash%n",
                scenario,
                rollbacks(runs).size(),
                runs.size(),
                rollbacks(good).size(),
                good.size(),
                rollbacks(withoutCrash).size(),
                withoutCrash.size());
        Map<String, List<Run>> violations = runs.stream()
                .filter(run -> !run.violation.isEmpty())
                .collect(Collectors.groupingBy(run -> run.violation));
        assertThat(violations.values().stream().map(all -> all.size() + " runs like " + all.get(0).evidence + "\n"))
                .isEmpty();
        assertThat(withoutCrash).hasSizeGreaterThan(ROLLOUTS / 4);
        assertThat(rollbacks(withoutCrash)).hasSizeLessThanOrEqualTo(withoutCrash.size() / 20);
    }

    private static List<String> rollbacks(List<Run> runs) {
        return runs.stream()
                .filter(run -> !run.isPromoted())
                .map(run -> run.describe("rolled back") + "\n")
                .toList();
    }

    private static final class Run {
        private final Scenario scenario;
        private final int seed;
        private final boolean isGood;
        private final Random random;
        private final SimulatedSite site;
        private final List<Integer> shares;
        private final Map<Kind, Integer> applications = new LinkedHashMap<>();
        private final Map<Kind, Long> allowed = new HashMap<>();
        private final Set<Kind> deployed = new HashSet<>();
        private final List<String> events = new ArrayList<>();

        /** The application of each client that listens as the rollout starts. */
        private final List<Kind> atStart = new ArrayList<>();

        private int step = -1;
        private long stepBeganMs;
        private String violation = "";
        private String evidence = "";

        Run(ContentStore contents, Scenario scenario, int seed) {
            this.scenario = scenario;
            this.seed = seed;
            isGood = seed % 2 == 0;
            random = new Random(new SplittableRandom(seed).nextLong());
            site = new SimulatedSite(contents, oneOf(List.of(1, 1, 3)), random);
            site.checkIntervalMs = oneOf(List.of(1_000L, 2_000L, 3_000L));
            shares = scenario == Scenario.SINGLE_CLIENTS && seed % 5 == 0 ? List.of(50, 100) : oneOf(SHARES);
            site.affectedPercent = oneOf(List.of(100, 100, 30));
            boolean isShared = scenario != Scenario.SERVICES;
            site.hasUserPerApplication = isShared;
            List<Integer> sizes = switch (scenario) {
                case SERVICES -> List.of(1, 2, 2, 3, 5, 8, 20);
                case SHARED_FILE -> List.of(1, 2, 2, 2, 3, 5);
                case SINGLE_CLIENTS -> List.of(1);
            };
            for (int index = isShared ? 1 + random.nextInt(9) : random.nextInt(3); index >= 0; index--) {
                applications.put(kind("app" + index, !isGood && index == 0), oneOf(sizes));
            }
            applications.forEach(site::launch);
            site.nowMs += 600_000;
            site.startupMs = oneOf(List.of(0L, 3_000L, 10_000L));
        }

        private Kind kind(String name, boolean isHarmed) {
            Reaction reaction =
                    isHarmed ? oneOf(List.copyOf(EnumSet.complementOf(EnumSet.of(Reaction.WORKS)))) : Reaction.WORKS;
            Library library = reaction == Reaction.REJECTS ? Library.SDK : oneOf(List.of(Library.values()));
            // Nacos clients without a name or a service would all be one application.
            boolean registers = reaction == Reaction.TURNS_UNHEALTHY
                    || reaction == Reaction.DEREGISTERS
                    || reaction == Reaction.HANGS_AT_START
                    || !(name.equals("app0") || site.hasUserPerApplication)
                    || random.nextBoolean();
            // A few late stops in order cannot be told from a scale-down or the end of a job.
            boolean isSoon = reaction.isOrderly()
                    && (reaction != Reaction.EXITS
                            || (!registers && scenario == Scenario.SERVICES)
                            || site.affectedPercent < 100);
            long delayMs = random.nextBoolean() ? 0 : random.nextLong(isSoon ? 3_000 : STEP_MS - 5_000);
            return new Kind(name, library, registers, reaction, delayMs, oneOf(List.of(Supervisor.values())));
        }

        void toItsEnd() {
            planDisturbances();
            if (scenario != Scenario.SERVICES) {
                planJobs();
            }
            planNeighbors();
            site.clients.stream().filter(SimulatedClient::isListening).forEach(client -> atStart.add(client.kind));
            site.start(
                    shares.stream().map(share -> share + "%:" + STEP_MS + "ms").collect(Collectors.joining(",")));
            for (long runMs = 0; site.rollout().isRunning() && violation.isEmpty(); runMs += SimulatedSite.TICK_MS) {
                checkShare();
                applications.keySet().forEach(this::checkSurvival);
                require(runMs < DISTURBED_MS + shares.size() * Rules.STARTUP_MS, "it does not end");
                site.advance(SimulatedSite.TICK_MS);
            }
            Outcome outcome = site.rollout().outcome();
            require(outcome == null || !outcome.text().text().matches(".*(neighbor|:70).*"), "a neighbor is blamed");
            if (isPromoted()) {
                applications.keySet().forEach(this::checkHarm);
            }
        }

        boolean isPromoted() {
            Outcome outcome = site.rollout().outcome();
            return outcome != null && outcome.kind() == Outcome.Kind.PROMOTED;
        }

        private void checkHarm(Kind kind) {
            // A client that has deregistered, and that a deployment then stops, has shut down like any other.
            boolean isOrderly =
                    kind.reaction().isOrderly() || (kind.reaction() == Reaction.DEREGISTERS && deployed.contains(kind));
            // The first exit of a lone client passes for the end of a job, and only the next one is an early exit.
            int toleratedExits = applications.getOrDefault(kind, 0) == 1 && !kind.registers() ? 2 : 1;
            long harmed = count(site.victims, kind) - (isOrderly ? toleratedExits : 0);
            long exposed = count(site.exposed, kind);
            require(
                    harmed * 10 <= exposed && (harmed == 0 || kind.reaction() != Reaction.REJECTS),
                    "harmful content is promoted");
        }

        /** A deployment ends clients too, and some harm does not show in a canary. */
        private void checkSurvival(Kind kind) {
            if (applications.getOrDefault(kind, 0) > 1
                    && site.affectedPercent == 100
                    && kind.reaction() != Reaction.CRASHES_TOGETHER
                    && !deployed.contains(kind)) {
                require(
                        site.clients.stream()
                                .anyMatch(client -> client.kind.equals(kind) && !site.victims.contains(client)),
                        "an application has lost all of its clients");
            }
        }

        private void planNeighbors() {
            site.hasNeighbors = seed % 4 < 2;
            if (site.hasNeighbors) {
                plan(
                        new SplittableRandom(seed).nextLong(DISTURBED_MS),
                        "neighbors fail",
                        () -> site.areNeighborsHealthy = false);
            }
        }

        /** Each job may be running as the rollout starts. */
        private void planJobs() {
            for (int index = random.nextInt(3); index > 0; index--) {
                Kind job = new Kind(
                        "job" + index, oneOf(List.of(Library.values())), false, Reaction.WORKS, 0, Supervisor.NONE);
                long runMs = site.startupMs + 5_000 + random.nextLong(40_000);
                long periodMs = runMs + oneOf(List.of(5_000L, 60_000L, 180_000L));
                if (random.nextBoolean()) {
                    site.schedule(job, runMs, periodMs);
                } else {
                    plan(random.nextLong(periodMs), job.name(), () -> site.schedule(job, runMs, periodMs));
                }
            }
        }

        private static long count(Collection<SimulatedClient> clients, Kind kind) {
            return clients.stream().filter(client -> client.kind.equals(kind)).count();
        }

        private void checkShare() {
            if (site.rollout().progress().step() != step) {
                require(site.nowMs - stepBeganMs >= STEP_MS, "a step was too short");
                step = site.rollout().progress().step();
                stepBeganMs = site.nowMs;
                applications.forEach((kind, size) -> allowed.merge(
                        kind,
                        Math.max(1, Math.max(size, count(site.clients, kind)) * shares.get(step) / 100),
                        Math::max));
            }
            if (shares.get(step) == 100) {
                return;
            }
            // A client that has lost its place keeps the content until its server can tell it.
            List<SimulatedClient> reached = site.reached().stream()
                    .filter(client -> site.rollout().progress().reaches(client.identity()))
                    .toList();
            // A starting client without a name may take a place of another application of its user.
            List<SimulatedClient> identified = reached.stream()
                    .filter(client -> client.isSdk() || site.hasUserPerApplication || !client.hasStartedWithIt)
                    .toList();
            allowed.forEach((kind, share) -> require(count(identified, kind) <= share, "the share is exceeded"));
            applications.forEach((kind, size) -> require(
                    size == 1 || !isGood || deployed.contains(kind) || count(reached, kind) < size,
                    "a whole application has the content"));
            long chosen = atStart.stream()
                    .distinct()
                    .mapToLong(kind -> count(identified, kind))
                    .sum();
            require(
                    step > 0 || shares.get(0) > 50 || atStart.size() < 2 || chosen < atStart.size(),
                    "the first step has reached all clients");
        }

        /** Outages overlap with each other and with deployments. No client stays away for long on its own. */
        private void planDisturbances() {
            for (long atMs = random.nextLong(60_000); atMs < DISTURBED_MS; atMs += random.nextLong(160_000)) {
                long downMs = 1_000 + random.nextLong(15_000);
                switch (random.nextInt(site.servers() == 1 ? 3 : 4)) {
                    case 0 -> plan(atMs, "server restart", () -> site.restartServer(3 * downMs));
                    case 1 -> plan(atMs, "proxy restart", () -> site.restartProxy(downMs));
                    case 2 -> plan(atMs, "reconnects", () -> reconnectSome(downMs));
                    default ->
                        plan(atMs, "partition", () -> site.partition(random.nextInt(site.servers()), 4 * downMs));
                }
            }
            for (Kind kind : applications.keySet()) {
                if (kind.reaction().needsStart() || random.nextInt(3) == 0) {
                    Strategy strategy = oneOf(List.of(Strategy.values()));
                    plan(random.nextLong(DISTURBED_MS), strategy + " of " + kind.name(), () -> deploy(kind, strategy));
                }
            }
        }

        private void reconnectSome(long downMs) {
            for (SimulatedClient client : site.clients) {
                if (random.nextInt(3) == 0) {
                    site.disconnect(client, oneOf(List.of(End.BROKEN, End.BY_SERVER)), random.nextLong(downMs));
                }
            }
        }

        private enum Strategy {
            IN_PLACE,
            STOP_FIRST,
            START_FIRST
        }

        private void deploy(Kind kind, Strategy strategy) {
            deployed.add(kind);
            long atMs = 0;
            for (SimulatedClient old : site.clients.stream()
                    .filter(client -> client.kind.equals(kind))
                    .toList()) {
                long gapMs = 1_000 + random.nextLong(4_000);
                site.after(atMs, () -> {
                    if (strategy == Strategy.START_FIRST) {
                        site.launch(kind, 1);
                        site.after(site.startupMs + gapMs, () -> site.stop(old, End.ORDERLY));
                    } else if (site.stop(old, End.ORDERLY)) {
                        site.after(
                                gapMs,
                                () -> site.launch(
                                        kind, strategy == Strategy.IN_PLACE ? old.address : site.newAddress()));
                    }
                });
                atMs += gapMs + site.startupMs;
            }
        }

        private void plan(long atMs, String name, Runnable event) {
            site.after(atMs, () -> {
                events.add(site.nowMs + " " + name);
                event.run();
            });
        }

        private <T> T oneOf(List<T> choices) {
            return choices.get(random.nextInt(choices.size()));
        }

        private void require(boolean isMet, String problem) {
            if (!isMet && violation.isEmpty()) {
                violation = problem;
                evidence = describe(problem);
            }
        }

        String describe(String problem) {
            return "seed %d at %d: %s; step %d of %s since %d; %s; %s; %s"
                    .formatted(
                            seed,
                            site.nowMs,
                            problem,
                            step,
                            shares,
                            stepBeganMs,
                            new RolloutTexts(site.rollout())
                                    .status(Sentence.of(site.reason))
                                    .text(),
                            applications,
                            events);
        }
    }
}
