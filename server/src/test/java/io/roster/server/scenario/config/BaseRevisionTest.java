// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.proto.v1.GetConfigRequest;
import io.roster.proto.v1.GrayRule;
import io.roster.proto.v1.PublishConfigRequest;
import io.roster.proto.v1.StartRolloutRequest;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A content that was made from a stable version, but does not replace it. */
@Tag("server")
@Tag("gate")
class BaseRevisionTest extends Sites {

    @Test
    void aStaleBaseIsRejectedForAnOverrideARolloutAndAGrayVersion() throws IOException {
        Site site = inheritingSite();
        PublishConfigRequest.Builder draft =
                Site.publication("test/app", "mine").setExpectedRevision(0).setBaseRevision(1);
        PublishConfigRequest override = draft.build();
        StartRolloutRequest rollout =
                StartRolloutRequest.newBuilder().setPublish(draft).build();
        draft.setGray("trial").setRule(GrayRule.newBuilder().setPercent(100));

        String stale = "ABORTED: configuration test/DEFAULT_GROUP/app has revision 2 (expected: 1)";
        assertThatThrownBy(() -> site.configs().publish(override)).hasMessageStartingWith(stale);
        assertThatThrownBy(() -> site.configs().startRollout(rollout)).hasMessageStartingWith(stale);
        assertThatThrownBy(() -> site.configs().publish(draft.build())).hasMessageStartingWith(stale);
        assertThat(site.history("test/app").getVersionsList()).isEmpty();

        site.configs().publish(draft.setBaseRevision(2).build());
        assertThat(site.content("test/app")).isEqualTo("mine");
    }

    @Test
    void onlyTheInheritedVersionOfAnAncestorCanBeRead() throws IOException {
        Site site = inheritingSite();
        GetConfigRequest.Builder get = GetConfigRequest.newBuilder()
                .setKey(Site.publication("test/app", "").getKey());

        assertThat(site.history("test/app").getInherited())
                .isEqualTo(site.history("app").getVersions(0));
        assertThat(site.configs().get(get.setRevision(2).build()).getContent()).isEqualTo("second");
        assertThatThrownBy(() -> site.configs().get(get.setRevision(1).build())).hasMessageStartingWith("NOT_FOUND");

        site.publish("test/app", "own");
        assertThat(site.history("test/app").hasInherited()).isFalse();
        assertThatThrownBy(() -> site.configs().get(get.setRevision(2).build())).hasMessageStartingWith("NOT_FOUND");
    }

    @Test
    void anOverrideNamesTheNearestAncestorWithAVersion() throws IOException {
        Site site = inheritingSite();
        site.inherit("preview", "test");
        site.publish("preview/app", "own");
        assertThat(site.history("app").getOverriddenNamespace()).isEmpty();
        assertThat(site.history("test/app").getOverriddenNamespace()).isEmpty();
        assertThat(site.history("preview/app").getOverriddenNamespace()).isEqualTo("public");

        site.publish("test/app", "nearer");
        assertThat(site.history("preview/app").getOverriddenNamespace()).isEqualTo("test");
    }

    private Site inheritingSite() throws IOException {
        Site site = site("site");
        site.publish("app", "first");
        site.publish("app", "second");
        site.inherit("test", "public");
        return site;
    }
}
