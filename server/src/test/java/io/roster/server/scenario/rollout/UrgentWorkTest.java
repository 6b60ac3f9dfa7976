// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.rollout;

import static io.roster.server.fixture.server.Site.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.proto.v1.DrainAllRequest;
import io.roster.proto.v1.EndRolloutRequest;
import io.roster.proto.v1.GetRolloutRequest;
import io.roster.proto.v1.InstanceSelector;
import io.roster.proto.v1.RevokeLoginsRequest;
import io.roster.proto.v1.Rollout;
import io.roster.proto.v1.SearchConfigsRequest;
import io.roster.proto.v1.StartRolloutRequest;
import io.roster.server.config.secret.SecretKeys;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.client.JudgingListener;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.security.authentication.UsersText;
import io.roster.server.settings.Setting;
import io.roster.server.worker.FullLanes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Searches and drains that never end, on all members, delay nothing that stops an incident. */
@Tag("server")
class UrgentWorkTest extends Sites {

    private static final String SLOW_LANES = ".*(search|scan|drain|export|import|explanation|graph|overview|backup).*";

    @Test
    void aRollbackAnAbortAndARevocationPassFullLanes() throws IOException {
        List<Site> members = securedCluster();
        Site site = members.get(0);
        for (String name : List.of("rejected", "aborted")) {
            eventually(() -> site.publish(name, "old"));
            opened(new JudgingListener(members.get(1), name, "orders"));
        }
        for (Site member : members) {
            opened(new FullLanes(member.parts().workers(), lane -> lane.matches(SLOW_LANES)));
            assertRejectsSearchesAndDrains(member);
        }

        start(site, "rejected", "bad");
        eventually(() -> assertThat(status(site, "rejected").getReason()).contains("pool is too large"));
        assertThat(status(site, "rejected").getOutcome()).isEqualTo(Rollout.Outcome.OUTCOME_ROLLED_BACK);

        start(site, "aborted", "new");
        Rollout aborted = site.configs()
                .endRollout(EndRolloutRequest.newBuilder()
                        .setKey(Site.config("aborted"))
                        .build());
        assertThat(aborted.getOutcome()).isEqualTo(Rollout.Outcome.OUTCOME_ABORTED);

        site.operator()
                .revokeLogins(RevokeLoginsRequest.newBuilder().setUser("ann").build());

        members.forEach(UrgentWorkTest::assertRejectsSearchesAndDrains);
    }

    private List<Site> securedCluster() throws IOException {
        ApiToken operator = ApiToken.random();
        Path users = new UsersText()
                .user("ann", "read *")
                .token(operator, "operator", "operate *")
                .in(folder.resolve("users.json"));
        Path key = Files.writeString(folder.resolve("token.key"), SecretKeys.newKey());
        List<Site> members = cluster(
                List.of(Ports.free(), Ports.free()),
                Map.of(Setting.USERS, users, Setting.TOKEN_KEY, key, Setting.LEAVE_GRACE, 0));
        members.forEach(member -> member.as(operator));
        return members;
    }

    private static void assertRejectsSearchesAndDrains(Site site) {
        SearchConfigsRequest search =
                SearchConfigsRequest.newBuilder().setText("old").build();
        DrainAllRequest drain = DrainAllRequest.newBuilder()
                .setSelector(InstanceSelector.newBuilder().setIp("127.0.0.9"))
                .build();
        assertThatThrownBy(() -> site.configs().search(search)).hasMessageStartingWith("RESOURCE_EXHAUSTED");
        assertThatThrownBy(() -> site.drains().drain(drain)).hasMessageStartingWith("RESOURCE_EXHAUSTED");
    }

    private static void start(Site site, String name, String content) {
        site.configs()
                .startRollout(StartRolloutRequest.newBuilder()
                        .setPublish(Site.publication(name, content))
                        .setSteps("100%:1h")
                        .build());
    }

    private static Rollout status(Site site, String name) {
        return site.configs()
                .getRollout(
                        GetRolloutRequest.newBuilder().setKey(Site.config(name)).build());
    }
}
