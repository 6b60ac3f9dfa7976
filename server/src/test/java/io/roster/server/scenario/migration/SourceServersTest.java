// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.migration;

import static io.roster.server.fixture.server.Site.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.server.fixture.Ports;
import io.roster.server.fixture.migration.SourceProxy;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A source whose servers do not replicate to each other. Separate servers stand in for them. */
@Tag("migration")
@Execution(ExecutionMode.CONCURRENT)
class SourceServersTest extends Sites {
    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void aServerThatLacksAReplicaFailsTheStatusAndTheFinish(int api) throws IOException {
        Site first = site("first");
        Site second = site("second");
        Site here = site("here");
        here.mirror(address(clusterOf(first, second.port()), api));
        here.register("orders", 1);

        eventually(() -> assertThatThrownBy(() -> here.roster("migrate", "status"))
                .hasMessageContainingAll(
                        "1 differ",
                        "127.0.0.9:1 is missing on these servers of the source: 127.0.0.1:" + second.port()));
        assertThatThrownBy(() -> here.roster("migrate", "finish")).hasMessageContaining("the registries differ");

        second.register("orders", Site.instance(1).setWeight(2));
        eventually(() -> assertThatThrownBy(() -> here.roster("migrate", "status"))
                .hasMessageContaining("the servers of the source disagree"));
        second.register("orders", 1);
        here.awaitEqual();
    }

    @Test
    void theCheckNamesAServerThatLacksAnInstance() throws IOException {
        Site first = site("first");
        Site second = site("second");
        first.register("orders", 1);

        assertThat(site("here")
                        .roster(
                                "migrate",
                                "check",
                                clusterOf(first, second.port()).address(),
                                "--read-only"))
                .contains("difference: service public/DEFAULT_GROUP/orders: 127.0.0.9:1 is missing on these servers");
    }

    @Test
    void persistentInstancesThatAreListedAsEphemeralArriveAsPersistent() throws IOException {
        Site there = site("there");
        Site here = site("here");
        there.register("db", Site.persistent(1));
        there.register("db", Site.persistent(2));
        there.register("orders", 3);
        SourceProxy nacos = mislabeling(there);

        assertThat(here.roster("migrate", "check", nacos.address(), "--read-only"))
                .containsPattern("public +2 +1 +2 ")
                .containsOnlyOnce("as ephemeral")
                .contains("difference: service public/DEFAULT_GROUP/db: a server of Nacos lists its persistent");
        here.roster("migrate", "start", "--read-only");
        here.awaitEqual();
        here.roster("migrate", "finish", "--force");

        here.awaitPorts("orders");
        assertThat(here.ports("db")).containsExactly(1, 2);
    }

    @Test
    void kindsThatCannotBeVerifiedAreReported() throws IOException {
        Site first = site("first");
        Site second = site("second");
        first.register("db", Site.persistent(1));
        second.register("db", Site.persistent(1));
        SourceProxy wrong = mislabeling(second);
        SourceProxy cluster = clusterOf(first, wrong.port());
        cluster.respond("/nacos/v1/console/server/state", "{\"version\": \"2.5.1\"}");
        cluster.rewrite(uri -> uri.replace("/publisher/list", "/forbidden"));

        assertThat(site("here").roster("migrate", "check", cluster.address(), "--read-only"))
                .contains("disagree on whether 127.0.0.9:1 is persistent", "Roster cannot verify it");
    }

    @Test
    void anUnreachableServerIsOnlyAWarning() throws IOException {
        Site first = site("first");
        Site here = site("here");
        int hidden = Ports.free();
        String warning = "127.0.0.1:" + hidden + " is not compared";
        here.register("orders", 1);

        assertThat(here.roster("migrate", "check", clusterOf(first, hidden).address()))
                .contains(warning);
        here.roster("migrate", "start");
        eventually(() -> assertThat(here.roster("migrate", "status")).contains("0 differ", warning));
        first.close();
        eventually(() -> assertThat(here.roster("migrate", "finish")).contains("finished"));
    }

    @Test
    void aClusterWithoutTheRoutesOfVersion1CanOnlyBeRead() throws IOException {
        SourceProxy cluster = clusterOf(site("first"), site("second").port());
        cluster.rewrite(uri -> uri.replace("/v1/ns/", "/v0/ns/"));
        Site here = site("here");

        assertThatThrownBy(() -> here.roster("migrate", "check", address(cluster, 3)))
                .hasMessageContaining("needs its v1 API")
                .hasMessageNotContaining("an account");
        here.roster("migrate", "check", address(cluster, 3), "--read-only");
        here.roster("migrate", "start", "--read-only");
        assertThatThrownBy(() -> here.roster("migrate", "enable-writes")).hasMessageContaining("needs its v1 API");
    }

    /** As a Nacos after some restarts. */
    private SourceProxy mislabeling(Site source) throws IOException {
        SourceProxy proxy = opened(new SourceProxy(source.port()));
        proxy.respond("/nacos/v1/console/server/state", "{\"version\": \"2.5.1\"}");
        proxy.edit((uri, body) -> body.replace("\"ephemeral\":false", "\"ephemeral\":true"));
        return proxy;
    }

    private static String address(SourceProxy cluster, int api) {
        return cluster.address().replace("api=2", "api=" + api);
    }

    private SourceProxy clusterOf(Site first, int secondPort) throws IOException {
        SourceProxy proxy = opened(new SourceProxy(first.port()));
        String state = "{\"version\": \"0.7.0\", \"startup_mode\": \"cluster\"}";
        String nodes = "[{\"ip\": \"127.0.0.1\", \"port\": %d}, {\"ip\": \"127.0.0.1\", \"port\": %d}]"
                .formatted(first.port(), secondPort);
        proxy.respond("/nacos/v1/console/server/state", state);
        proxy.respond("/nacos/v3/admin/core/state", state);
        proxy.respond("/nacos/v1/core/cluster/nodes", nodes);
        proxy.respond("/nacos/v3/admin/core/cluster/node/list", nodes);
        return proxy;
    }
}
