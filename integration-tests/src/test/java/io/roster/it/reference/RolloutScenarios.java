// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.reference;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.roster.it.fixture.server.RosterProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Canary rollouts to eight applications behind the load balancer. The server of most of them is killed midway. */
@OnReferenceDeployment
class RolloutScenarios {

    private static final String STABLE = "environment=test";
    private static final String BAD = "pool=9999999";
    private static final String GOOD = "pool=20";

    @TempDir
    Path folder;

    @BeforeEach
    void addApplications(ReferenceDeployment site) throws IOException {
        Namespace test = site.test();
        test.start(Stream.of("orders", "orders", "billing", "billing")
                .map(name -> test.add(name, name, Zone.B, Library.GO))
                .toList());
        test.awaitLists();
        test.awaitConfig(STABLE);
        test.awaitConnected();
    }

    @Test
    void aContentThatCrashesAnApplicationStaysWithinItsShareAndIsRolledBack(ReferenceDeployment site) throws Exception {
        Namespace test = site.test();
        try (RosterProcess command = start(site, BAD, "25%:1h,100%:1h")) {
            List<Application> canaries = awaitCanaries(test, BAD);
            killAndRestartServer(site);
            long healthyMs = status(site).path("healthyMs").asLong();
            Wait.until(
                    "a step that goes on", () -> status(site).path("healthyMs").asLong() > healthyMs + 1_000);

            // As under a supervisor, the application crashes and starts again.
            Application crashing = canaries.stream()
                    .max(Comparator.comparing(Application::library))
                    .orElseThrow();
            crashing.kill();
            test.start(List.of(crashing));

            assertThat(command.exitCode()).as("%s", command.output()).isEqualTo(3);
            assertThat(String.join("\n", command.output()))
                    .contains("Rolled back", crashing.service(), "counts as a crash");
            test.awaitConfig(STABLE);
            assertThat(reached(test, BAD)).isSubsetOf(canaries);
        }
    }

    @Test
    void aGoodContentStaysWithinItsShareAndIsPromoted(ReferenceDeployment site) throws Exception {
        Namespace test = site.test();
        try (RosterProcess command = start(site, GOOD, "25%:8s,100%:1s")) {
            List<Application> canaries = awaitCanaries(test, GOOD);
            // The pause keeps the step however long the restart takes. Failures would still roll it back.
            site.api().call("Config/PauseRollout", request());
            killAndRestartServer(site);

            assertThat(awaitCanaries(test, GOOD)).isEqualTo(canaries);
            assertThat(site.roster("config", "get", ApplicationProgram.CONFIG, "-n", "test"))
                    .isEqualTo(STABLE);
            site.roster("rollout", "resume", ApplicationProgram.CONFIG, "-n", "test");

            assertThat(command.exitCode()).as("%s", command.output()).isZero();
            assertThat(status(site).path("outcome").asText()).isEqualTo("OUTCOME_PROMOTED");
            test.awaitConfig(GOOD);
            assertThat(test.applications())
                    .allSatisfy(each -> assertThat(each.configs()).containsOnlyOnce(GOOD));
            assertThat(test.failedCalls()).isEmpty();
        }
    }

    private RosterProcess start(ReferenceDeployment site, String content, String steps) throws IOException {
        Path file = Files.writeString(folder.resolve("content"), content);
        return site.startRoster(
                "rollout", "start", ApplicationProgram.CONFIG, file.toString(), "-n", "test", "--steps", steps);
    }

    /** A quarter of each application: one of its four clients. */
    private static List<Application> awaitCanaries(Namespace test, String content) {
        Wait.until("the first step", () -> reached(test, content).size() >= 2);
        List<Application> canaries = reached(test, content);
        assertThat(canaries).extracting(Application::service).containsExactlyInAnyOrder("orders", "billing");
        return canaries;
    }

    /** The running applications that have ever received a content. */
    private static List<Application> reached(Namespace test, String content) {
        return test.applications().stream()
                .filter(each -> each.configs().contains(content))
                .toList();
    }

    private static void killAndRestartServer(ReferenceDeployment site) throws Exception {
        site.servers().kill(Zone.B.nearestServer());
        // A starting server would take the CPU from the clients during their grace period.
        for (Namespace each : List.of(site.prod(), site.test())) {
            each.applications().forEach(each::awaitRegistered);
        }
        site.servers().start(Zone.B.nearestServer());
        site.test().awaitConnected();
    }

    private static JsonNode status(ReferenceDeployment site) {
        return site.api().call("Config/GetRollout", request());
    }

    private static String request() {
        return "{key: {namespace: 'test', dataId: '%s'}}".formatted(ApplicationProgram.CONFIG);
    }
}
