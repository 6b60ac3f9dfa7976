// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.protocol;

import static io.roster.server.fixture.client.EurekaRequests.instance;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.roster.proto.v1.GetServerRequest;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.client.EurekaRequests;
import io.roster.server.fixture.client.Peer;
import io.roster.server.fixture.server.ShiftedClocks;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A Eureka client names only its instance's ID, and may send each request to another server. */
@Tag("cluster")
class EurekaFailoverTest extends Sites {

    private static final Map<Setting, Object> SETTINGS = Map.of(
            Setting.EUREKA_NAMESPACE,
            "public",
            Setting.WARM_START,
            true,
            Setting.LEAVE_GRACE,
            0,
            Setting.ACK_LEVEL,
            "all");

    @Test
    void eachRequestWorksOnAnyMemberAlsoAfterAFailover() {
        List<Site> members = cluster(List.of(Ports.free(), Ports.free(), Ports.free()), SETTINGS);
        List<EurekaRequests> at = members.stream().map(EurekaRequests::to).toList();
        at.get(0).register(instance("orders", "a", 1).put("vipAddress", "shop"));
        at.get(0).register(instance("orders", "moved", 2));
        assertThat(at.stream().map(each -> each.status("PUT /apps/ORDERS/a"))).containsOnly(200);

        at.get(1).register(instance("orders", "moved", 3));
        assertThat(at.get(2).status("PUT /apps/ORDERS/moved/status?value=OUT_OF_SERVICE"))
                .isEqualTo(200);
        at.get(1).register(instance("orders", "moved", 3));
        Site.eventually(() -> assertThat(at)
                .allSatisfy(each -> assertThat(each.list("/apps/ORDERS"))
                        .containsExactly("ORDERS a UP", "ORDERS moved OUT_OF_SERVICE")));
        members.forEach(each -> each.awaitPorts("shop", 1));
        members.forEach(each -> each.awaitPorts("orders"));
        assertThat(at.get(0).status("DELETE /apps/ORDERS/moved")).isEqualTo(200);

        members.get(0).close();
        assertThat(at.get(1).status("PUT /apps/ORDERS/a?lastDirtyTimestamp=1000"))
                .isEqualTo(200);
        assertThat(at.get(2).status("PUT /apps/ORDERS/a?lastDirtyTimestamp=1000"))
                .isEqualTo(200);
        Site.eventually(() -> assertThat(at.get(2).list("/apps")).containsExactly("ORDERS a UP"));
        assertThat(at.get(2).status("DELETE /apps/ORDERS/a")).isEqualTo(200);
        Site.eventually(() -> assertThat(at.get(1).list("/apps")).isEmpty());
    }

    @Test
    void aHeartbeatWorksAfterARestart() throws IOException {
        try (Site first = new Site(folder.resolve("data"), SETTINGS)) {
            EurekaRequests.to(first).register(instance("orders", "a", 1).put("status", "STARTING"));
        }
        Site second = site("data", SETTINGS);

        assertThat(EurekaRequests.to(second).status("PUT /apps/ORDERS/a?lastDirtyTimestamp=1000"))
                .isEqualTo(200);
        assertThat(EurekaRequests.to(second).list("/apps")).containsExactly("ORDERS a STARTING");
        assertThat(second.roster("clients")).contains("eureka");
    }

    @Test
    void aServerThatHasLostItsStateSendsNoListsUntilEachClientHadTimeToReturn() throws IOException {
        ShiftedClocks clocks = new ShiftedClocks();
        Map<Setting, Object> cold =
                Map.of(Setting.EUREKA_NAMESPACE, "public", Setting.WARM_START, false, Setting.STARTUP_GRACE, 1_000);
        Site site = opened(new Site(folder.resolve("data"), cold, clocks::of));
        EurekaRequests eureka = EurekaRequests.to(site);
        assertThat(eureka.status("PUT /apps/ORDERS/a")).isEqualTo(404);
        eureka.register(instance("orders", "a", 1));
        clocks.skip(Duration.ofSeconds(5));

        assertThat(Stream.of("GET /apps", "GET /apps/delta", "GET /vips/orders").map(eureka::status))
                .containsOnly(503);
        assertThat(site.operator()
                        .getServer(GetServerRequest.getDefaultInstance())
                        .getStartupGraceMs())
                .isGreaterThan(1_000);
        clocks.skip(Duration.ofSeconds(30));
        Site.eventually(() -> assertThat(eureka.list("/apps")).containsExactly("ORDERS a UP"));
    }

    @Test
    void theFieldsAndOnlyTheseReachOtherMembersAndOutlastARestart() throws IOException {
        List<Site> members = cluster(List.of(Ports.free(), Ports.free()), SETTINGS);
        String sent = registerCanaryAndForgery(members.get(0));
        assertThat(applications(members.get(1))).isEqualTo(sent);
        assertThat(members.get(1).ports("orders")).containsExactly(2);

        try (Site first = new Site(folder.resolve("alone"), SETTINGS)) {
            assertThat(registerCanaryAndForgery(first)).isEqualTo(sent);
        }
        assertThat(applications(site("alone", SETTINGS)))
                .isEqualTo(sent)
                .contains("i-0abc", "canary")
                .doesNotContain("forged");
    }

    private static String registerCanaryAndForgery(Site site) {
        ObjectNode canary = instance("orders", "a", 1).put("vipAddress", "canary");
        canary.putObject("dataCenterInfo")
                .put("name", "Amazon")
                .putObject("metadata")
                .put("instance-id", "i-0abc");
        EurekaRequests.to(site).register(canary);
        Peer.at("127.0.0.1")
                .http(
                        site.port(),
                        "POST /nacos/v1/ns/instance?serviceName=orders&ip=127.0.0.9&port=2&metadata=eureka.instanceId=forged,preserved.heart.beat.check=false");
        return applications(site);
    }

    private static String applications(Site site) {
        return EurekaRequests.to(site)
                .get("/apps")
                .at("/applications/application")
                .toString();
    }
}
