// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.rollout;

import static io.roster.server.fixture.server.Site.config;
import static io.roster.server.fixture.server.Site.eventually;
import static io.roster.server.fixture.server.Site.publication;
import static io.roster.server.fixture.server.Site.texts;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.proto.v1.Configuration;
import io.roster.proto.v1.DeleteConfigRequest;
import io.roster.proto.v1.DeleteNamespaceRequest;
import io.roster.proto.v1.EndRolloutRequest;
import io.roster.proto.v1.GetConfigRequest;
import io.roster.proto.v1.GrayRule;
import io.roster.proto.v1.Namespace;
import io.roster.proto.v1.SetNamespaceRequest;
import io.roster.proto.v1.StartRolloutRequest;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** How a rollout meets other features. No client listens, so it stays at its first step. */
class RolloutInteractionsTest extends Sites {

    @Test
    void aNamespaceWithOnlyARolloutCannotBeDeleted() throws IOException {
        Site site = site("site");
        site.operator()
                .setNamespace(SetNamespaceRequest.newBuilder()
                        .setNamespace(Namespace.newBuilder().setId("pr").setName("pr"))
                        .build());
        DeleteNamespaceRequest delete =
                DeleteNamespaceRequest.newBuilder().setId("pr").build();
        start(site, "pr/db");

        assertThatThrownBy(() -> site.operator().deleteNamespace(delete))
                .hasMessageContaining("still has configurations");

        site.delete("pr/db");
        site.operator().deleteNamespace(delete);
    }

    @Test
    void aBetaReleaseLeavesItRunningAndBothAreListedAsGrayVersions() throws IOException {
        Site site = site("site");
        site.publish("db", "stable");
        start(site, "db");

        site.configs()
                .publish(publication("db", "trial")
                        .setGray("beta")
                        .setRule(GrayRule.newBuilder().setAddresses("127.0.0.1"))
                        .build());
        assertThat(site.content("db")).isEqualTo("trial");
        assertThat(site.history("db").getGraysList())
                .extracting(Configuration::getGray)
                .containsExactly("beta", "rollout_100:1h");
        site.configs()
                .delete(DeleteConfigRequest.newBuilder()
                        .setKey(config("db"))
                        .setGray("beta")
                        .build());

        assertThat(site.content("db")).isEqualTo("stable");
        assertThat(site.configs()
                        .get(GetConfigRequest.newBuilder()
                                .setKey(config("db"))
                                .setGray("rollout_100:1h")
                                .build())
                        .getContent())
                .isEqualTo("canary");
    }

    @Tag("server")
    @Tag("gate")
    @Test
    void aMirrorCopiesItsContentOnlyWhenItIsPromoted() throws IOException {
        Site there = site("there");
        Site here = site("here");
        there.publish("theirs", "stable");
        here.publish("ours", "stable");
        here.mirror(Site.Api.ROSTER.at(there.port()));

        start(here, "ours");
        start(there, "theirs");
        eventually(() -> assertThat(texts(here.status().getDifferencesList()))
                .anyMatch(each -> each.contains("rollout_100:1h is not copied")));
        assertThat(here.history("theirs").getVersionsList()).hasSize(1);

        promote(here, "ours");
        promote(there, "theirs");
        there.awaitContent("ours", "canary");
        here.awaitContent("theirs", "canary");
        assertThat(there.history("ours").getVersionsList()).hasSize(2);
        here.awaitEqual();
    }

    private static void start(Site site, String name) {
        site.configs()
                .startRollout(StartRolloutRequest.newBuilder()
                        .setPublish(publication(name, "canary"))
                        .setSteps("100%:1h")
                        .build());
    }

    private static void promote(Site site, String name) {
        site.configs()
                .endRollout(EndRolloutRequest.newBuilder()
                        .setKey(config(name))
                        .setFinish(true)
                        .build());
    }
}
