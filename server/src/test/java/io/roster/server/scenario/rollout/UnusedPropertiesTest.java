// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.rollout;

import static io.roster.server.fixture.server.Site.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.proto.v1.AcknowledgeConfigRequest;
import io.roster.proto.v1.EndRolloutRequest;
import io.roster.proto.v1.GetConfigDeliveryRequest;
import io.roster.proto.v1.GetRolloutRequest;
import io.roster.proto.v1.Rollout;
import io.roster.server.cli.command.ClientCommands;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.client.ReportingWatch;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.loop.Threads;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.security.authentication.UsersText;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What operators see of overridden properties, and of restarts that a rollout has not caused. */
@Tag("commands")
@Tag("gate")
class UnusedPropertiesTest extends Sites {

    private static final String WARNING =
            "value of limit was not tested in an unnamed application, because env overrides it";

    private final StringWriter printed = new StringWriter();

    @Test
    void aPublishAndTheListenersNameThePropertyAndItsSource() throws Exception {
        Site site = site("one", Map.of());
        ReportingWatch watch = watch(site, "a");
        var command = run(site, "config put a FILE --wait");

        site.configs().acknowledge(overriding(watch).build());

        assertThat(command.join()).isZero();
        assertThat(run(site, "config listeners a").join()).isZero();
        assertThat(printed.toString())
                .contains("In 1 listener, limit is overridden by env", "applied; limit is overridden by env");
    }

    @Test
    void theWaitingCommandWarnsDuringTheStepAndInTheOutcome() throws Exception {
        Site site = site("one", Map.of());
        ReportingWatch watch = watch(site, "a");
        var command = run(site, "rollout start a FILE --steps 50%:1h,100%:1h");
        var report = overriding(watch);
        site.configs().acknowledge(watch.report(report.getRevision(), ""));
        eventually(() -> assertThat(printed.toString()).contains("1 applied it"));

        site.configs().acknowledge(report.build());

        eventually(() -> assertThat(printed.toString()).containsPattern("50 %.*" + WARNING));
        assertThat(status(site).getReason()).as("it is not waiting").isEmpty();
        promote(site);
        site.configs().acknowledge(overriding(watch).build());
        assertThat(command.join()).isZero();
        assertThat(printed.toString()).contains("The " + WARNING + "; finished by an operator");
    }

    @Test
    void anInheritedRestartIsNeitherAwaitedNorUntested() throws Exception {
        Site site = site("one", Map.of());
        ReportingWatch watch = watch(site, "a");
        assertThat(run(site, "rollout start a FILE --steps 100%:1s --require-start --detach")
                        .join())
                .isZero();

        site.configs()
                .acknowledge(watch.report(watch.await("new"), "").toBuilder()
                        .addRestartProperties("port")
                        .setRestartInherited(true)
                        .build());

        eventually(() -> assertThat(status(site).getReason()).isEqualTo("the only client stayed healthy for 1s"));
    }

    @Test
    void anotherMemberShowsBothFactsButNamesOnlyToOperatorsOfTheClient() throws Exception {
        ApiToken operator = ApiToken.random();
        ApiToken outsider = ApiToken.random();
        Path users = new UsersText()
                .token(operator, "operator", "operate *")
                .token(outsider, "outsider", "operate public", "write test")
                .in(folder.resolve("users.json"));
        List<Site> members = cluster(List.of(Ports.free(), Ports.free()), Map.of(Setting.USERS, users));
        Site asked = members.get(0).as(operator);
        Site other = members.get(1).as(operator);
        eventually(() -> other.inherit("test", "public"));
        ReportingWatch watch = watch(other, "test/a");
        RolloutRequests.rollOut(other, "new");

        asked.configs()
                .acknowledge(overriding(watch)
                        .addRestartProperties("port")
                        .setRestartInherited(true)
                        .build());

        eventually(() -> assertThat(status(asked).getUntested()).contains("limit", "env"));
        assertThat(status(asked).getApplied()).isOne();
        assertThat(RolloutRequests.problems(asked, "test").getOutdatedClients().getTotal())
                .isOne();
        assertThat(status(asked.as(outsider)).toString())
                .contains("some values were not tested")
                .doesNotContain("limit");
        assertThat(promote(asked).toString())
                .contains("some values were not tested")
                .doesNotContain("limit");
        assertThat(status(asked.as(operator)).getReason()).startsWith("the value of limit was not tested");

        asked.configs().acknowledge(overriding(watch).build());
        var delivery =
                GetConfigDeliveryRequest.newBuilder().setKey(Site.config("a")).build();
        eventually(() -> assertThat(asked.configs().getDelivery(delivery).getOverriddenPropertiesList())
                .hasSize(1));
        assertThat(asked.as(outsider).configs().getDelivery(delivery).getOverriddenPropertiesList())
                .isEmpty();
    }

    private static ReportingWatch watch(Site site, String name) throws InterruptedException {
        site.publish("a", "old");
        ReportingWatch watch = new ReportingWatch(site.configs().getChannel(), name, 1, 0);
        watch.await("old");
        return watch;
    }

    private static AcknowledgeConfigRequest.Builder overriding(ReportingWatch watch) throws InterruptedException {
        return watch.report(watch.await("new"), "").toBuilder().putOverriddenProperties("limit", "env");
    }

    private static Rollout status(Site site) {
        return site.configs()
                .getRollout(
                        GetRolloutRequest.newBuilder().setKey(Site.config("a")).build());
    }

    private static Rollout promote(Site site) {
        return site.configs()
                .endRollout(EndRolloutRequest.newBuilder()
                        .setKey(Site.config("a"))
                        .setFinish(true)
                        .build());
    }

    private CompletableFuture<Integer> run(Site site, String line) throws IOException {
        Path file = Files.writeString(folder.resolve("new"), "new");
        List<String> words = Stream.of((line + " --server=127.0.0.1:" + site.port()).split(" ", -1))
                .map(word -> word.replace("FILE", file.toString()))
                .toList();
        PrintWriter out = new PrintWriter(printed);
        return CompletableFuture.supplyAsync(
                        () -> ClientCommands.run(words.get(0) + ' ' + words.get(1), words, out, out),
                        Threads.oneEach("command"))
                .orTimeout(2, TimeUnit.MINUTES);
    }
}
