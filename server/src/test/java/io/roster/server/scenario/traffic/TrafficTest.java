// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.traffic;

import static io.roster.server.fixture.server.Site.eventually;
import static io.roster.server.fixture.server.Site.service;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.roster.proto.v1.ClientVersion;
import io.roster.proto.v1.DeleteNamespaceRequest;
import io.roster.proto.v1.DeregisterInstanceRequest;
import io.roster.proto.v1.DrainAllRequest;
import io.roster.proto.v1.ExplainRequest;
import io.roster.proto.v1.GetServerRequest;
import io.roster.proto.v1.Instance;
import io.roster.proto.v1.InstanceKey;
import io.roster.proto.v1.InstanceOverride;
import io.roster.proto.v1.InstanceSelector;
import io.roster.proto.v1.ListCallersRequest;
import io.roster.proto.v1.ListClientVersionsRequest;
import io.roster.proto.v1.ListDrainsRequest;
import io.roster.proto.v1.ListDrainsResponse;
import io.roster.proto.v1.ListOverridesRequest;
import io.roster.proto.v1.ListUnusedRequest;
import io.roster.proto.v1.ListUnusedResponse;
import io.roster.proto.v1.RehearseRequest;
import io.roster.proto.v1.Reply;
import io.roster.proto.v1.ServerSummary;
import io.roster.proto.v1.ServiceRef;
import io.roster.proto.v1.SetOverrideRequest;
import io.roster.proto.v1.UndrainRequest;
import io.roster.proto.v1.WhyRequest;
import io.roster.proto.v1.WhyResponse;
import io.roster.proto.v1.WhyResponse.Verdict;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.client.Program;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.loop.Threads;
import io.roster.server.settings.Setting;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Name;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

/** Deregistrations, drains, zones, addresses and answers, on real servers and their protocols. */
@Tag("server")
@Tag("gate")
class TrafficTest extends Sites {

    private static final InstanceSelector ZONE_B =
            InstanceSelector.newBuilder().setZone("b").build();

    /** So long that only a confirmation can end a wait. */
    private static final Map<Setting, Object> PATIENT = Map.of(Setting.DEREGISTRATION_WAIT, 30_000);

    private Program program(Site site, int host, String app) {
        return opened(new Program(site, "127.0.0." + host, app));
    }

