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
import io.roster.server.config.Rollout.Place;
import io.roster.server.text.Sentence;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Seeded rollouts among server restarts, deployments and reconnects. The oracle counts what the simulated processes have
 * received; it uses only the step number and the outcome of the rollout. {@code -Droster.rollouts=N} runs more seeds.
 */
@Tag("server")
@Tag("gate")
class RolloutSimulationTest {

    private static final int ROLLOUTS = Integer.getInteger("roster.rollouts", 1_000);
    private static final long STEP_MS = 30_000;
    private static final long DISTURBED_MS = 120_000;

    /** An operator looks at a rollout that is still running after this time. */
    private static final long PATIENCE_MS = 600_000;

    private static final List<List<Integer>> SHARES =
            List.of(List.of(5, 25, 100), List.of(10, 50, 100), List.of(1, 100), List.of(30, 90, 100));

    @Test
    void goodContentIsPromotedAndBadContentRolledBackWithinTheShares(@TempDir Path directory) {
        int helped = 0;
        List<String> violations = new ArrayList<>();
        try (ContentStore contents = new ContentStore(directory)) {
            for (int seed = 0; seed < ROLLOUTS; seed++) {
                Run run = new Run(contents, seed);
                try {
                    run.toItsEnd();
                } catch (AssertionError violation) {
                    violations.add(violation.getMessage() + "\n");
                }
                helped += run.neededOperator ? 1 : 0;
            }
        }

        assertThat(violations).isEmpty();
        assertThat(helped)
                .as("rollouts that waited for a client that had ended during an outage")
                .isLessThan(ROLLOUTS / 30);
    }

    private static final class Run {
        private final int seed;
        private final boolean isGood;
        private final Random random;
        private final SimulatedSite site;
        private final List<Integer> shares;
        private final Map<Kind, Integer> applications = new LinkedHashMap<>();
        private final Set<Kind> deployed = new HashSet<>();
        private final List<String> events = new ArrayList<>();
        private boolean neededOperator;

        private int step = -1;
        private long stepBeganMs;
        private int allowed;

        Run(ContentStore contents, int seed) {
            this.seed = seed;
            isGood = seed % 2 == 0;
            random = new Random(new SplittableRandom(seed).nextLong());
            site = new SimulatedSite(contents, oneOf(List.of(1, 1, 3)), random);
            site.checkIntervalMs = oneOf(List.of(2_000L, 3_000L, 5_000L));
            shares = oneOf(SHARES);
            for (int index = random.nextInt(3); index >= 0; index--) {
                applications.put(kind("app" + index, !isGood && index == 0), oneOf(List.of(1, 2, 2, 3, 5, 8, 20)));
            }
            applications.forEach(site::launch);
            site.nowMs += 60_000;
        }

        private Kind kind(String name, boolean isHarmed) {
            Reaction reaction = isHarmed
                    ? oneOf(List.of(
                            Reaction.REJECTS,
                            Reaction.CRASHES,
                            Reaction.CRASHES,
                            Reaction.EXITS,
                            Reaction.TURNS_UNHEALTHY,
                            Reaction.DEREGISTERS))
                    : Reaction.WORKS;
            Library library = reaction == Reaction.REJECTS ? Library.SDK : oneOf(List.of(Library.values()));
            // Nacos clients without a name or a service would all be one application.
            boolean registers = reaction == Reaction.TURNS_UNHEALTHY
                    || reaction == Reaction.DEREGISTERS
                    || !name.equals("app0")
                    || random.nextBoolean();
            return new Kind(
                    name,
                    library,
                    registers,
                    reaction,
                    random.nextBoolean() ? 0 : random.nextLong(STEP_MS),
                    oneOf(List.of(Supervisor.values())));
        }

