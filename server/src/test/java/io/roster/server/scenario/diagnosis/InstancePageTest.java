// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.proto.v1.ListInstancePageRequest;
import io.roster.proto.v1.ListInstancePageRequest.Order;
import io.roster.proto.v1.ListInstancePageResponse;
import io.roster.proto.v1.OverviewGrpc;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The call {@code Overview.ListInstancePage}. Each instance has a port of its own. */
class InstancePageTest extends Sites {

    @Test
    void itFiltersSortsAndCountsAllInstances() throws IOException {
        Site site = site("site");
        site.register("web", Site.instance(1).setIp("127.0.0.10").setWeight(2).putMetadata("zone", "z1"));
        site.register(
                "web", Site.instance(2).setIp("127.0.0.9").setEnabled(false).putMetadata("zone", "z10"));
        site.register(
                "web", Site.instance(3).setIp("localhost").setHealthy(false).putMetadata("team", "red fox"));
        site.register("web", Site.instance(4).setIp("::1").setWeight(0).setCluster("east"));

        assertThat(ports(site, request())).containsExactly(3, 2, 1, 4);
        assertThat(ports(site, request().setOrder(Order.ORDER_ADDRESS))).containsExactly(2, 1, 4, 3);
        assertThat(ports(site, request().setOrder(Order.ORDER_STATE))).containsExactly(3, 2, 4, 1);
        assertThat(ports(site, request().setOrder(Order.ORDER_WEIGHT).setDescending(true)))
                .containsExactly(1, 3, 2, 4);
        assertThat(ports(site, request().setText("zone=Z1"))).containsExactly(1);
        assertThat(ports(site, request().setText("z1"))).containsExactly(2, 1);
        assertThat(ports(site, request().setText("z1 disab"))).containsExactly(2);
        assertThat(ports(site, request().setText("healthy"))).containsExactly(1);
        assertThat(ports(site, request().setText("weight=0"))).containsExactly(4);
        assertThat(ports(site, request().setText("team=red fox"))).containsExactly(3);
        assertThat(ports(site, request().setText("cluster=east"))).containsExactly(4);
        assertThat(ports(site, request().setText("0:0:0:0:0:0:0:1"))).containsExactly(4);
        assertThat(page(site, request().setText("default").setPageSize(2).setPageNumber(7)).toBuilder()
                        .clearClaims()
                        .build())
                .isEqualTo(ListInstancePageResponse.newBuilder()
                        .setTotal(4)
                        .setMatching(3)
                        .setPageNumber(1)
                        .setServing(1)
                        .build());
        assertThatThrownBy(() -> page(site, request().setPageNumber(-1))).hasMessageContaining("page_number");
        assertThatThrownBy(() -> page(site, request().setText("a ".repeat(9)))).hasMessageContaining("8 words");
    }

    private static ListInstancePageRequest.Builder request() {
        return ListInstancePageRequest.newBuilder().setService(Site.service("web"));
    }

    private static ListInstancePageResponse page(Site site, ListInstancePageRequest.Builder request) {
        return OverviewGrpc.newBlockingStub(site.registry().getChannel()).listInstancePage(request.build());
    }

    private static List<Integer> ports(Site site, ListInstancePageRequest.Builder request) {
        return page(site, request).getClaimsList().stream()
                .map(each -> each.getInstance().getPort())
                .toList();
    }
}
