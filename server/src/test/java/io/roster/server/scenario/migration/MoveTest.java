// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.migration;

import static io.roster.server.fixture.server.Site.config;
import static io.roster.server.fixture.server.Site.eventually;
import static io.roster.server.fixture.server.Site.instance;
import static io.roster.server.fixture.server.Site.key;
import static io.roster.server.fixture.server.Site.persistent;
import static io.roster.server.fixture.server.Site.publication;
import static io.roster.server.fixture.server.Site.service;
import static io.roster.server.fixture.server.Site.texts;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Sets;
import io.roster.proto.v1.CheckSourceRequest;
import io.roster.proto.v1.Configuration;
import io.roster.proto.v1.ExpectClientsRequest;
import io.roster.proto.v1.ExplainRequest;
import io.roster.proto.v1.FinishMoveRequest;
import io.roster.proto.v1.GetConfigRequest;
import io.roster.proto.v1.GetServiceRequest;
import io.roster.proto.v1.GrayRule;
import io.roster.proto.v1.ListNamespacesRequest;
import io.roster.proto.v1.MoveFinding;
import io.roster.proto.v1.MoveStatus;
import io.roster.proto.v1.Namespace;
import io.roster.proto.v1.SendClientsRequest;
import io.roster.proto.v1.SetHealthRequest;
import io.roster.proto.v1.SetNamespaceRequest;
import io.roster.proto.v1.SetServiceRequest;
import io.roster.proto.v1.SourceCheck;
import io.roster.proto.v1.SourceNamespace;
import io.roster.proto.v1.StartMoveRequest;
import io.roster.server.files.PrivateFiles;
import io.roster.server.fixture.TcpProxy;
import io.roster.server.fixture.client.EurekaRequests;
import io.roster.server.fixture.server.ShiftedClocks;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Site.Api;
import io.roster.server.fixture.server.Sites;
import io.roster.server.property.Property;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.security.authentication.UsersText;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A mirror between two servers, over each API that a source can have. */
@Tag("migration")
class MoveTest extends Sites {
    @Test
    void bothSidesListTheInstancesOfTheOtherOneAsCopiesUntilTheMoveIsFinished() throws IOException {
        Site there = site("there");
        Site here = site("here");
        there.register("orders", 1);
        here.register("orders", 2);
        here.mirror(Api.NACOS_3.at(there.port()));

        there.awaitPorts("orders", 1, 2);
        assertThat(here.list("orders"))
                .extracting(each -> each.getMetadataOrDefault("roster.copy", ""))
                .containsExactly("nacos://127.0.0.1:" + there.port(), "");
        assertThat(there.list("orders").get(1).getMetadataOrDefault("roster.copy", ""))
                .startsWith("roster-");
        assertThat(here.operator()
                        .explain(ExplainRequest.newBuilder()
                                .setService(service("orders"))
                                .setInstance(key(1))
                                .build())
                        .toString())
                .contains("it is synchronized from the source registry nacos://");
        eventually(() -> assertThat(here.status())
                .extracting(MoveStatus::getClientsThere, MoveStatus::getClientsHere)
                .containsExactly(1, 1));
        assertThatThrownBy(() -> here.move().finishMove(FinishMoveRequest.getDefaultInstance()))
                .hasMessageContaining("1 in the source, 1 in Roster");

        here.move().finishMove(FinishMoveRequest.newBuilder().setForce(true).build());
        here.awaitPorts("orders", 2);
        there.awaitPorts("orders", 1);
        assertThat(here.status().getState()).isEqualTo(MoveStatus.State.STATE_FINISHED);
    }

