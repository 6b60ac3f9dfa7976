// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.migration;

import static io.roster.server.fixture.server.Site.eventually;
import static io.roster.server.fixture.server.Site.persistent;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.proto.v1.HeldChange;
import io.roster.proto.v1.HeldChange.Reason;
import io.roster.proto.v1.Instance;
import io.roster.proto.v1.ListHeldChangesRequest;
import io.roster.proto.v1.ListHeldChangesResponse;
import io.roster.proto.v1.ListSourceWritesRequest;
import io.roster.proto.v1.ResolveHeldChangesRequest;
import io.roster.proto.v1.ResolveHeldChangesRequest.Decision;
import io.roster.proto.v1.ResolveHeldChangesResponse;
import io.roster.proto.v1.SourceWrite;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.TcpProxy;
import io.roster.server.fixture.migration.MirroredData;
import io.roster.server.fixture.server.Directories;
import io.roster.server.fixture.server.FastLoop;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Site.Api;
import io.roster.server.fixture.server.Sites;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A migration whose source is empty, restored or lagging, and deletions that may not be meant for the source. */
@Tag("migration")
@Execution(ExecutionMode.CONCURRENT)
class MoveHeldTest extends Sites {
    private static final List<MirroredData> KINDS =
            List.of(MirroredData.CONTENT, MirroredData.GRAY_VERSION, MirroredData.INSTANCE, MirroredData.SETTINGS);

    @ParameterizedTest
    @EnumSource(names = {"NACOS_2", "ROSTER"})
    void aRestoredSourceChangesNothingHereUntilTheOperatorDecides(Api api) throws IOException {
        try (Site older = site("there")) {
            prepare(older, "new", "changed");
            set(older, "changed", 1);
        }
        Directories.copy(folder.resolve("there"), folder.resolve("restored"));
        Site there = site("there");
        Site restored = site("restored");
        Site first = fast("here");
        TcpProxy way = opened(new TcpProxy(there.port()));
        first.mirror(api.at(way.port()));
        for (String name : List.of("new", "changed")) {
            set(there, name, 2);
            awaitSame(first, there, name);
        }

        way.lead(restored.port());
        List<HeldChange> held = awaitHeld(first, 8);
        assertThat(held)
                .allSatisfy(each -> assertThat(each.getReason())
                        .isEqualTo(
                                each.getSubject().endsWith("new")
                                        ? Reason.REASON_MISSING_IN_SOURCE
                                        : Reason.REASON_OLDER_IN_SOURCE));
        assertThat(first.status().hasEqualMs()).isFalse();
        first.close();
        Site here = fast("here");
        assertThat(awaitHeld(here, 8)).isEqualTo(held);
        awaitSame(here, there, "new");
        awaitSame(here, there, "changed");

        String id = held.get(1).getId();
        assertThat(here.roster("migrate", "held", "--accept", id)).contains(id);
        assertThat(here.content("CONTENT-new")).isEmpty();
        assertThat(resolve(here, keep().addIds(id)).getFailuresMap()).containsOnlyKeys(id);
        here.roster("migrate", "held", "--keep", "all");
        here.awaitEqual();
        awaitSame(restored, there, "changed");
        awaitSame(restored, here, "new");

        // Users' rollbacks and deletions need no decision.
        for (int level : List.of(1, 0)) {
            set(restored, "changed", level);
            awaitSame(here, restored, "changed");
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"CONTENT", "GRAY_VERSION", "INSTANCE", "SETTINGS"})
    void aRollbackRightAfterADecisionIsCopied(MirroredData kind) throws IOException {
        Site there = site("there");
        Site restored = site("restored");
        for (Site source : List.of(restored, there)) {
            kind.prepare(source, "shop");
            kind.set(source, "shop", 1);
        }
        Site here = fast("here");
        TcpProxy way = opened(new TcpProxy(there.port()));
        here.mirror(Api.NACOS_2.at(way.port()));
        kind.set(there, "shop", 2);
        eventually(() -> assertThat(kind.show(here, "shop")).isEqualTo(kind.show(there, "shop")));
        way.lead(restored.port());
        awaitHeld(here, 1);

        keepAll(here);
        kind.set(restored, "shop", 1);

        String rolledBack = kind.show(restored, "shop");
        eventually(() -> assertThat(kind.show(here, "shop")).isEqualTo(rolledBack));
    }

