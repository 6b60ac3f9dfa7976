// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.migration;

import static io.roster.server.fixture.server.Site.eventually;
import static io.roster.server.fixture.server.Site.persistent;
import static io.roster.server.fixture.server.Site.service;
import static io.roster.server.fixture.server.Site.texts;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.proto.v1.Claim;
import io.roster.proto.v1.ExpectClientsRequest;
import io.roster.proto.v1.FinishMoveRequest;
import io.roster.proto.v1.ListClaimsRequest;
import io.roster.proto.v1.ListMembersRequest;
import io.roster.proto.v1.Member;
import io.roster.proto.v1.MoveStatus;
import io.roster.proto.v1.StartMoveRequest;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.TcpProxy;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Site.Api;
import io.roster.server.fixture.server.Sites;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A mirror while its servers end, and while the way between them is cut. */
@Tag("migration")
class MoveFaultsTest extends Sites {
    private static void awaitProblem(Site site) {
        eventually(() -> assertThat(site.status().getProblem()).isNotEmpty());
    }

    @ParameterizedTest
    @EnumSource
    void aCutRemovesNothingAndAllChangesArriveAfterIt(Api api) throws IOException {
        Site there = site("there");
        Site here = site("here");
        TcpProxy way = opened(new TcpProxy(there.port()));
        there.register("orders", 1);
        here.register("orders", 2);
        here.register("orders", 3);
        there.publish("removed", "value");
        there.publish("changed", "old");
        here.mirror(api.at(way.port()));
        there.awaitPorts("orders", 1, 2, 3);

        way.lead(0);
        awaitProblem(here);
        there.register("orders", 4);
        here.deregister("orders", 3, true);
        there.delete("removed");
        here.publish("changed", "new");
        assertThat(here.ports("orders")).containsExactly(1, 2);
        assertThat(here.status().hasEqualMs()).isFalse();

        way.lead(there.port());
        here.awaitPorts("orders", 1, 2, 4);
        there.awaitPorts("orders", 1, 2, 4);
        here.awaitContent("removed", "");
        there.awaitContent("changed", "new");
        here.awaitEqual();
    }

    @Test
    void aSourceThatHasLostEverythingRemovesNothingHere() throws IOException {
        Site there = site("there");
        Site here = site("here");
        TcpProxy way = opened(new TcpProxy(there.port()));
        there.register("orders", 1);
        there.register("db", persistent(3));
        here.register("orders", 2);
        IntStream.range(0, 12).forEach(i -> there.publish("config-" + i, "value"));
        here.mirror(Api.NACOS_2.at(way.port()));
        List<Set<Integer>> lists = here.watch("orders");

        Site empty = site("empty");
        way.lead(empty.port());
        empty.awaitPorts("orders", 2);
        empty.awaitPorts("db", 3);
        eventually(() -> assertThat(texts(here.status().getDifferencesList()))
                .filteredOn(each -> each.contains("without evidence of a deletion"))
                .hasSize(12));
        empty.register("orders", 1);
        eventually(() -> assertThat(here.status().getDifferencesList()).hasSize(12));
        assertThat(here.content("config-0")).isEqualTo("value");
        assertThat(lists).containsOnly(Set.of(1, 2));
    }

    @Test
    void aRestartedServerKeepsItsCopiesWithoutTheSourceAndGoesOn() throws IOException {
        Site there = site("there");
        Map<Setting, Object> saving = Map.of(Setting.WARM_START, true, Setting.STARTUP_GRACE, 60_000);
        Site first = site("here", saving);
        TcpProxy way = opened(new TcpProxy(there.port()));
        there.register("orders", 1);
        there.publish("removed", "value");
        first.register("orders", 2);
        first.mirror(Api.NACOS_2.at(way.port()));
        there.awaitPorts("orders", 1, 2);

        first.close();
        way.lead(0);
        there.delete("removed");
        Site second = site("here", saving);
        List<Set<Integer>> lists = second.watch("orders");
        eventually(() -> assertThat(second.operator()
                        .listClaims(ListClaimsRequest.newBuilder()
                                .setService(service("orders"))
                                .build())
                        .getClaimsList())
                .filteredOn(claim -> claim.getInstance().getPort() == 1)
                .extracting(Claim::getRestored)
                .containsExactly(false));
        assertThat(there.ports("orders")).containsExactly(1, 2);

        way.lead(there.port());
        second.awaitContent("removed", "");
        second.awaitEqual();
        assertThat(lists).containsOnly(Set.of(1, 2));
    }

