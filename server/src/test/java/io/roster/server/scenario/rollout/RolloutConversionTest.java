// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.rollout;

import static io.roster.server.fixture.server.Site.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.proto.v1.EndRolloutRequest;
import io.roster.proto.v1.Rollout;
import io.roster.server.config.ConfigAttributes;
import io.roster.server.config.ConfigChange;
import io.roster.server.config.ConfigCommand;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.GrayRule;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A rollout that release 0.3 has stored as a gray version. */
class RolloutConversionTest extends Sites {

    @Test
    void itCanBeEndedOnlyWhenAllMembersHaveResponded() {
        List<Integer> ports = List.of(Ports.free(), Ports.free(), Ports.free());
        List<Site> members = cluster(ports, Map.of());
        Site site = members.get(0);
        members.get(2).close();
        eventually(() -> site.publish("a", "old"));
        long revision = startInTheOldForm(site);
        EndRolloutRequest.Builder end = EndRolloutRequest.newBuilder().setKey(Site.config("a"));

        for (boolean isPromotion : List.of(false, true)) {
            assertThatThrownBy(() ->
                            site.configs().endRollout(end.setFinish(isPromotion).build()))
                    .hasMessageContainingAll("FAILED_PRECONDITION", "when all servers respond");
        }

        opened(member(ports.get(2), ports, Map.of()));
        eventually(() -> {
            Rollout promoted = site.configs().endRollout(end.setFinish(true).build());
            assertThat(promoted.getRevision()).isEqualTo(revision);
        });
        assertThat(site.content("a")).isEqualTo("new");
    }

    private static long startInTheOldForm(Site site) {
        return site.parts()
                .configs()
                .store
                .execute(new ConfigCommand.Publish(
                        new ConfigKey("public", "DEFAULT_GROUP", "a"),
                        "rollout_5:1h_100:1h",
                        new GrayRule(GrayRule.Kind.PERCENT, "5", -1),
                        "new".getBytes(UTF_8),
                        ConfigAttributes.Patch.NONE,
                        ConfigCommand.Condition.NONE,
                        new ConfigChange("ops", "127.0.0.1", "", System.currentTimeMillis())))
                .join();
    }
}