    @ParameterizedTest
    @EnumSource
    void everythingDurableIsCopiedAndFollowedInBothDirections(Api api) throws IOException {
        Site there = site("there");
        Site here = site("here");
        there.operator()
                .setNamespace(SetNamespaceRequest.newBuilder()
                        .setNamespace(Namespace.newBuilder().setId("test").setName("Test"))
                        .build());
        there.register("test/db", persistent(1).setWeight(3));
        configure(there, "test/db", 0.5);
        there.publish("test/shop", "one");
        there.publish("test/shop", "two");
        there.configs()
                .publish(publication("test/shop", "three")
                        .setType("yaml")
                        .setTags("a,b")
                        .setDescription("limits")
                        .build());
        there.configs()
                .publish(publication("test/shop", "trial")
                        .setGray("beta")
                        .setRule(GrayRule.newBuilder().setAddresses("127.0.0.7"))
                        .build());
        here.publish("own/flags", "on");

        SourceCheck check = here.check(api.at(there.port()));
        assertThat(check.getNamespacesList())
                .contains(SourceNamespace.newBuilder()
                        .setId("test")
                        .setServices(1)
                        .setPersistentInstances(1)
                        .setConfigs(1)
                        .setVersions(4)
                        .setGrayVersions(1)
                        .build());
        assertThat(here.content("test/shop")).isEmpty();
        assertThat(there.content("own/flags")).isEmpty();
        here.start(StartMoveRequest.newBuilder().setHistory(true));

        eventually(() -> assertThat(here.operator()
                        .listNamespaces(ListNamespacesRequest.getDefaultInstance())
                        .getNamespacesList())
                .extracting(Namespace::getName)
                .contains("Test"));
        assertThat(here.list("test/db")).isEqualTo(there.list("test/db"));
        assertThat(threshold(here, "test/db")).isEqualTo(0.5);
        assertThat(here.contents("test/shop")).containsExactly("one", "two", "three");
        assertThat(here.configs()
                        .get(GetConfigRequest.newBuilder()
                                .setKey(config("test/shop"))
                                .build()))
                .extracting(Configuration::getType, Configuration::getTags, Configuration::getDescription)
                .containsExactly("yaml", "a,b", "limits");
        assertThat(here.history("test/shop").getGraysList())
                .extracting(each -> each.getRule().getAddresses())
                .containsExactly("127.0.0.7");
        there.awaitContent("own/flags", "on");

        for (List<Site> way : List.of(List.of(there, here), List.of(here, there))) {
            Site from = way.get(0);
            Site to = way.get(1);
            from.publish("test/shop", "by " + from.port());
            from.publish("new", "value");
            from.register("test/db", persistent(2));
            to.awaitContent("test/shop", "by " + from.port());
            to.awaitContent("new", "value");
            to.awaitPorts("test/db", 1, 2);
            from.operator()
                    .setHealth(SetHealthRequest.newBuilder()
                            .setService(service("test/db"))
                            .setInstance(key(2))
                            .build());
            eventually(() -> assertThat(to.list("test/db").get(1).getHealthy()).isFalse());
            from.delete("new");
            from.deregister("test/db", 2, false);
            to.awaitContent("new", "");
            to.awaitPorts("test/db", 1);
        }
        configure(here, "test/db", 0.25);
        eventually(() -> assertThat(threshold(there, "test/db")).isEqualTo(0.25));
        here.awaitEqual();
    }

    private static void configure(Site site, String service, double threshold) {
        site.operator()
                .setService(SetServiceRequest.newBuilder()
                        .setService(service(service))
                        .setProtectionThreshold(threshold)
                        .build());
    }

    private static double threshold(Site site, String service) {
        return site.registry()
                .getService(GetServiceRequest.newBuilder()
                        .setService(service(service))
                        .build())
                .getProtectionThreshold();
    }

    /** Checks the history of both sides: a listed instance stays until it is deregistered, and no configuration becomes older. */
    @ParameterizedTest
    @EnumSource
    void randomChangesOnBothSidesEndEqualAndNeverGoBack(Api api) throws IOException {
        long seed = Property.firstSeed();
        Random random = new Random(seed);
        List<Site> sides = List.of(site("there"), site("here"));
        List<List<Set<Integer>>> seen =
                sides.stream().map(side -> side.watch("orders")).toList();
        sides.get(1).mirror(api.at(sides.get(0).port()));
        Map<Integer, Site> living = new TreeMap<>();
        int[] published = new int[2];
        for (int step = 1; step <= 150; step++) {
            int side = random.nextInt(2);
            switch (random.nextInt(4)) {
                case 0, 1 -> {
                    sides.get(side).register("orders", step);
                    living.put(step, sides.get(side));
                }
                case 2 ->
                    living.keySet().stream()
                            .skip(random.nextInt(living.size() + 1))
                            .findFirst()
                            .ifPresent(port ->
                                    Objects.requireNonNull(living.remove(port)).deregister("orders", port, true));
                default -> sides.get(side).publish("of-" + side, Integer.toString(++published[side]));
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(random.nextInt(40)));
        }
        for (int side = 0; side < 2; side++) {
            Site site = sides.get(side);
            site.awaitPorts("orders", living.keySet().toArray(Integer[]::new));
            for (int author = 0; author < 2; author++) {
                site.awaitContent("of-" + author, published[author] == 0 ? "" : Integer.toString(published[author]));
                assertThat(site.contents("of-" + author).stream()
                                .map(Integer::valueOf)
                                .toList())
                        .as("seed %d", seed)
                        .isSorted();
            }
            List<Set<Integer>> lists = List.copyOf(seen.get(side));
            for (int i = 1; i < lists.size(); i++) {
                assertThat(Sets.difference(lists.get(i - 1), lists.get(i)))
                        .as("seed %d: what list %d has lost", seed, i)
                        .noneMatch(living::containsKey);
            }
        }
        sides.get(1).awaitEqual();
    }

