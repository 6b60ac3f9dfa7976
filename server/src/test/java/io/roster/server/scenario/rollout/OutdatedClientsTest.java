// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.rollout;

import static io.roster.server.fixture.server.Site.eventually;
import static io.roster.server.scenario.rollout.RolloutRequests.problems;
import static io.roster.server.scenario.rollout.RolloutRequests.rollOut;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.proto.v1.EndRolloutRequest;
import io.roster.proto.v1.GetRolloutRequest;
import io.roster.proto.v1.OutdatedClient;
import io.roster.proto.v1.OutdatedClient.Cause;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.client.ReportingWatch;
import io.roster.server.fixture.server.ShiftedClocks;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.loop.Threads;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.security.authentication.UsersText;
import io.roster.server.settings.Setting;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Clients that do not use their current version are named until they do. */
@Tag("commands")
class OutdatedClientsTest extends Sites {

    private static final String PROBLEM = "127.0.0.1 may need a restart to use the current values of a: path";

    private final ShiftedClocks clocks = new ShiftedClocks();

    @ParameterizedTest
    @CsvSource({"abort, old", "promote, new"})
    void theOutcomeWaitsForALateReportButACanaryIsNoProblem(String command, String result) throws Exception {
        Site site = site("site");
        ReportingWatch watch = canary(site);
        needsRestart(site, watch, watch.await("new"));
        assertThat(problems(site, "").hasOutdatedClients()).isFalse();

        var printed =
                CompletableFuture.supplyAsync(() -> site.roster("rollout", command, "a"), Threads.oneEach("command"));
        long revision = watch.await(result);
        assertThat(outcome(site)).containsExactly(Cause.CAUSE_PENDING);
        needsRestart(site, watch, revision);

        assertThat(printed.join()).contains(PROBLEM, "If a client still uses earlier values, restart it");
        assertThat(site.roster("status")).contains(PROBLEM);
        site.configs().acknowledge(watch.report(revision, "no number"));
        assertThat(outcome(site)).containsExactly(Cause.CAUSE_REJECTED);
        site.configs().acknowledge(watch.report(revision, ""));
        assertThat(outcome(site)).isEmpty();
        assertThat(site.roster("status")).doesNotContain("may need a restart");
    }

    @Test
    void aCanaryThatNeverReturnsEndsTheWaitAndBecomesAProblem() throws Exception {
        Site site = opened(new Site(folder, Map.of(), clocks::of));
        ReportingWatch watch = canary(site);
        site.configs().acknowledge(watch.report(watch.await("new"), ""));

        assertThat(site.roster("rollout", "abort", "a", "--json")).contains("OUTCOME_ABORTED", "outdatedClients");

        clocks.jump(Duration.ofDays(-40));
        assertThat(site.roster("status")).contains("127.0.0.1 still has the rolled back content of a");
        site.configs().acknowledge(watch.report(watch.await("old"), ""));
        assertThat(problems(site, "").hasOutdatedClients()).isFalse();
    }

    @Test
    void aClientReportsOnTheRemovalOfAFirstVersion() throws Exception {
        Site site = opened(new Site(folder, Map.of(), clocks::of));
        ReportingWatch watch = new ReportingWatch(site.configs().getChannel(), "a", 1, 0);
        watch.nextEvent();
        rollOut(site, "new");
        site.configs().acknowledge(watch.report(watch.await("new"), ""));
        site.configs()
                .endRollout(
                        EndRolloutRequest.newBuilder().setKey(Site.config("a")).build());
        clocks.jump(Duration.ofMinutes(1));
        eventually(
                () -> assertThat(outcome(site)).as("a client need not report").containsExactly(Cause.CAUSE_PENDING));

        needsRestart(site, watch, 0);
        eventually(() -> assertThat(site.roster("status")).contains(PROBLEM));

        site.configs().acknowledge(watch.report(0, ""));
        assertThat(outcome(site)).isEmpty();
    }

    @Test
    void aLongListIsCut() throws Exception {
        Site site = site("site");
        site.publish("a", "old");
        for (int id = 1; id <= 101; id++) {
            ReportingWatch watch = new ReportingWatch(site.configs().getChannel(), "a", id, 0);
            needsRestart(site, watch, watch.await("old"));
        }

        assertThat(problems(site, "").getOutdatedClients().getClientsList()).hasSize(100);
        assertThat(site.roster("status")).contains("and 81 more");
    }

    @Test
    void anotherMemberNamesAnInheritingClientOnlyToItsOperators() throws Exception {
        ApiToken operator = ApiToken.random();
        ApiToken outsider = ApiToken.random();
        Path users = new UsersText()
                .token(operator, "operator", "operate *")
                .token(outsider, "outsider", "operate public", "write test")
                .in(folder.resolve("users.json"));
        List<Site> members = cluster(List.of(Ports.free(), Ports.free()), Map.of(Setting.USERS, users));
        Site asked = members.get(0).as(operator);
        Site other = members.get(1).as(operator);
        eventually(() -> other.publish("a", "old"));
        other.inherit("test", "public");
        eventually(() -> rollOut(asked, "new"));
        asked.configs()
                .endRollout(
                        EndRolloutRequest.newBuilder().setKey(Site.config("a")).build());
        ReportingWatch watch = new ReportingWatch(other.configs().getChannel(), "test/a", 1, 0);
        needsRestart(other, watch, watch.await("old"));

        eventually(() -> assertThat(outcome(asked)).containsExactly(Cause.CAUSE_NEEDS_RESTART));
        assertThat(problems(asked, "test").getOutdatedClients().getTotal()).isOne();
        assertThat(problems(asked, "public").hasOutdatedClients()).isFalse();
        assertThat(problems(asked.as(outsider), "").hasOutdatedClients()).isFalse();
        assertThat(outcome(asked)).isEmpty();
        other.close();
        assertThat(problems(asked, "").getOutdatedClients().getSilentMembersList())
                .hasSize(1);
    }

    private static ReportingWatch canary(Site site) throws InterruptedException {
        site.publish("a", "old");
        ReportingWatch watch = new ReportingWatch(site.configs().getChannel(), "a", 1, 0);
        site.configs().acknowledge(watch.report(watch.await("old"), ""));
        rollOut(site, "new");
        return watch;
    }

    private static void needsRestart(Site site, ReportingWatch watch, long revision) {
        site.configs()
                .acknowledge(watch.report(revision, "").toBuilder()
                        .addRestartProperties("path")
                        .build());
    }

    private static List<Cause> outcome(Site site) {
        var request = GetRolloutRequest.newBuilder()
                .setKey(Site.config("a"))
                .setOutdatedClients(true)
                .build();
        return site.configs().getRollout(request).getOutdatedClients().getClientsList().stream()
                .map(OutdatedClient::getCause)
                .toList();
    }
}