    @Test
    void anEarlierDeletionInARestoredHistoryIsNoEvidence() throws IOException {
        Site restored = site("restored");
        restored.publish("limits", "5");
        restored.delete("limits");
        Site there = site("there");
        Site here = fast("here");
        TcpProxy way = opened(new TcpProxy(there.port()));
        here.mirror(Api.ROSTER.at(way.port()));
        there.publish("limits", "5");
        here.awaitContent("limits", "5");

        way.lead(restored.port());

        awaitHeld(here, 1);
        assertThatThrownBy(() -> resolve(here, keep())).hasMessageContaining("INVALID_ARGUMENT: ids");
        assertThatThrownBy(() -> resolve(here, keep().addIds("limits"))).hasMessageContaining("INVALID_ARGUMENT: id");
        assertThatThrownBy(() -> resolve(here, keep().clearDecision().setAll(true)))
                .hasMessageContaining("INVALID_ARGUMENT: decision");
        way.lead(0);
        assertThat(resolve(here, keep().setAll(true)).getFailuresMap()).hasSize(1);
        assertThat(here.content("limits")).isEqualTo("5");
    }

    @Test
    void aLaggingServerBehindALoadBalancerRemovesNoInstance() throws IOException {
        Site there = site("there");
        Site here = fast("here");
        TcpProxy http = opened(new TcpProxy(there.port()));
        there.register("db", persistent(1));
        here.mirror("nacos://127.0.0.1:" + http.port() + "?api=2&grpc=" + there.port());
        List<Set<Integer>> lists = here.watch("db");

        http.lead(site("lagging").port());
        awaitHeld(here, 1);
        http.lead(there.port());

        here.awaitEqual();
        assertThat(lists).containsOnly(Set.of(1));
    }

    @Test
    void aLostConfigurationCastsDoubtOnSettingsThatAreResetOnTheSameConnection() throws IOException {
        Site there = site("there");
        Site reset = site("reset");
        Site here = fast("here");
        TcpProxy http = opened(new TcpProxy(there.port()));
        List.of(there, reset).forEach(each -> each.register("db", persistent(1)));
        there.rule("db", "owner", "shop");
        there.publish("limits", "5");
        here.mirror("nacos://127.0.0.1:" + http.port() + "?api=2&grpc=" + there.port());

        http.lead(reset.port());
        here.register("db", persistent(2));

        assertThat(awaitHeld(here, 2)).extracting(HeldChange::getPart).containsExactly("its content", "its settings");
    }

    @Test
    void anEmptySourceEmptiesNoSmallNamespaceOfAClusterAlsoAfterATakeover() throws IOException {
        Site there = site("there");
        Site empty = site("empty");
        List<String> names = IntStream.range(0, 8).mapToObj(i -> "config-" + i).toList();
        names.forEach(name -> there.publish(name, "value"));
        TcpProxy way = opened(new TcpProxy(there.port()));
        List<Site> cluster = cluster(List.of(Ports.free(), Ports.free(), Ports.free()), Map.of());
        Site here = cluster.get(0);
        here.mirror(Api.NACOS_2.at(way.port()));
        names.forEach(name -> here.awaitContent(name, "value"));

        way.lead(empty.port());
        List<HeldChange> held = awaitHeld(here, 8);
        cluster.get(2).close();

        assertThat(awaitHeld(cluster.get(1), 8)).isEqualTo(held);
        keepAll(here);
        names.forEach(name -> empty.awaitContent(name, "value"));
    }