    @ParameterizedTest
    @CsvSource({"CONFLICTS_THEIRS, theirs, theirs", "CONFLICTS_OURS, ours, ours", "CONFLICTS_NEWEST, ours, theirs"})
    void conflictsNeedAChoice(StartMoveRequest.Conflicts choice, String first, String second) throws IOException {
        Site there = site("there");
        Site here = site("here");
        there.publish("first", "theirs");
        here.publish("second", "ours");
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
        here.publish("first", "ours");
        there.publish("second", "theirs");

        assertThat(texts(here.check(Api.NACOS_2.at(there.port())).getFindingsList()))
                .startsWith("KIND_CONFLICT configuration public/DEFAULT_GROUP/first: both registries have it, with"
                        + " different content or attributes");
        MoveFinding conflict = here.status().getCheck().getFindings(0);
        assertThat(conflict.getCodedSubject().getCode()).isEqualTo("CONFIGURATION");
        assertThat(conflict.getCodedText().getArguments(0).getCode()).isEqualTo("PART_CONTENT");
        assertThatThrownBy(() -> here.move().startMove(StartMoveRequest.getDefaultInstance()))
                .hasMessageContaining("theirs, ours or newest");
        here.start(StartMoveRequest.newBuilder().setConflicts(choice));
        for (Site side : List.of(here, there)) {
            side.awaitContent("first", first);
            side.awaitContent("second", second);
        }
    }

    @Test
    void aVersionThatTheSourcesOlderOneReplacesCanBeRolledBack() throws IOException {
        // Both versions are published 100 days ago, and today's clocks are right.
        ShiftedClocks clocks = new ShiftedClocks();
        clocks.jump(Duration.ofDays(-100));
        Site there = opened(new Site(folder.resolve("there"), Map.of(), clocks::of));
        Site here = opened(new Site(folder.resolve("here"), Map.of(), clocks::of));
        there.publish("pool", "theirs");
        here.publish("pool", "ours");
        clocks.skip(Duration.ofDays(100));

        here.check(Api.ROSTER.at(there.port()));
        here.start(StartMoveRequest.newBuilder().setConflicts(StartMoveRequest.Conflicts.CONFLICTS_THEIRS));
        here.awaitContent("pool", "theirs");
        clocks.skip(Duration.ofHours(2));
        here.publish("other", "the first change of an hour lets the history expire");

        assertThat(here.contents("pool")).containsExactly("ours", "theirs");
    }

    @Test
    void whatOneSideRefusesIsNamedByTheCheckAndByTheStatus() throws IOException {
        Site there = site("there");
        Site here = site("here", Map.of(Setting.MAX_METADATA_LENGTH, 200, Setting.MAX_NAME_LENGTH, 10));
        there.register("a-very-long-name", 1);
        there.register("orders", instance(1).putMetadata("text", "x".repeat(300)));
        there.register("billing", 1);
        here.publish("flags", "on");
        here.configs()
                .publish(publication("flags", "off")
                        .setGray("half")
                        .setRule(GrayRule.newBuilder().setPercent(50))
                        .build());

        assertThat(texts(here.check(Api.NACOS_2.at(there.port())).getFindingsList()))
                .anyMatch(each -> each.matches(
                        "KIND_DIFFERENCE service .*/a-very-long-name: it is not copied.*at most 10 characters.*"))
                .anyMatch(each -> each.matches(
                        "KIND_DIFFERENCE service .*/orders, instance 127.0.0.9:1: it is not copied.*metadata.*"))
                .anyMatch(each -> each.endsWith("flags: the source does not support gray version half"));
        here.move().startMove(StartMoveRequest.getDefaultInstance());
        here.awaitPorts("billing", 1);

        eventually(() -> assertThat(texts(here.status().getDifferencesList()))
                .hasSize(3)
                .anyMatch(each -> each.contains(
                        "orders: 127.0.0.9:1 is listed only in the source; Roster rejects it: metadata")));
        assertThat(here.status().hasEqualMs()).isFalse();
        assertThatThrownBy(() -> here.move().sendClients(SendClientsRequest.getDefaultInstance()))
                .hasMessageContaining("the registries differ");
    }

