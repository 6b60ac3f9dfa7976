// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.proto.v1.ListUnusedRequest;
import io.roster.proto.v1.ListUnusedResponse;
import io.roster.proto.v1.ServiceRef;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.server.ShiftedClocks;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A service counts as unused only for a time in which the server has observed it. */
class UnusedServicesTest extends Sites {

    private final ShiftedClocks clocks = new ShiftedClocks();

    @Test
    void nothingIsUnusedForLongerThanTheServerHasRun() throws IOException {
        Site site = start();
        clocks.skip(Duration.ofDays(2));

        assertThat(unusedFor(site, 30).getUnusedList()).isEmpty();
        assertThat(Duration.ofMillis(unusedFor(site, 30).getKnownMs()).toDays()).isEqualTo(2);
        assertThat(site.roster("unused"))
                .contains("not known yet which services were unused for 30d", "known for the last 2")
                .doesNotContain("reports");
        assertThatThrownBy(() -> site.roster("unused", "--for", "1d"))
                .hasMessageContainingAll("reports", "no subscriber and no query for 1d", "known for the last 2");
    }

    @Test
    void aServiceIsNotUnusedForLongerThanTheServerHasHadIt() throws IOException {
        Site site = start();
        clocks.skip(Duration.ofDays(29));
        site.register("billing", Site.persistent(2));
        clocks.skip(Duration.ofDays(2));

        assertThat(unusedFor(site, 30).getUnusedList())
                .extracting(ServiceRef::getName)
                .containsExactly("reports");
        assertThat(unusedFor(site, 1).getUnusedList())
                .extracting(ServiceRef::getName)
                .containsExactly("billing", "reports");
    }

    @Test
    @Tag("cluster")
    void nothingIsUnusedWhileAMemberDoesNotRespond() {
        List<Site> members = cluster(List.of(Ports.free(), Ports.free(), Ports.free()), Map.of(Setting.LEAVE_GRACE, 0));
        Site asked = members.get(0);
        asked.register("reports", Site.persistent(1));
        ListUnusedRequest request =
                ListUnusedRequest.newBuilder().setUnusedMs(1).build();
        Site.eventually(() -> assertThat(asked.diagnosis().listUnused(request).getUnusedList())
                .hasSize(1));

        members.get(2).close();

        ListUnusedResponse response = asked.diagnosis().listUnused(request);
        assertThat(response.getSilentMembersList()).hasSize(1);
        assertThat(response.getUnusedList()).isEmpty();
    }

    private Site start() throws IOException {
        Site site = opened(new Site(folder, Map.of(), clocks::of));
        site.register("reports", Site.persistent(1));
        return site;
    }

    private static ListUnusedResponse unusedFor(Site site, int days) {
        return site.diagnosis()
                .listUnused(ListUnusedRequest.newBuilder()
                        .setUnusedMs(Duration.ofDays(days).toMillis())
                        .build());
    }
}
