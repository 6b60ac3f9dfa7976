// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.migration;

import static io.roster.server.fixture.server.Site.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.Uninterruptibles;
import io.roster.proto.v1.ConfigSelector;
import io.roster.proto.v1.FinishMoveRequest;
import io.roster.proto.v1.ListClaimsRequest;
import io.roster.proto.v1.MoveStatus;
import io.roster.proto.v1.WatchConfigsRequest;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.migration.MirroredData;
import io.roster.server.fixture.migration.SourceProxy;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Site.Api;
import io.roster.server.fixture.server.Sites;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the lists of a source do not show. */
@Tag("migration")
class MoveUnknownTest extends Sites {

    @Test
    void unknownClientsAreShownAsUnknownAndBlockTheFinish() throws IOException {
        Site there = site("there");
        Site here = site("here");
        SourceProxy proxy = opened(new SourceProxy(there.port()));
        here.mirror(proxy.address());
        assertThat(here.roster("migrate", "status")).contains("0 clients in the source");

        proxy.rewrite(uri -> uri.replace("/loader/", "/missing/"));
        assertThatThrownBy(() -> here.roster("migrate", "finish"))
                .hasMessageContaining("the number of clients in the source registry is unknown");
        assertThat(here.roster("migrate", "status")).contains("unknown number of clients in the source", "404");
        assertThat(here.roster("migrate", "finish", "--force")).contains("finished");
    }

    @Test
    void aSlowComparisonAbortsOnlyTheFinishThatRequiresIt() throws IOException {
        Site there = site("there");
        Site here = site("here");
        for (int i = 0; i < 200; i++) {
            there.publish("slow-" + i, "value");
        }
        SourceProxy proxy = opened(new SourceProxy(there.port()));
        here.mirror(proxy.address());
        proxy.rewrite(uri -> {
            if (uri.contains("slow-")) {
                Uninterruptibles.sleepUninterruptibly(Duration.ofSeconds(1));
            }
            return uri;
        });

        assertThatThrownBy(() -> here.move()
                        .finishMove(FinishMoveRequest.newBuilder()
                                .setRequiresComparison(true)
                                .build()))
                .hasMessageStartingWith("ABORTED");
        assertThat(here.move()
                        .finishMove(FinishMoveRequest.getDefaultInstance())
                        .getState())
                .isEqualTo(MoveStatus.State.STATE_FINISHED);
    }

    @Test
    void theFinishCopiesChangesThatTheSourceHasNotAnnounced() throws IOException {
        Site there = site("there");
        Site here = site("here");
        there.publish("a", "plain");
        there.register("db", Site.persistent(1));
        here.mirror(Api.NACOS_2.at(there.port()));
        MirroredData.ATTRIBUTES.set(there, "a", 2);
        there.register("db", Site.persistent(2).setEnabled(false));
        there.publish("new", "value");

        here.roster("migrate", "finish");

        assertThat(MirroredData.ATTRIBUTES.show(here, "a")).contains("level 2");
        assertThat(here.operator()
                        .listClaims(ListClaimsRequest.newBuilder()
                                .setService(Site.service("db"))
                                .build())
                        .getClaimsList())
                .hasSize(2);
        assertThat(here.content("new")).isEqualTo("value");
    }

    @Test
    void aChosenNamespaceNeedNotBeListed() throws IOException {
        Site there = site("there");
        Site here = site("here");
        SourceProxy proxy = opened(new SourceProxy(there.port()));
        there.publish("prod/a", "value");
        assertThat(here.roster("migrate", "check", proxy.address())).contains("prod");
        proxy.hide("prod");
        assertThat(here.roster("migrate", "check", proxy.address())).doesNotContain("prod");

        assertThatThrownBy(() -> here.roster("migrate", "check", proxy.address(), "--only", "typo"))
                .hasMessageContaining("it exists in neither registry");
        here.roster("migrate", "check", proxy.address(), "--only", "prod", "--read-only");
        here.roster("migrate", "start", "--read-only");
        here.awaitEqual();
        assertThat(here.content("prod/a")).isEqualTo("value");
    }

    @Test
    void whatClientsListenToIsCopiedAlthoughNoListHasIt() throws IOException {
        Site there = site("there");
        Site here = site("here");
        SourceProxy proxy = opened(new SourceProxy(there.port()));
        proxy.hide("prod2?");
        there.publish("prod/early", "value");
        // Nacos finds listeners by address, and the migration asks for those of providers.
        there.register("orders", Site.instance(1).setIp("127.0.0.1"));
        listen(there, "prod/early");
        listen(there, "absent");

        here.roster("migrate", "check", proxy.address(), "--read-only");
        here.roster("migrate", "start", "--read-only");
        here.awaitEqual();
        assertThat(here.content("prod/early")).isEqualTo("value");

        there.publish("prod2/a", "value");
        listen(there, "prod2/a");
        proxy.rewrite(uri -> uri.replace("/cs/listener", "/missing"));
        eventually(() -> assertThatThrownBy(() -> here.roster("migrate", "finish"))
                .hasMessageContaining("what the clients of the source registry use is unknown"));
        proxy.rewrite(uri -> uri);
        assertThatThrownBy(() -> here.roster("migrate", "finish"))
                .hasMessageContaining("clients of the source registry use prod2/DEFAULT_GROUP/a");
        here.awaitContent("prod2/a", "value");
    }

    @Test
    void aMemberThatMissedTheFinishCopiesNothing() throws IOException {
        Site there = site("there");
        there.publish("a", "migrated");
        List<Integer> ports = List.of(Ports.free(), Ports.free());
        List<Site> members = cluster(ports, Map.of());
        members.get(0).mirror(Api.NACOS_2.at(there.port()));
        members.get(1).awaitContent("a", "migrated");
        members.get(1).close();
        members.get(0).roster("migrate", "finish", "--force");
        members.get(0).close();
        there.publish("a", "changed after the finish");

        Site late = opened(member(ports.get(1), ports, Map.of()));
        eventually(() -> assertThat(late.status().getDifferencesList())
                .anyMatch(each ->
                        each.getSubject().endsWith("/a") && each.getText().contains("half of its cluster")));
        opened(member(ports.get(0), ports, Map.of())).awaitDurableData();

        eventually(() -> assertThat(late.status().getState()).isEqualTo(MoveStatus.State.STATE_FINISHED));
        assertThat(late.contents("a")).containsExactly("migrated");
    }

    private static void listen(Site site, String name) {
        site.configs()
                .watch(WatchConfigsRequest.newBuilder()
                        .addSelectors(ConfigSelector.newBuilder()
                                .setNamespace(Site.config(name).getNamespace())
                                .setDataId(Site.config(name).getDataId()))
                        .build())
                .next();
    }
}