    @Test
    void aWrongPasswordAndAnAccountWithTooFewPermissionsAreProblemsOfTheCheck() throws IOException {
        ApiToken token = ApiToken.random();
        Path users = new UsersText()
                .user("admin", "operate *")
                .user("reader", "read *")
                .token(token, "test", "operate *")
                .in(folder.resolve("users.json"));
        Site there = site("there", Map.of(Setting.USERS, users)).as(token);
        Site here = site("here");
        there.register("orders", 1);
        CheckSourceRequest.Builder request = CheckSourceRequest.newBuilder().setSource(Api.NACOS_2.at(there.port()));

        assertThat(texts(here.check(request.setUser("admin").setPassword("wrong"))
                        .getFindingsList()))
                .singleElement()
                .asString()
                .contains("KIND_PROBLEM", "the login of admin has failed")
                .doesNotContain("wrong\"");
        assertThat(texts(here.check(request.setUser("reader").setPassword("secret"))
                                .getFindingsList())
                        .get(0))
                .contains("KIND_PROBLEM namespace public", "does not have the write permission");
        assertThatThrownBy(() -> here.move().startMove(StartMoveRequest.getDefaultInstance()))
                .hasMessageContaining("FAILED_PRECONDITION: namespace public");

        here.check(request.setUser("admin"));
        here.start(StartMoveRequest.newBuilder());
        assertThat(here.ports("orders")).containsExactly(1);
        Path plan = folder.resolve("here/move.plan");
        assertThat(PrivateFiles.isPrivate(plan)).isTrue();
        assertThat(here.status().toString()).doesNotContain("secret");
        here.move().finishMove(FinishMoveRequest.getDefaultInstance());
        assertThat(Files.readString(plan, StandardCharsets.ISO_8859_1)).doesNotContain("secret");
    }

    @Test
    void wrongRequestsChangeNothing() throws IOException {
        Site here = site("here");
        TcpProxy closed = opened(new TcpProxy(0));
        for (String secret : List.of(
                "nacos://admin:secret@127.0.0.1",
                "nacos://admin:secret/x@127.0.0.1",
                "nacos://127.0.0.1?username=admin&password=secret",
                "secret")) {
            assertThatThrownBy(() -> here.check(secret))
                    .hasMessageContaining("expected: nacos://HOST:PORT or roster://HOST:PORT")
                    .hasMessageNotContaining("secret");
            assertThatThrownBy(() -> here.roster("migrate", "back", "--to", secret))
                    .hasMessageNotContaining("secret");
        }
        assertThat(here.roster("call", "ListAuditEvents", "{}"))
                .contains("CheckSource", "SendClients")
                .doesNotContain("secret");
        for (String wrong : List.of(
                "",
                "127.0.0.1:8848",
                "consul://127.0.0.1",
                "nacos://127.0.0.1:99999",
                "nacos://127.0.0.1?grpc=70000",
                "nacos://127.0.0.1?api=2&api=3",
                "nacos://" + "a".repeat(600),
                Api.ROSTER.at(here.port()))) {
            assertThatThrownBy(() -> here.check(wrong)).hasMessageContaining("INVALID_ARGUMENT: source");
        }
        assertThatThrownBy(() -> here.move().startMove(StartMoveRequest.getDefaultInstance()))
                .hasMessageContaining("was not checked");
        assertThatThrownBy(() -> here.move().sendClients(SendClientsRequest.getDefaultInstance()))
                .hasMessageContaining("no migration is running");
        assertThatThrownBy(() -> here.move()
                        .sendClients(
                                SendClientsRequest.newBuilder().setTo("roster").build()))
                .hasMessageContaining("INVALID_ARGUMENT: to");
        assertThatThrownBy(() -> here.move()
                        .expectClients(
                                ExpectClientsRequest.newBuilder().setMinutes(61).build()))
                .hasMessageContaining("1 to 60");
        assertThatThrownBy(() -> here.move().finishMove(FinishMoveRequest.getDefaultInstance()))
                .hasMessageContaining("no migration is running");
        assertThat(here.status()).isEqualTo(MoveStatus.getDefaultInstance());

        assertThat(texts(here.check(Api.NACOS_3.at(closed.port())).getFindingsList()))
                .singleElement()
                .asString()
                .contains("cannot reach");
        assertThat(texts(here.check("nacos://127.0.0.1:" + site("there").port() + "/other")
                        .getFindingsList()))
                .singleElement()
                .asString()
                .contains("does not respond like Nacos");
    }

