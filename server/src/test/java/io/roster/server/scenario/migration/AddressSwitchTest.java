// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.migration;

import static io.roster.server.fixture.server.Site.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.net.InetAddresses;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.TcpProxy;
import io.roster.server.fixture.migration.SourceProxy;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Site.Api;
import io.roster.server.fixture.server.Sites;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.net.ServerSocket;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** A read-only migration whose clients all switch at once, without an announcement. */
@Tag("migration")
@Execution(ExecutionMode.CONCURRENT)
class AddressSwitchTest extends Sites {
    @Test
    void theFinishWaitsForEveryInstanceAndListsTheDisabledOnes() throws IOException {
        Site there = site("there");
        there.register("orders", Site.instance(1).setWeight(5));
        there.register("orders", Site.instance(2).setEnabled(false));
        there.register("orders", 3);
        Map<Setting, Object> settings = Map.of(Setting.WARM_START, true, Setting.STARTUP_GRACE, 60_000);
        try (Site first = site("here", settings)) {
            copy(first, Api.NACOS_2.at(there.port()));
            there.close();
        }
        Site here = site("here", settings);
        assertRejected(here, "have not registered with Roster (3 in all)");

        here.register("orders", 1);
        here.register("orders", 3);
        eventually(() ->
                assertThat(here.status().getNamespaces(0).getInstancesThere()).isOne());
        here.deregister("orders", 3, true);
        here.awaitPorts("orders", 1);
        assertRejected(here, "(1 in all), such as 127.0.0.9:2");

        here.register("orders", 2);
        assertThat(here.roster("migrate", "finish"))
                .contains("127.0.0.9:2 gets no traffic", "127.0.0.9:1 keeps the weight")
                .doesNotContain("127.0.0.9:3");
        assertThat(here.list("orders"))
                .singleElement()
                .satisfies(each -> assertThat(each.getWeight()).isEqualTo(5));

        here.roster("override", "orders", "127.0.0.9:2", "--remove");
        here.awaitPorts("orders", 1, 2);
        assertThat(here.status().getNotesList()).hasSize(1);
    }

    @Test
    void aRunningInstanceStaysListedBetweenTheRegistries() throws IOException {
        int port = opened(new ServerSocket(0, 100, InetAddresses.forString("127.0.0.9")))
                .getLocalPort();
        Site there = site("there");
        Site here = site("here");
        there.register("orders", 1);
        there.register("orders", port);
        copy(here, Api.NACOS_2.at(there.port()));
        List<Set<Integer>> lists = here.watch("orders");

        there.deregister("orders", port, true);
        there.deregister("orders", 1, true);
        here.awaitPorts("orders", port);
        assertThat(Site.texts(here.status().getNotesList()))
                .singleElement()
                .asString()
                .contains(port + " has left");

        here.register("orders", port);
        eventually(() -> assertThat(here.status().getNextStep()).contains("stop the source now"));
        here.roster("migrate", "finish");
        assertThat(lists).allMatch(each -> each.contains(port));
    }

    @Test
    void theFinishDoesNotSayThatARemovedReplicaStaysListed() throws IOException {
        int port = opened(new ServerSocket(0, 100, InetAddresses.forString("127.0.0.9")))
                .getLocalPort();
        Site there = site("there");
        Site here = site("here");
        there.register("orders", port);
        copy(here, Api.NACOS_2.at(there.port()));
        there.deregister("orders", port, true);
        eventually(() -> assertThat(here.roster("migrate", "status")).contains("stays listed"));

        assertThat(here.roster("migrate", "finish", "--force")).doesNotContain("stays listed");
        here.awaitPorts("orders");
    }

    @Test
    void aConfigurationThatDifferedBlocksTheFinishOfACluster() throws IOException {
        Site there = site("there");
        Site here = cluster(List.of(Ports.free(), Ports.free()), Map.of()).get(0);
        there.publish("a", "theirs");
        copy(here, Api.NACOS_2.at(there.port()));
        here.publish("a", "ours");
        eventually(() -> assertThat(here.status().getNextStep()).contains("resolve the differences"));
        there.close();

        assertRejected(here, "the last comparison did not agree");
    }

    @Test
    void anAddressThatNowLeadsToRosterCountsAsStopped() throws IOException {
        Site there = site("there");
        Site here = site("here");
        SourceProxy nacos = opened(new SourceProxy(there.port()));
        nacos.respond("/nacos/v1/console/server/state", "{\"version\": \"2.5.1\"}");
        TcpProxy address = opened(new TcpProxy(nacos.port()));
        there.register("orders", 1);
        // As after a change in DNS, the gRPC connection stays.
        copy(here, "nacos://127.0.0.1:" + address.port() + "?api=2&grpc=" + there.port());

        address.lead(here.port());
        eventually(() -> assertThat(here.status().getProblem()).contains("no longer leads to Nacos"));
        assertRejected(here, "have not registered with Roster");
        here.register("orders", 1);
        assertThat(here.roster("migrate", "finish")).contains("finished");
    }

    private static void copy(Site here, String source) {
        here.roster("migrate", "check", source, "--read-only");
        here.roster("migrate", "start", "--read-only");
        eventually(() -> assertThat(here.status().getNextStep()).contains("kill all servers of the source"));
    }

    private static void assertRejected(Site here, String reason) {
        eventually(() -> assertThat(here.status().getSourceStopped()).isTrue());
        assertThatThrownBy(() -> here.roster("migrate", "finish")).hasMessageContaining(reason);
    }
}
