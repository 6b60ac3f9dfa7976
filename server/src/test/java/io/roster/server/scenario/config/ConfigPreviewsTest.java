// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.proto.v1.Configuration;
import io.roster.proto.v1.ExistingConfigs;
import io.roster.proto.v1.ExportConfigsRequest;
import io.roster.proto.v1.GetConfigRequest;
import io.roster.proto.v1.GrayRule;
import io.roster.proto.v1.ImportConfigsRequest;
import io.roster.proto.v1.ImportConfigsResponse;
import io.roster.proto.v1.ListConfigListenersRequest;
import io.roster.proto.v1.StartRolloutRequest;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The calls behind the previews of an import and of a copy to another namespace. */
class ConfigPreviewsTest extends Sites {

    @Test
    void anImportLosesNoChangeSinceItsDryRun() throws IOException {
        Site site = site("site");
        List.of("a", "b").forEach(name -> site.publish(name, "exported"));
        var export = ExportConfigsRequest.newBuilder().addNames("DEFAULT_GROUP/a");
        var request = ImportConfigsRequest.newBuilder()
                .setNamespace("prod")
                .setArchive(site.configs().export(export.build()).getArchive())
                .setExisting(ExistingConfigs.EXISTING_CONFIGS_REPLACE);
        ImportConfigsRequest dryRun = request.clone().setCheckOnly(true).build();
        List<Runnable> changes = List.of(
                () -> site.publish("prod/a", "added"),
                () -> site.publish("prod/a", "changed"),
                () -> site.delete("prod/a"),
                () -> site.configs()
                        .startRollout(StartRolloutRequest.newBuilder()
                                .setPublish(Site.publication("prod/a", "canary"))
                                .build()));

        for (Runnable change : changes) {
            request.setExpectedPlan(site.configs().import_(dryRun).getPlan());
            change.run();
            assertThatThrownBy(() -> site.configs().import_(request.build())).hasMessageStartingWith("ABORTED");
        }

        ImportConfigsResponse preview = site.configs().import_(dryRun);
        assertThat(preview.getConfigsList()).singleElement().matches(each -> each.getEndsRollout());
        site.publish("prod/b", "unrelated");
        site.configs().import_(request.setExpectedPlan(preview.getPlan()).build());
        assertThat(site.content("prod/a")).isEqualTo("exported");
        assertThatThrownBy(() -> site.configs()
                        .export(export.addNames("DEFAULT_GROUP/gone").build()))
                .hasMessageContaining("DEFAULT_GROUP/gone does not exist");
    }

    @Test
    void inheritanceIsNamedInBothDirections() throws IOException {
        Site site = site("site");
        site.publish("a", "stable");
        site.configs()
                .publish(Site.publication("a", "gray")
                        .setGray("trial")
                        .setRule(GrayRule.newBuilder().setPercent(100))
                        .build());
        site.inherit("test", "public");
        site.inherit("feature", "test");
        site.inherit("own", "test");
        site.publish("own/a", "own");

        var get = GetConfigRequest.newBuilder().setKey(Site.config("test/a")).setStable(true);
        assertThat(site.configs().get(get.build()))
                .returns("stable", Configuration::getContent)
                .returns("public", Configuration::getInheritedFrom);
        assertThatThrownBy(() -> site.configs().get(get.setDecrypt(true).build()))
                .hasMessageStartingWith("INVALID_ARGUMENT");
        var listeners = ListConfigListenersRequest.newBuilder().setKey(Site.config("test/a"));
        assertThat(site.configs().listListeners(listeners.build()).getInheritingNamespacesList())
                .containsExactly("feature");
    }
}
