// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.rollout;

import static io.roster.server.fixture.server.Site.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.proto.v1.GetRolloutRequest;
import io.roster.proto.v1.Rollout;
import io.roster.proto.v1.StartRolloutRequest;
import io.roster.server.fixture.client.Program;
import io.roster.server.fixture.server.ShiftedClocks;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The wall clock jumps during a rollout. */
@Tag("server")
class RolloutClockTest extends Sites {

    private final ShiftedClocks clocks = new ShiftedClocks();

    @ParameterizedTest
    @ValueSource(longs = {40, -40})
    void aJumpNeitherEndsNorStopsAStep(long days) throws IOException {
        Site site = startRollout("100%:1h");
        eventually(() -> assertThat(status(site).getHealthyMs()).isPositive());

        jump(site, days);
        long healthyMs = status(site).getHealthyMs();

        eventually(() -> assertThat(status(site).getHealthyMs()).isGreaterThan(healthyMs + 1_500));
        assertThat(status(site).getState()).isEqualTo(Rollout.State.STATE_RUNNING);
    }

    @ParameterizedTest
    @ValueSource(longs = {40, -40})
    void aRolloutAfterACorrectionIsPromotedWithTheTimeOfDay(long days) throws IOException {
        Site site = startRollout("100%:4s");

        jump(site, days);
        jump(site, -days);

        eventually(() -> assertThat(status(site).getState()).isEqualTo(Rollout.State.STATE_FINISHED));
        assertThat(site.contents("a")).containsExactly("old", "new");
        assertThat(site.history("a").getVersions(0).getChangedAtMs()).isLessThanOrEqualTo(System.currentTimeMillis());
    }

    private Site startRollout(String steps) throws IOException {
        Site site = opened(new Site(folder, Map.of(), clocks::of));
        site.publish("a", "old");
        opened(new Program(site, "127.0.1.1", "orders")).watches("a", "deadly");
        site.configs()
                .startRollout(StartRolloutRequest.newBuilder()
                        .setPublish(Site.publication("a", "new"))
                        .setSteps(steps)
                        .build());
        return site;
    }

    private void jump(Site site, long days) {
        clocks.jump(Duration.ofDays(days));
        eventually(
                () -> assertThat(site.roster("status")).contains("jumped 40 days " + (days > 0 ? "forward" : "back")));
    }

    private static Rollout status(Site site) {
        return site.configs()
                .getRollout(
                        GetRolloutRequest.newBuilder().setKey(Site.config("a")).build());
    }
}
