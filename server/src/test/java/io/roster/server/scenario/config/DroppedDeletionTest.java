// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.config;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterators;
import io.roster.proto.v1.ConfigEvent;
import io.roster.proto.v1.ConfigSelector;
import io.roster.proto.v1.WatchConfigsRequest;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.util.Iterator;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Watches learn of a deletion even if the history budget has dropped every trace of it. */
class DroppedDeletionTest extends Sites {

    private static Iterator<ConfigEvent> watch(Site site, long afterRevision) {
        return site.configs()
                .withDeadlineAfter(1, TimeUnit.MINUTES)
                .watch(WatchConfigsRequest.newBuilder()
                        .addSelectors(ConfigSelector.newBuilder().setDataId("orders"))
                        .setAfterRevision(afterRevision)
                        .build());
    }

    private static ConfigEvent nextConfig(Iterator<ConfigEvent> events) {
        return Iterators.tryFind(events, ConfigEvent::hasConfig).get();
    }

    @Test
    void anOpenWatchAndOneThatReturnsBothGetTheRemoval() throws IOException {
        Site site = site("one", Map.of(Setting.CONFIG_HISTORY_BYTES, 1));
        site.publish("orders", "a");
        Iterator<ConfigEvent> open = watch(site, 0);
        long revision = nextConfig(open).getConfig().getRevision();

        site.delete("orders");

        assertThat(site.roster("config", "list", "--deleted")).doesNotContain("orders");
        assertThat(nextConfig(open).getConfig().getRemoved()).isTrue();
        assertThat(nextConfig(watch(site, revision)).getConfig().getRemoved()).isTrue();
    }
}
