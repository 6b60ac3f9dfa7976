// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.proto.v1.GrayRule;
import io.roster.proto.v1.ListConfigsRequest;
import io.roster.proto.v1.ListDeletedConfigsResponse;
import io.roster.server.fixture.server.ShiftedClocks;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Deleted configurations are listed and can be brought back. */
class DeletedConfigsTest extends Sites {

    @Test
    void onlyDeletedOnesAreListedAndComeBackWithTheirStableContent() throws IOException {
        Site site = site("site");
        for (String name : List.of("first", "kept", "second", "test/other")) {
            site.publish(name, "old");
            site.publish(name, "stable");
        }
        for (String name : List.of("first", "only-gray")) {
            site.configs()
                    .publish(Site.publication(name, "gray")
                            .setGray("trial")
                            .setRule(GrayRule.newBuilder().setTag("trial"))
                            .build());
        }
        List.of("first", "second", "test/other").forEach(site::delete);

        ListConfigsRequest.Builder request =
                ListConfigsRequest.newBuilder().setNamespace("public").setPageSize(1);
        for (String name : List.of("first", "second")) {
            ListDeletedConfigsResponse page = site.configs().listDeleted(request.build());
            assertThat(page.getConfigsList()).singleElement().satisfies(each -> {
                assertThat(each.getDeletion().getKey().getDataId()).isEqualTo(name);
                assertThat(site.roster("config", "get", name, "--revision=" + each.getLastRevision()))
                        .contains("stable");
            });
            request.setPageToken(page.getNextPageToken());
        }
        assertThat(request.getPageToken()).isEmpty();

        site.roster("config", "undelete", "first");
        assertThat(site.content("first")).isEqualTo("stable");
        assertThat(site.roster("config", "list", "--deleted"))
                .contains("second", "other")
                .doesNotContain("first");
        assertThatThrownBy(() -> site.roster("config", "undelete", "kept"))
                .hasMessageContaining("expected: that it does not exist");
        assertThatThrownBy(() -> site.roster("config", "undelete", "never")).hasMessageContaining("not found");
    }

    @Test
    void anOldContentIsKeptForThirtyDaysAfterItsDeletion() throws IOException {
        ShiftedClocks clocks = new ShiftedClocks();
        Site site = opened(new Site(folder, Map.of(), clocks::of));
        List.of("clock", "wanted", "forgotten").forEach(name -> site.publish(name, "old"));
        clocks.skip(Duration.ofDays(100));
        List.of("wanted", "forgotten").forEach(site::delete);
        clocks.skip(Duration.ofDays(29));
        // The history expires with the next change of any configuration.
        site.publish("clock", "day 129");
        site.close();

        Site restarted = opened(new Site(folder, Map.of(), clocks::of));
        restarted.roster("config", "undelete", "wanted");
        assertThat(restarted.content("wanted")).isEqualTo("old");

        clocks.skip(Duration.ofDays(2));
        restarted.publish("clock", "day 131");
        assertThat(restarted.history("forgotten").getVersionsList()).isEmpty();
    }
}