    @Test
    void aSourceOutsideOfTheCheckedNetworksIsNotConnectedTo() throws IOException {
        Site there = site("there");
        Site here = site("here", Map.of(Setting.CHECKED_NETWORKS, "127.0.0.2/32"));
        for (Api api : List.of(Api.NACOS_3, Api.ROSTER)) {
            assertThat(texts(here.check(api.at(there.port())).getFindingsList()))
                    .singleElement()
                    .asString()
                    .contains("checked-networks");
        }
    }

    @Test
    void onlyTheChosenNamespacesAreMirrored() throws IOException {
        Site there = site("there");
        Site here = site("here");
        there.register("test/orders", 1);
        there.register("orders", 1);
        here.register("billing", 1);
        here.check(CheckSourceRequest.newBuilder()
                .setSource(Api.NACOS_3.at(there.port()))
                .addNamespaces("test"));
        here.start(StartMoveRequest.newBuilder());

        assertThat(here.ports("test/orders")).containsExactly(1);
        assertThat(here.ports("orders")).isEmpty();
        assertThat(there.ports("billing")).isEmpty();
    }

    @Test
    void twoSitesListEachOtherOnlyAsAReserve() throws IOException {
        Site there = site("there");
        Site here = site("here");
        there.register("orders", 1);
        there.register("db", persistent(3));
        here.register("orders", 2);
        here.check(Api.ROSTER.at(there.port()));
        here.start(StartMoveRequest.newBuilder().setReserve(true));
        assertThat(here.ports("orders")).containsExactly(2);
        assertThat(there.ports("orders")).containsExactly(1);
        assertThat(here.ports("db")).containsExactly(3);

        List<Set<Integer>> lists = here.watch("orders");
        here.deregister("orders", 2, true);
        here.register("orders", 4);
        eventually(() -> assertThat(lists).last().isEqualTo(Set.of(4)));
        assertThat(lists).doesNotContain(Set.of());
        there.deregister("orders", 1, true);
        there.awaitPorts("orders", 4);
    }

    @Test
    void anotherSiteGetsAEurekaInstanceWithItsHostNameAndACanaryOnlyUnderItsVipAddress() throws IOException {
        Site there = site("there", Map.of(Setting.EUREKA_NAMESPACE, "public"));
        Site here = site("here", Map.of(Setting.EUREKA_NAMESPACE, "public"));
        Map.of("bill", there, "shop", here).forEach((app, site) -> {
            EurekaRequests.to(site).register(EurekaRequests.instance(app, "stable", 1));
            EurekaRequests.to(site)
                    .register(EurekaRequests.instance(app, "canary", 2).put("vipAddress", app + "-canary"));
        });
        here.check(Api.ROSTER.at(there.port()));
        here.start(StartMoveRequest.newBuilder().setReserve(true));

        Map.of("bill", here, "shop", there).forEach((app, site) -> {
            site.awaitPorts(app + "-canary", 2);
            site.awaitPorts(app, 1);
            assertThat(EurekaRequests.to(site).get("/vips/" + app).findValuesAsText("hostName"))
                    .containsExactly("host-9");
        });
    }

    @Test
    void aPersistentInstanceComesBackBesideTheReserve() throws IOException {
        Site there = site("there");
        Site here = site("here");
        there.register("db", persistent(1));
        here.register("db", persistent(2));
        there.register("orders", 3);
        here.check(Api.ROSTER.at(there.port()));
        here.start(StartMoveRequest.newBuilder().setReserve(true));
        eventually(
                () -> assertThat(here.roster("migrate", "status")).contains("; 1 client in the source, 0 in Roster"));

        for (Site side : List.of(there, here)) {
            int port = side == there ? 1 : 2;
            side.deregister("db", port, false);
            side.awaitPorts("db", 3 - port);
            assertThat(registerOverNacos(side, port, false)).isEqualTo("ok");
            side.awaitPorts("db", port);
            assertThat(registerOverNacos(side, 9, true)).contains("is persistent service");
        }
    }

    private static String registerOverNacos(Site site, int port, boolean isEphemeral) {
        URI uri = URI.create("http://127.0.0.1:" + site.port() + "/nacos/v1/ns/instance?serviceName=db&ip=127.0.0.9"
                + "&metadata=roster.check%3Dnone&port=" + port + "&ephemeral=" + isEphemeral);
        return HttpClient.newHttpClient()
                .sendAsync(
                        HttpRequest.newBuilder(uri)
                                .POST(HttpRequest.BodyPublishers.noBody())
                                .build(),
                        HttpResponse.BodyHandlers.ofString())
                .join()
                .body();
    }
}
