// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.rollout;

import static io.roster.server.fixture.server.Site.eventually;
import static io.roster.server.scenario.rollout.RolloutRequests.problems;
import static io.roster.server.scenario.rollout.RolloutRequests.rollOut;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.Resources;
import io.roster.server.fixture.client.ProxiedProgram;
import io.roster.server.fixture.server.ShiftedClocks;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.security.authentication.UsersText;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An automatic rollback is a problem for a while, and each outcome is counted once. */
@Tag("commands")
class RecentRollbacksTest extends Sites {

    private static final String NO_ROLLBACK = "roster_last_rollback_timestamp_seconds 0";

    @Test
    void aRollbackOutlastsARestartWithoutBeingCountedAgainUntilTheNextPublish() throws IOException {
        Site first = rollBack(site("site"));
        eventually(() -> assertThat(metrics(first)).contains(counted("rolled-back", 1)));
        first.close();

        Site site = site("site");
        eventually(() -> assertThat(site.roster("status"))
                .contains("of a was rolled back at 100 %: a client rejected the content"));
        assertThat(site.roster("config", "history", "a")).contains("a client rejected the content");
        assertThat(metrics(site)).contains(counted("rolled-back", 0)).doesNotContain(NO_ROLLBACK);
        assertThat(problems(site, "other").hasRollbacks()).isFalse();

        site.publish("a", "fixed");
        assertThat(problems(site, "").hasRollbacks()).isFalse();
        assertThat(metrics(site)).contains(NO_ROLLBACK);
    }

    @Test
    void aRollbackIsShownForADayOrUntilADeletion() throws IOException {
        ShiftedClocks clocks = new ShiftedClocks();
        Site site = rollBack(opened(new Site(folder, Map.of(), clocks::of)));

        clocks.jump(Duration.ofHours(25));
        assertThat(problems(site, "").hasRollbacks()).isFalse();
        clocks.jump(Duration.ofHours(-2));
        assertThat(problems(site, "").hasRollbacks()).isTrue();
        site.delete("a");
        assertThat(problems(site, "").hasRollbacks()).isFalse();
    }

    @Test
    void onlyReadersOfTheConfigurationSeeIt() throws IOException {
        rollBack(site("site")).close();
        ApiToken reader = ApiToken.random();
        ApiToken outsider = ApiToken.random();
        Path users = new UsersText()
                .token(reader, "reader", "read public")
                .token(outsider, "outsider", "operate test")
                .in(folder.resolve("users.json"));
        Site site = site("site", Map.of(Setting.USERS, users));

        eventually(
                () -> assertThat(problems(site.as(reader), "").hasRollbacks()).isTrue());
        assertThat(problems(site.as(outsider), "").hasRollbacks()).isFalse();
    }

    @Test
    void anOperatorsDecisionIsCountedButIsNoProblem() throws IOException {
        Site site = site("site");
        for (String command : List.of("promote", "abort", "abort")) {
            rollOut(site, command);
            site.roster("rollout", command, "a");
        }

        assertThat(metrics(site)).contains(counted("promoted", 1), counted("aborted", 2), counted("rolled-back", 0));
        assertThat(problems(site, "").hasRollbacks()).isFalse();
    }

    private static Site rollBack(Site site) {
        site.publish("a", "old");
        new ProxiedProgram("a", "orders", "127.0.1.1", "bad").connect(site);
        rollOut(site, "bad");
        eventually(() ->
                assertThat(problems(site, "public").getRollbacks().getTotal()).isOne());
        return site;
    }

    private static String counted(String outcome, int count) {
        return "roster_rollout_outcomes_total{outcome=\"" + outcome + "\"} " + count;
    }

    private static String metrics(Site site) {
        try {
            return Resources.toString(
                    URI.create("http://127.0.0.1:" + site.port() + "/metrics").toURL(), StandardCharsets.UTF_8);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