    private static CompletableFuture<String> http(Site site, String method, String call) {
        return HttpClient.newHttpClient()
                .sendAsync(
                        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + site.port() + call))
                                .method(method, HttpRequest.BodyPublishers.noBody())
                                .version(HttpClient.Version.HTTP_1_1)
                                .build(),
                        HttpResponse.BodyHandlers.ofString())
                .thenApply(HttpResponse::body);
    }

    private static void assertRefused(Status.Code code, String text, ThrowingCallable call) {
        assertThatThrownBy(call).isInstanceOfSatisfying(StatusRuntimeException.class, refusal -> {
            assertThat(refusal.getStatus().getCode()).isEqualTo(code);
            assertThat(refusal.getStatus().getDescription()).contains(text);
        });
    }

    private static WhyResponse why(Site site, String caller, String ip, long atMs) {
        return site.diagnosis()
                .why(WhyRequest.newBuilder()
                        .setCaller(caller)
                        .setInstance(InstanceKey.newBuilder().setIp(ip).setPort(80))
                        .setAtMs(atMs)
                        .build());
    }

    @Test
    void eachWayToDeregisterWaitsForASubscriberAndHoldsNoOtherCallBack() throws Exception {
        Site site = site("one", PATIENT);
        Program caller = program(site, 31, "shop").subscribes("orders");
        Program provider = program(site, 11, "orders").registers("orders", 80, "a");
        site.register("orders", 80);
        site.register("orders", Site.persistent(81).setIp("127.0.0.12"));
        String instance =
                "/nacos/v1/ns/instance?serviceName=orders&ip=127.0.0.13&port=80&metadata=preserved.ip.delete.timeout%3D3600000";
        assertThat(http(site, "POST", instance).join()).isEqualTo("ok");
        eventually(() -> assertThat(caller.hosts("orders")).hasSize(4));
        caller.holdsReceiptsBack();

        List<CompletableFuture<?>> answers = List.of(
                provider.deregisters("orders"),
                http(site, "DELETE", instance),
                http(site, "DELETE", "/nacos/v1/ns/instance?serviceName=orders&ip=127.0.0.12&port=81&ephemeral=false"),
                CompletableFuture.runAsync(() -> site.deregister("orders", 80, true), Threads.oneEach("deregister")));

        caller.awaitHosts("orders");
        provider.registers("billing", 80, "a");
        assertThat(answers).noneMatch(CompletableFuture::isDone);
        caller.sendsReceipts();
        answers.forEach(CompletableFuture::join);
        ServerSummary server = site.operator().getServer(GetServerRequest.getDefaultInstance());
        assertThat(server.getConfirmedDeregistrations()).isEqualTo(4);
        assertThat(server.getUnconfirmedDeregistrations()).isZero();
    }

    @Test
    void aDeregistrationSaysThatItsTimeWasOver() throws Exception {
        Site site = site("one", Map.of(Setting.DEREGISTRATION_WAIT, 100));
        program(site, 31, "shop").subscribes("orders").holdsReceiptsBack();
        site.register("orders", 80);

        assertThat(site.registry()
                        .deregisterInstance(DeregisterInstanceRequest.newBuilder()
                                .setService(service("orders"))
                                .setInstance(Site.key(80))
                                .build())
                        .getUnconfirmed())
                .isTrue();
        assertThat(http(site, "GET", "/metrics").join())
                .contains("roster_deregistrations_total{outcome=\"unconfirmed\"} 1");
    }

    @Test
    void theServersOfAClusterWaitAndAnswerTogether() {
        List<Integer> ports = List.of(Ports.free(), Ports.free(), Ports.free());
        List<Site> cluster = cluster(ports, PATIENT);
        Site asked = cluster.get(2);
        Program provider = program(cluster.get(0), 11, "orders")
                .registers("orders", 80, "a")
                .registers("unwanted", 80, "a");
        Program caller =
                program(cluster.get(1), 31, "shop").subscribes("orders").subscribes("order");
        caller.awaitHosts("orders", "127.0.0.11");
        for (Site each : cluster) {
            eventually(() -> assertThat(each.diagnosis()
                            .listClientVersions(ListClientVersionsRequest.getDefaultInstance())
                            .getVersionsList())
                    .extracting(ClientVersion::getClients)
                    .containsExactly(2));
        }
        eventually(() -> {
            ListUnusedResponse unused = asked.diagnosis()
                    .listUnused(ListUnusedRequest.newBuilder().setUnusedMs(1).build());
            assertThat(unused.getUnusedList()).extracting(ServiceRef::getName).containsExactly("unwanted");
            assertThat(unused.getMissingList())
                    .extracting(each -> each.getService().getName()
                            + ' '
                            + each.getSimilar().getName())
                    .containsExactly("order orders");
        });
        assertThat(asked.diagnosis()
                        .listCallers(ListCallersRequest.newBuilder()
                                .setService(service("orders"))
                                .build())
                        .getCallersList())
                .extracting(each -> each.getApp() + ' ' + each.getHost() + ' ' + each.getServer())
                .containsExactly("shop 127.0.0.31 127.0.0.1:" + ports.get(1));
        eventually(() -> assertThat(asked.operator()
                        .explain(ExplainRequest.newBuilder()
                                .setService(service("orders"))
                                .setInstance(InstanceKey.newBuilder()
                                        .setIp("127.0.0.11")
                                        .setPort(80))
                                .build())
                        .toString())
                .contains("cannot connect to this address", "ADDRESS_UNREACHABLE"));
        caller.holdsReceiptsBack();

        CompletableFuture<Reply> answer = provider.deregisters("orders");

        caller.awaitHosts("orders");
        eventually(() -> assertThat(why(asked, "shop", "127.0.0.11", 0).getVerdict())
                .isEqualTo(Verdict.VERDICT_LIST_ON_ITS_WAY));
        assertThat(answer).isNotDone();
        caller.sendsReceipts();
        answer.join();
        WhyResponse story = why(asked, "127.0.0.31", "127.0.0.11", 0);
        assertThat(story.getVerdict()).isEqualTo(Verdict.VERDICT_OWN_CACHE);
        assertThat(story.getChanges(0).getText()).contains("deregistered by client 127.0.0.11:", "(orders)");
        assertThat(story.toString()).contains("DEREGISTERED_BY", "LIST_CONFIRMED");
        assertThat(story.getDeliveries(1).getText()).endsWith("confirmed it");
        assertThat(why(asked, "shop", "127.0.0.11", story.getChanges(0).getAtMs() - 1)
                        .getText())
                .contains("was in the list");
        assertThat(why(asked, "127.0.0.99", "127.0.0.11", 0).getUnknown())
                .isEqualTo(WhyResponse.Unknown.UNKNOWN_CONSUMER);
        assertThat(why(asked, "shop", "127.0.0.11", 1).getVerdict()).isEqualTo(Verdict.VERDICT_UNSPECIFIED);
        assertRefused(
                Status.Code.NOT_FOUND,
                "127.0.0.77:80 is not in any recent instance list",
                () -> why(asked, "shop", "127.0.0.77", 0));
    }

    @Test
    void undrainGivesBackExactlyWhatDrainHasTaken() throws Exception {
        Site site = site("one");
        for (int host = 21; host <= 25; host++) {
            program(site, host, "orders").registers("orders", 80, "b");
        }
        program(site, 11, "orders").registers("orders", 80, "a");
        SetOverrideRequest.Builder override = SetOverrideRequest.newBuilder().setService(service("orders"));
        InstanceKey.Builder key = InstanceKey.newBuilder().setPort(80);
        site.operator()
                .setOverride(override.clone()
                        .setInstance(key.setIp("127.0.0.22"))
                        .setEnabled(false)
                        .build());
        site.operator()
                .setOverride(override.clone()
                        .setInstance(key.setIp("127.0.0.23"))
                        .setWeight(5)
                        .putMetadata("k", "v")
                        .build());
        site.operator()
                .setOverride(override.clone()
                        .setInstance(key.setIp("127.0.0.24"))
                        .setEnabled(true)
                        .build());
        Supplier<Set<InstanceOverride>> overrides = () -> Set.copyOf(site.operator()
                .listOverrides(ListOverridesRequest.getDefaultInstance())
                .getOverridesList());
        Set<InstanceOverride> before = overrides.get();
        Program caller = program(site, 31, "shop").subscribes("orders");
        InstanceSelector machine =
                InstanceSelector.newBuilder().setIp("127.0.0.25").build();

        assertThat(site.drains()
                        .drain(DrainAllRequest.newBuilder()
                                .setSelector(ZONE_B)
                                .setTimeoutMs(30_000)
                                .build())
                        .getComplete())
                .isTrue();
        assertThat(caller.hosts("orders")).containsExactly("127.0.0.11");
        site.drains().drain(DrainAllRequest.newBuilder().setSelector(machine).build());
        assertThat(site.drains()
                        .listDrains(ListDrainsRequest.getDefaultInstance())
                        .getDrainsList())
                .extracting(ListDrainsResponse.Drain::getInstances)
                .containsExactly(1, 5);
        site.drains().undrain(UndrainRequest.newBuilder().setSelector(ZONE_B).build());
        caller.awaitHosts("orders", "127.0.0.11", "127.0.0.21", "127.0.0.23", "127.0.0.24");
        site.drains().undrain(UndrainRequest.newBuilder().setSelector(machine).build());

        assertThat(overrides.get()).isEqualTo(before);
        assertRefused(
                Status.Code.NOT_FOUND,
                "no drain of the zone b",
                () -> site.drains()
                        .undrain(UndrainRequest.newBuilder().setSelector(ZONE_B).build()));
    }

    @Test
    void theLastHealthyInstanceNeedsForceAndMoreServicesThanWaitsCanBeDrained() throws Exception {
        Site site = site("one");
        Program machine = program(site, 21, "");
        IntStream.range(0, 250).forEach(each -> machine.registers("s" + each, 80, "b"));
        DrainAllRequest.Builder drain =
                DrainAllRequest.newBuilder().setSelector(ZONE_B).setTimeoutMs(30_000);

        assertRefused(
                Status.Code.FAILED_PRECONDITION,
                "and 240 more. To drain anyway",
                () -> site.drains().drain(drain.build()));
        assertThat(site.ports("s0")).containsExactly(80);
        assertThat(site.drains()
                        .rehearse(RehearseRequest.newBuilder()
                                .setSelector(InstanceSelector.newBuilder().setApp("s7"))
                                .build())
                        .getTotal())
                .isOne();
        assertThat(site.drains().drain(drain.setForce(true).build()).getComplete())
                .isTrue();
        assertThat(site.ports("s249")).isEmpty();
        assertRefused(
                Status.Code.INVALID_ARGUMENT,
                "selector",
                () -> site.drains().drain(DrainAllRequest.getDefaultInstance()));
    }

    @Test
    void twoHostsWithTheSameWrongAddressAreBothCorrectedAndCanDeregister() throws Exception {
        Site site = site("one");
        Instance.Builder container = Instance.newBuilder().setIp("172.17.0.2").setPort(80);
        Program early = program(site, 11, "orders").registers("orders", container);
        Program caller = program(site, 31, "shop").subscribes("orders");

        site.rule("orders", "roster.addresses", "172.17.0.0/16=connection");
        program(site, 12, "orders").registers("orders", container);
        String instance = "?serviceName=orders&ip=172.17.0.2&port=80&metadata=preserved.ip.delete.timeout%3D3600000";
        http(site, "POST", "/nacos/v1/ns/instance" + instance).join();

        caller.awaitHosts("orders", "127.0.0.1", "127.0.0.11", "127.0.0.12");
        assertThat(site.list("orders"))
                .allSatisfy(
                        each -> assertThat(each.getMetadataMap()).containsEntry("roster.registered-ip", "172.17.0.2"));
        assertThat(http(site, "PUT", "/nacos/v1/ns/instance/beat" + instance).join())
                .contains("10200");
        assertThat(http(site, "DELETE", "/nacos/v1/ns/instance" + instance).join())
                .isEqualTo("ok");
        assertThat(early.deregisters(
                                "orders",
                                InstanceKey.newBuilder()
                                        .setIp("172.17.0.2")
                                        .setPort(80)
                                        .build())
                        .join()
                        .getCode())
                .isEqualTo(Reply.Code.CODE_OK);
        caller.awaitHosts("orders", "127.0.0.12");
        site.rule("orders", "other", "");
        caller.awaitHosts("orders", "172.17.0.2");
    }

    @ParameterizedTest
    @CsvSource({
        "roster.slow-start,60",
        "roster.slow-start,2d",
        "roster.same-zone,0",
        "roster.addresses,10.0.0.0/8",
        "roster.addresses,10.0.0.0/8=host"
    })
    void aWrongRuleIsRefused(String key, String value) throws Exception {
        Site site = site("one");

        assertRefused(Status.Code.INVALID_ARGUMENT, key, () -> site.rule("orders", key, value));
        assertRefused(
                Status.Code.INVALID_ARGUMENT,
                key,
                () -> site.register("orders", Site.instance(80).putMetadata(key, value)));
    }

    @Test
    void queriesOverHttpAndDnsFollowZonesAndParents() throws Exception {
        Site site = site("one", Map.of(Setting.ZONE_NETWORKS, "127.0.0.1=a", Setting.DNS_PORT, Ports.free()));
        program(site, 11, "orders").registers("test/orders", 80, "a");
        program(site, 21, "orders").registers("test/orders", 80, "b");
        site.rule("test/orders", "roster.same-zone", "1");
        site.inherit("PR-7", "test");
        SimpleResolver dns =
                new SimpleResolver(new InetSocketAddress(InetAddress.getLoopbackAddress(), site.dnsPort()));
        dns.setTCP(true);

        assertThat(http(site, "GET", "/nacos/v1/ns/instance/list?serviceName=orders&namespaceId=PR-7")
                        .join())
                .contains("127.0.0.11")
                .doesNotContain("127.0.0.21");
        assertThat(http(site, "GET", "/nacos/v1/ns/service/list?pageNo=1&pageSize=9&namespaceId=PR-7")
                        .join())
                .contains("orders");
        assertThat(dns.send(org.xbill.DNS.Message.newQuery(org.xbill.DNS.Record.newRecord(
                                Name.fromString("orders.DEFAULT_GROUP.pr-7.svc.roster."), Type.A, DClass.IN)))
                        .getSection(Section.ANSWER))
                .extracting(org.xbill.DNS.Record::rdataToString)
                .containsExactly("127.0.0.11");
    }

    @Test
    void configurationsAreInheritedPushedAndKeptAfterARestart() throws Exception {
        Site site = site("one");
        site.publish("test/a", "of test");
        Program child = program(site, 31, "shop").watches("pr/a", "deadly");

        site.inherit("pr", "test");
        child.awaitContent("of test");
        CompletableFuture<HttpResponse<String>> poll = HttpClient.newHttpClient()
                .sendAsync(
                        HttpRequest.newBuilder(
                                        URI.create(
                                                "http://127.0.0.1:" + site.port()
                                                        + "/nacos/v1/cs/configs/listener?Listening-Configs=b%02DEFAULT_GROUP%02%02pr%01"))
                                .header("Long-Pulling-Timeout", "60000")
                                .version(HttpClient.Version.HTTP_1_1)
                                .POST(HttpRequest.BodyPublishers.noBody())
                                .build(),
                        HttpResponse.BodyHandlers.ofString());
        site.publish("test/b", "new");
        assertThat(poll.join().body()).startsWith("b%02");
        site.publish("pr/a", "own");
        child.awaitContent("own");
        site.publish("test/a", "later");
        assertThat(site.content("test/a")).isEqualTo("later");
        site.delete("pr/a");
        child.awaitContent("later");
        site.inherit("pr", "");
        child.awaitContent("");
        site.inherit("pr", "test");
        // Nacos's call knows no parent, and keeps it.
        assertThat(http(site, "PUT", "/nacos/v1/console/namespaces?namespace=pr&namespaceShowName=Seven")
                        .join())
                .isEqualTo("true");
        site.close();

        assertThat(http(site("one"), "GET", "/nacos/v1/cs/configs?dataId=a&group=DEFAULT_GROUP&tenant=pr")
                        .join())
                .isEqualTo("later");
    }

    @Test
    void circlesFourLevelsAndOrphansAreRefused() throws Exception {
        Site site = site("one");
        List.of("test", "other").forEach(each -> site.inherit(each, ""));
        site.inherit("team", "test");
        site.inherit("pr", "team");

        assertRefused(
                Status.Code.FAILED_PRECONDITION, "cycle: test -> pr -> team -> test", () -> site.inherit("test", "pr"));
        assertRefused(Status.Code.FAILED_PRECONDITION, "cycle: new -> new", () -> site.inherit("new", "new"));
        assertRefused(Status.Code.FAILED_PRECONDITION, "too many levels", () -> site.inherit("new", "pr"));
        assertRefused(Status.Code.FAILED_PRECONDITION, "too many levels", () -> site.inherit("test", "other"));
        assertRefused(Status.Code.NOT_FOUND, "did you mean: test?", () -> site.inherit("new", "tset"));
        assertRefused(
                Status.Code.FAILED_PRECONDITION,
                "has children: team",
                () -> site.operator()
                        .deleteNamespace(DeleteNamespaceRequest.newBuilder()
                                .setId("test")
                                .build()));
    }
}