    @Test
    void pendingDeletionsAreHeldInACopiedDirectoryButNotAfterARestart() throws IOException {
        Site there = site("there");
        TcpProxy way = opened(new TcpProxy(there.port()));
        prepare(there, "deleted");
        set(there, "deleted", 1);
        List<String> before = show(there, "deleted");
        try (Site first = fast("here")) {
            first.mirror(Api.ROSTER.at(way.port()));
            way.lead(0);
            set(first, "deleted", 0);
        }
        Directories.copy(folder.resolve("here"), folder.resolve("copy"));
        way.lead(there.port());

        fast("copy").close();
        try (Site copy = fast("copy")) {
            List<HeldChange> held = awaitHeld(copy, 4);
            assertThat(held).extracting(HeldChange::getReason).containsOnly(Reason.REASON_DELETED_IN_COPIED_DIRECTORY);
            assertThat(show(there, "deleted")).isEqualTo(before);
            resolve(copy, accept(held.get(0).getId()));
            assertThat(there.content("CONTENT-deleted")).isEmpty();
            keepAll(copy);
            assertThat(show(copy, "deleted").subList(1, 4)).isEqualTo(before.subList(1, 4));
        }

        awaitSame(there, fast("here"), "deleted");
        assertThat(there.ports("INSTANCE-deleted")).containsExactly(1);
    }

    @Test
    void anInstanceThatChangesItsClusterIsNotDeregistered() throws Exception {
        Site there = site("there");
        Site here = fast("here");
        there.register("db", persistent(1));
        here.mirror(Api.NACOS_2.at(there.port()));

        URI uri = URI.create("http://127.0.0.1:" + here.port()
                + "/nacos/v1/ns/instance?serviceName=db&ip=127.0.0.9&port=1&ephemeral=false&clusterName=B");
        HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(uri)
                                .POST(HttpRequest.BodyPublishers.noBody())
                                .build(),
                        HttpResponse.BodyHandlers.discarding());

        eventually(() ->
                assertThat(there.list("db")).extracting(Instance::getCluster).containsExactly("B"));
        // The next comparison begins after all writes of that one.
        here.register("db", persistent(2));
        eventually(() -> assertThat(there.ports("db")).containsOnly(1, 2));
        assertThat(here.move()
                        .listSourceWrites(ListSourceWritesRequest.getDefaultInstance())
                        .getWritesList())
                .filteredOn(SourceWrite::getConfirmed)
                .extracting(SourceWrite::getAction)
                .isNotEmpty()
                .doesNotContain(SourceWrite.Action.ACTION_DELETE);
    }

    private Site fast(String name) throws IOException {
        return opened(new Site(folder.resolve(name), Map.of(), FastLoop::new));
    }

    private static void prepare(Site site, String... names) {
        for (String name : names) {
            KINDS.forEach(kind -> kind.prepare(site, kind + "-" + name));
        }
    }

    private static void set(Site site, String name, int level) {
        KINDS.forEach(kind -> kind.set(site, kind + "-" + name, level));
    }

    private static List<String> show(Site site, String name) {
        return KINDS.stream().map(kind -> kind.show(site, kind + "-" + name)).toList();
    }

    private static void awaitSame(Site site, Site model, String name) {
        List<String> expected = show(model, name);
        eventually(() -> assertThat(show(site, name)).isEqualTo(expected));
    }

    private static List<HeldChange> awaitHeld(Site site, int count) {
        AtomicReference<ListHeldChangesResponse> last = new AtomicReference<>();
        eventually(() -> {
            ListHeldChangesResponse held = site.move().listHeldChanges(ListHeldChangesRequest.getDefaultInstance());
            assertThat(held.getProblem()).as("%s", site.status()).isEmpty();
            assertThat(held.getChangesList()).hasSize(count);
            last.set(held);
        });
        return Objects.requireNonNull(last.get()).getChangesList();
    }

    private static void keepAll(Site site) {
        ResolveHeldChangesResponse last;
        do {
            last = resolve(site, keep().setAll(true));
            assertThat(last.getFailuresMap()).isEmpty();
        } while (last.getRemaining() > 0);
    }

    private static ResolveHeldChangesRequest.Builder accept(String id) {
        return ResolveHeldChangesRequest.newBuilder()
                .setDecision(Decision.DECISION_ACCEPT)
                .addIds(id);
    }

    private static ResolveHeldChangesRequest.Builder keep() {
        return ResolveHeldChangesRequest.newBuilder().setDecision(Decision.DECISION_KEEP);
    }

    private static ResolveHeldChangesResponse resolve(Site site, ResolveHeldChangesRequest.Builder request) {
        return site.move().resolveHeldChanges(request.build());
    }
}