        void toItsEnd() {
            planDisturbances();
            site.start(
                    shares.stream().map(share -> share + "%:" + STEP_MS + "ms").collect(Collectors.joining(",")));
            for (long runMs = SimulatedSite.TICK_MS; site.rollout().isRunning(); runMs += SimulatedSite.TICK_MS) {
                checkShare();
                require(runMs < 2 * PATIENCE_MS, "it does not end");
                if (runMs == PATIENCE_MS) {
                    neededOperator = true;
                    require(site.reason.contains("exclude it if it is gone"), "it waits without a cause");
                    if (!isGood) {
                        return;
                    }
                    site.rollout().progress().places().stream()
                            .filter(Place::isVacant)
                            .forEach(place -> site.exclude(place.client()));
                }
                site.advance(SimulatedSite.TICK_MS);
            }
            Outcome.Kind outcome =
                    Objects.requireNonNull(site.rollout().outcome()).kind();
            require(outcome == (isGood ? Outcome.Kind.PROMOTED : Outcome.Kind.ROLLED_BACK), "wrong outcome");
            site.advance(SimulatedSite.TICK_MS);
            require(
                    site.clients.stream().allMatch(client -> client.session == null || client.hasNewContent == isGood),
                    "clients keep the wrong content");
        }

        private void checkShare() {
            if (site.rollout().progress().step() != step) {
                require(site.nowMs - stepBeganMs >= STEP_MS, "a step was too short");
                require(site.victims.isEmpty(), "a step passed although it harmed a client");
                step = site.rollout().progress().step();
                stepBeganMs = site.nowMs;
                allowed = Math.max(allowed, Math.max(1, site.clients.size() * shares.get(step) / 100));
            }
            if (shares.get(step) == 100) {
                return;
            }
            List<SimulatedClient> reached = site.reached();
            require(reached.size() <= allowed, "the share is exceeded");
            applications.forEach((kind, size) -> {
                require(
                        size == 1
                                || deployed.contains(kind)
                                || reached.stream()
                                                .filter(client -> client.kind.equals(kind))
                                                .count()
                                        < size,
                        "a whole application has the content");
                if (kind.reaction() == Reaction.CRASHES
                        && kind.supervisor() == Supervisor.NONE
                        && !deployed.contains(kind)) {
                    require(site.victims.size() <= allowed, "the content went on to further victims");
                }
            });
        }

        /** Outages follow each other; deployments overlap with them. */
        private void planDisturbances() {
            for (long atMs = random.nextLong(40_000); atMs < DISTURBED_MS; atMs += 20_000 + random.nextLong(60_000)) {
                long downMs = 1_000 + random.nextLong(15_000);
                switch (random.nextInt(3)) {
                    case 0 -> plan(atMs, "server restart", () -> site.restartServer(3 * downMs));
                    case 1 -> plan(atMs, "proxy restart", () -> site.restartProxy(downMs));
                    default ->
                        plan(
                                atMs,
                                "reconnects",
                                () -> site.clients.stream()
                                        .filter(client -> random.nextInt(3) == 0)
                                        .forEach(client -> site.disconnect(
                                                client,
                                                oneOf(List.of(End.BROKEN, End.BY_SERVER)),
                                                random.nextLong(downMs))));
                }
            }
            for (Kind kind : applications.keySet()) {
                if (random.nextBoolean()) {
                    Strategy strategy = oneOf(List.of(Strategy.values()));
                    plan(random.nextLong(DISTURBED_MS), strategy + " of " + kind.name(), () -> deploy(kind, strategy));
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
                        site.after(gapMs, () -> site.stop(old, End.ORDERLY));
                    } else if (site.stop(old, End.ORDERLY)) {
                        site.after(
                                gapMs,
                                () -> site.launch(
                                        kind, strategy == Strategy.IN_PLACE ? old.address : site.newAddress()));
                    }
                });
                atMs += gapMs;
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
            if (!isMet) {
                throw new AssertionError("seed %d at %d: %s; step %d of %s since %d; %s; %s; %s"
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
                                events));
            }
        }
    }
}
