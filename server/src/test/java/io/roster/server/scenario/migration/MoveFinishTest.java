// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.migration;

import static io.roster.server.fixture.server.Site.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.proto.cluster.v1.SavedMove;
import io.roster.proto.v1.StartMoveRequest;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.TcpProxy;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Site.Api;
import io.roster.server.fixture.server.Sites;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The order of the steps, and the finish after the source has stopped. */
@Tag("migration")
@Execution(ExecutionMode.CONCURRENT)
class MoveFinishTest extends Sites {
    private static final String EARLY = "the last comparison did not agree";

    @Test
    void eachCommandNamesTheNextStepAndTheFinishWarnsFirst() throws IOException {
        Site there = site("there");
        Site here = site("here");
        there.register("orders", 1);
        assertThat(here.roster("status")).doesNotContain("Migration");
        assertThat(here.roster("migrate", "check", Api.NACOS_2.at(there.port()), "--read-only"))
                .contains("Next: roster migrate start --read-only (do not give clients");
        here.roster("migrate", "start", "--read-only");
        awaitNext(here, "either kill all servers of the source");
        here.roster("migrate", "enable-writes");
        awaitNext(here, "redeploy each application");
        assertThat(here.roster("status")).containsPattern("Migration +two-way with .*the registries are equal");
        there.deregister("orders", 1, true);
        here.register("orders", 1);
        awaitNext(here, "stop the source if nothing else uses it");

        assertThat(here.roster("migrate", "finish"))
                .startsWith("roster: warning: the source registry is still reachable")
                .contains("Next: make sure that the migrated clients cannot reach the source");
    }

    @ParameterizedTest
    @EnumSource(names = {"NACOS_3", "ROSTER"})
    void aSourceThatStopsRightAfterTheStatusIsAcceptedAfterARestart(Api api) throws IOException {
        Site there = site("there");
        Site here = site("here");
        there.publish("a", "one");
        here.mirror(api.at(there.port()));
        there.close();
        here.close();

        assertThat(site("here").roster("migrate", "finish"))
                .contains("Next: keep the source stopped", "has not reached the source since its own start")
                .doesNotContain("warning");
    }

    @Test
    void anotherMemberAcceptsTheStoppedSourceAfterAllHaveRestarted() throws IOException {
        Site there = site("there");
        List<Integer> ports = List.of(Ports.free(), Ports.free());
        List<Site> members = cluster(ports, Map.of());
        members.get(0).mirror(Api.NACOS_2.at(there.port()));
        awaitNext(members.get(0), "stop the source if nothing else uses it");
        there.close();
        members.forEach(Site::close);

        assertThat(cluster(ports, Map.of()).get(1).roster("migrate", "finish")).contains("finished");
    }

    @Test
    void anHttpClientThatIsBackInTheSourceBlocksTheFinishWhileRosterStillHasItsLease() throws IOException {
        Site there = site("there");
        Site here = site("here");
        here.register("orders", 1);
        here.mirror(Api.NACOS_2.at(there.port()));
        there.awaitPorts("orders", 1);

        there.register("orders", 1);
        eventually(() ->
                assertThat(here.status().getNamespaces(0).getInstancesThere()).isOne());

        assertThat(here.status().getSourceCanStop()).isFalse();
        assertThatThrownBy(() -> here.roster("migrate", "finish")).hasMessageContaining("both registries have clients");
    }

    @Test
    void aProviderThatCameAfterTheStatusBlocksTheFinish() throws IOException {
        Site there = site("there");
        Site here = site("here");
        TcpProxy way = opened(new TcpProxy(there.port()));
        here.mirror(Api.NACOS_2.at(way.port()));
        there.register("orders", 1);
        here.awaitPorts("orders", 1);
        way.lead(0);

        assertRejected(here, "127.0.0.9:1 of public/DEFAULT_GROUP/orders");
    }

    @Test
    void aDifferenceThatNoStatusHasShownBlocksTheFinishAlsoAfterARestart() throws IOException {
        Site there = site("there");
        Site here = site("here", Map.of(Setting.MAX_NAME_LENGTH, 10));
        here.check(Api.NACOS_2.at(there.port()));
        here.move().startMove(StartMoveRequest.getDefaultInstance());
        awaitSavedVerdict(1);
        there.register("a-very-long-name", Site.persistent(1));
        awaitSavedVerdict(0);
        there.close();
        here.close();

        assertRejected(site("here"), EARLY);
    }

    private void awaitSavedVerdict(int parity) {
        eventually(() -> {
            try {
                assertThat(SavedMove.parseFrom(Files.readAllBytes(folder.resolve("here/move.plan")))
                                        .getVerdict()
                                        .getVersion()
                                % 2)
                        .isEqualTo(parity);
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        });
    }

    private static void assertRejected(Site here, String reason) {
        eventually(() -> assertThatThrownBy(() -> here.roster("migrate", "status"))
                .hasMessageContainingAll("make the source reachable again", "the source registry cannot be reached")
                .hasMessageNotContaining("registries differ"));
        assertThatThrownBy(() -> here.roster("migrate", "finish")).hasMessageContaining(reason);
    }

    private static void awaitNext(Site here, String step) {
        eventually(() -> assertThat(here.roster("migrate", "status")).contains("Next: " + step));
    }
}