    @Test
    void theServersOfAClusterShareTheWorkAndTakeOverFromEachOther() throws Exception {
        Site there = site("there");
        List<String> services =
                IntStream.range(0, 30).mapToObj(i -> "service-" + i).toList();
        services.forEach(service -> there.register(service, 1));
        List<Integer> ports = List.of(Ports.free(), Ports.free(), Ports.free());
        List<Site> cluster = cluster(ports, Map.of());
        Site last = cluster.get(2);
        eventually(() -> assertThat(cluster)
                .allSatisfy(each -> assertThat(each.operator()
                                .listMembers(ListMembersRequest.getDefaultInstance())
                                .getMembersList())
                        .filteredOn(member -> member.getState() == Member.State.STATE_CONNECTED)
                        .hasSize(2)));
        cluster.get(0).check(Api.NACOS_3.at(there.port()));
        cluster.get(1).start(StartMoveRequest.newBuilder());
        eventually(() -> assertThat(last.status())
                .extracting(MoveStatus::getServers, status -> status.getLoad().getSubscriptions())
                .containsExactly(3, services.size()));
        eventually(() -> assertThat(services.stream()
                        .flatMap(service -> last
                                .operator()
                                .listClaims(ListClaimsRequest.newBuilder()
                                        .setService(service(service))
                                        .build())
                                .getClaimsList()
                                .stream())
                        .map(Claim::getMember)
                        .distinct())
                .hasSize(3));
        List<List<Set<Integer>>> lists = services.stream().map(last::watch).toList();

        cluster.get(0).close();
        services.forEach(service -> there.register(service, 2));
        services.forEach(service -> last.register(service, 3));
        services.forEach(service -> last.awaitPorts(service, 1, 2, 3));
        services.forEach(service -> there.awaitPorts(service, 1, 2, 3));
        assertThat(lists.stream().flatMap(List::stream)).allMatch(list -> list.contains(1));

        last.move().finishMove(FinishMoveRequest.newBuilder().setForce(true).build());
        services.forEach(service -> there.awaitPorts(service, 1, 2));
        Site returned = opened(member(ports.get(0), ports, Map.of()));
        eventually(() -> assertThat(returned.status().getState()).isEqualTo(MoveStatus.State.STATE_FINISHED));
        services.forEach(service -> returned.awaitPorts(service, 3));
    }

    @Test
    void twoMirrorsBetweenTheSameServersMakeNoLoop() throws IOException {
        Site one = site("one");
        Site other = site("other");
        one.register("orders", 1);
        other.register("orders", 2);
        one.mirror(Api.NACOS_2.at(other.port()));
        other.mirror(Api.ROSTER.at(one.port()));
        one.publish("limits", "5");
        other.awaitContent("limits", "5");
        one.awaitPorts("orders", 1, 2);
        other.awaitPorts("orders", 1, 2);

        one.deregister("orders", 1, true);
        other.deregister("orders", 2, true);
        for (Site side : List.of(one, other)) {
            side.awaitPorts("orders");
            eventually(() -> assertThat(side.status().getEqualMs()).isGreaterThan(3_000));
            assertThat(side.contents("limits")).containsExactly("5");
        }
    }

    @Test
    void anExpectedClientWithHeartbeatsChangesOverAndBackWithoutAGap() throws IOException {
        Site there = site("there");
        Site here = site("here");
        there.register("orders", 1);
        here.mirror(Api.NACOS_2.at(there.port()));
        List<List<Set<Integer>>> lists = List.of(there.watch("orders"), here.watch("orders"));

        // Its first heartbeat here is answered with "unknown", so it registers.
        here.register("orders", 1);
        eventually(() -> assertThat(there.list("orders").get(0).containsMetadata("roster.copy"))
                .isTrue());
        // Back there, its heartbeats renew the copy; here it only falls silent.
        here.move()
                .expectClients(ExpectClientsRequest.newBuilder().setMinutes(5).build());
        eventually(() -> assertThat(there.list("orders").get(0).containsMetadata("roster.copy"))
                .isFalse());
        eventually(() -> assertThat(here.list("orders").get(0).containsMetadata("roster.copy"))
                .isTrue());
        assertThat(lists.stream().flatMap(List::stream)).containsOnly(Set.of(1));
    }
}
