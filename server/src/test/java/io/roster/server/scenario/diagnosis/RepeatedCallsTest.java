// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.proto.v1.DependenciesGrpc;
import io.roster.proto.v1.GetConfigDeliveryRequest;
import io.roster.proto.v1.GetDependenciesRequest;
import io.roster.proto.v1.InstanceSelector;
import io.roster.proto.v1.ListDrainsRequest;
import io.roster.proto.v1.ListProblemsRequest;
import io.roster.proto.v1.ListReachedServicesRequest;
import io.roster.proto.v1.ListReachedServicesResponse;
import io.roster.proto.v1.OverviewGrpc;
import io.roster.proto.v1.RehearseRequest;
import io.roster.proto.v1.SearchRequest;
import io.roster.proto.v1.ServiceRef;
import io.roster.server.core.state.RegistryIndex;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.client.JudgingListener;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the console repeats costs as much as its result and the changes since, whatever else is registered. */
@Tag("commands")
@Tag("gate")
class RepeatedCallsTest extends Sites {
    private static final int OTHER_SERVICES = 100;
    private static final int OWN_INSTANCES = 100;

    @Test
    void aRepeatedCallSeesAChangeWithoutReadingOtherServices() throws IOException {
        Site site = site("site");
        for (int i = 0; i < OTHER_SERVICES; i++) {
            site.register("other" + i, Site.instance(80).setIp("127.0.1." + i));
        }
        site.publish("db", "restart");
        site.register("orders", 80);
        site.watch("orders");
        opened(new JudgingListener(site, "db", "shop", "127.0.0.9"));
        site.roster("drain", "--ip=127.0.0.9", "--force", "--hold");
        Map<String, Supplier<Object>> calls = consoleCalls(site);
        calls.values().forEach(call -> visits(site, call));

        calls.forEach((name, call) -> {
            site.register("orders", Site.instance(80).putMetadata("before", name));
            assertThat(visits(site, call)).as(name).isLessThan(OTHER_SERVICES);
        });

        List<String> naming = List.of("reached", "problems", "search", "problem search", "dry run");
        site.register("billing", 81);
        naming.forEach(
                name -> assertThat(Objects.requireNonNull(calls.get(name)).get().toString())
                        .as(name)
                        .contains("billing"));
        assertThat(site.drains()
                        .listDrains(ListDrainsRequest.getDefaultInstance())
                        .toString())
                .contains("instances: 2");
        site.deregister("billing", 81, true);
        naming.forEach(
                name -> assertThat(Objects.requireNonNull(calls.get(name)).get().toString())
                        .as(name)
                        .doesNotContain("billing"));
    }

    @Test
    void theInstancesOfListenersAreKeptUntilTheyChangeOnAnyMember() throws IOException {
        List<Site> members = cluster(List.of(Ports.free(), Ports.free(), Ports.free()), Map.of());
        Site asked = members.get(0);
        Site.eventually(() -> asked.publish("db", "good"));
        opened(new JudgingListener(asked, "db", "shop", "127.0.0.9"));
        asked.awaitMembers(3);
        for (int port = 1; port <= OWN_INSTANCES; port++) {
            asked.register("shop", port);
        }

        for (int i = 0; i < members.size(); i++) {
            Site.eventually(() -> {
                asked.register("other", Site.instance(80).setIp("127.0.1.1").putMetadata("at", "" + System.nanoTime()));
                assertThat(visits(asked, () -> reached(asked))).isLessThan(OWN_INSTANCES);
            });
            members.get(i).register("orders" + i, 80);
            assertThat(reached(asked).getTotal()).isEqualTo(i + 2);
        }
    }

    private static Map<String, Supplier<Object>> consoleCalls(Site site) {
        var overview = OverviewGrpc.newBlockingStub(site.configs().getChannel());
        var graph = DependenciesGrpc.newBlockingStub(site.configs().getChannel());
        ServiceRef orders = Site.service("orders");
        Map<String, Supplier<Object>> calls = new LinkedHashMap<>();
        calls.put("listeners", () -> site.roster("config", "listeners", "db"));
        calls.put("reached", () -> reached(site));
        calls.put(
                "delivery",
                () -> site.configs()
                        .getDelivery(GetConfigDeliveryRequest.newBuilder()
                                .setKey(Site.config("db"))
                                .build()));
        calls.put("configurations and timeline", () -> site.roster("changes", "--service=orders"));
        calls.put("problems", () -> overview.listProblems(ListProblemsRequest.getDefaultInstance()));
        calls.put(
                "graph",
                () -> graph.getDependencies(
                        GetDependenciesRequest.newBuilder().setService(orders).build()));
        calls.put(
                "search",
                () -> site.registry()
                        .search(SearchRequest.newBuilder().setText("127.0.0.9").build()));
        calls.put(
                "problem search",
                () -> site.registry()
                        .search(SearchRequest.newBuilder().setProblems(true).build()));
        calls.put("drains", () -> site.drains().listDrains(ListDrainsRequest.getDefaultInstance()));
        calls.put(
                "dry run",
                () -> site.drains()
                        .rehearse(RehearseRequest.newBuilder()
                                .setSelector(InstanceSelector.newBuilder().setIp("127.0.0.9"))
                                .build()));
        return calls;
    }

    private static ListReachedServicesResponse reached(Site site) {
        return OverviewGrpc.newBlockingStub(site.configs().getChannel())
                .listReachedServices(ListReachedServicesRequest.newBuilder()
                        .setKey(Site.config("db"))
                        .build());
    }

    private static long visits(Site site, Supplier<Object> call) {
        RegistryIndex index = site.parts().registry().index();
        long before = index.visits();
        var unused = call.get();
        return index.visits() - before;
    }
}
