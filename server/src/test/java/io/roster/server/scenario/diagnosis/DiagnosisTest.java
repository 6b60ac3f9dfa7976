// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.diagnosis;

import static io.roster.server.fixture.server.Site.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.proto.v1.Instance;
import io.roster.proto.v1.InstanceKey;
import io.roster.proto.v1.Reply;
import io.roster.proto.v1.WhyRequest;
import io.roster.proto.v1.WhyResponse;
import io.roster.proto.v1.WhyResponse.Presence;
import io.roster.proto.v1.WhyResponse.Unknown;
import io.roster.proto.v1.WhyResponse.Verdict;
import io.roster.server.cli.command.ClientCommands;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.client.Program;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.ParameterException;

/** What {@code why}, {@code explain} and {@code callers} say, and how commands find an instance. */
@Tag("server")
@Tag("gate")
class DiagnosisTest extends Sites {
    private static final Map<Setting, Object> IN_MEMORY = Map.of(Setting.DURABLE, false, Setting.WARM_START, true);

    private Site site;

    @BeforeEach
    void start() throws IOException {
        site = site("one", IN_MEMORY);
    }

    @Test
    void aProtectedUnhealthyInstanceWasListedUntilTheThresholdWasRemoved() throws Exception {
        provider(11, "orders", "a");
        Program sick = provider(12, "orders", "a");
        nacos("PUT", "service?serviceName=orders&protectThreshold=0.5");
        program(31, "shop").subscribes("orders");
        sick.registers(
                "orders", Instance.newBuilder().setIp(sick.host).setPort(80).setHealthy(false));
        long callMs = moment();
        nacos("PUT", "service?serviceName=orders&protectThreshold=0");

        WhyResponse story = why("shop", 12, callMs);
        assertThat(story.getVerdict()).isEqualTo(Verdict.VERDICT_LISTED);
        assertThat(story.getText()).contains("protection threshold");
        assertThat(why("shop", 12, 0).getPresence()).isEqualTo(Presence.PRESENCE_WITHHELD);
    }

    @Test
    void anInstanceOfAnotherZoneWasListedOnlyWhileTheCallersZoneWasEmpty() {
        provider(21, "orders", "b");
        roster(0, "service set orders --same-zone 1");
        Program shop = program(31, "shop").registers("shop", 80, "a").subscribes("orders");
        long beforeMs = moment();
        provider(11, "orders", "a");
        shop.awaitHosts("orders", "127.0.0.11");
        long afterMs = moment();
        roster(0, "service set orders --same-zone off");

        assertThat(why("shop", 21, beforeMs).getVerdict()).isEqualTo(Verdict.VERDICT_LISTED);
        WhyResponse story = why("shop", 21, afterMs);
        assertThat(story.getVerdict()).isEqualTo(Verdict.VERDICT_UNCONFIRMED);
        assertThat(story.getChanges(0).getText()).contains("left traffic", "zone");
        assertThat(why("shop", 21, 0).getVerdict()).isEqualTo(Verdict.VERDICT_LISTED);
    }

    @Test
    void anInstanceOfTheParentWasListedOnlyUntilTheChildHadItsOwn() throws IOException {
        site = site("durable");
        provider(11, "test/orders", "a");
        site.inherit("pr", "test");
        Program shop = program(31, "shop").subscribes("pr/orders");
        long inheritedMs = moment();
        provider(12, "pr/orders", "a");
        shop.awaitHosts("orders", "127.0.0.12");

        WhyResponse story = why("shop", 11, 0);
        assertThat(story.getPresence()).isEqualTo(Presence.PRESENCE_WITHHELD);
        assertThat(story.getChanges(0).getText()).contains("namespace");

        site.inherit("pr", "");
        assertThat(why("shop", 11, inheritedMs).getVerdict()).isEqualTo(Verdict.VERDICT_LISTED);
    }

    @Test
    void aNamespaceChoosesAmongTheServicesAtOneAddress() throws IOException {
        site = site("durable");
        provider(11, "test/orders", "a");
        provider(11, "prod/billing", "a");
        site.inherit("pr", "test");
        WhyRequest.Builder request = WhyRequest.newBuilder()
                .setCaller("shop")
                .setInstance(InstanceKey.newBuilder().setIp("127.0.0.11").setPort(80));

        Map.of("prod", "billing", "test", "orders", "pr", "orders").forEach((namespace, service) -> {
            WhyResponse story =
                    site.diagnosis().why(request.setNamespace(namespace).build());
            assertThat(story.getService().getName()).as(namespace).isEqualTo(service);
        });
    }

    @Test
    void aCallerThatHasEndedIsStillKnownByTheNameOfItsService() {
        Program leaving = provider(11, "orders", "a");
        Program cart = program(31, "").subscribes("orders").registers("cart", 80, "a");
        leaving.deregisters("orders").join();
        long callMs = moment();
        cart.deregisters("cart").join();
        cart.close();
        provider(12, "orders", "a");
        eventually(() -> assertThat(roster(0, "callers orders")).doesNotContain(cart.host));

        assertThat(why("cart", 11, callMs).getVerdict()).isEqualTo(Verdict.VERDICT_OWN_CACHE);
    }

    @Test
    void aCallBeforeARestartIsNotKnown() throws IOException {
        Program leaving = provider(11, "orders", "a");
        program(31, "shop").subscribes("orders");
        leaving.deregisters("orders").join();
        long callMs = moment();
        site.close();
        start();
        program(31, "shop").subscribes("orders");

        assertThat(why("shop", 11, callMs).getUnknown()).isEqualTo(Unknown.UNKNOWN_HISTORY);
        assertThat(roster(3, "why shop 127.0.0.11:80 --at " + Instant.ofEpochMilli(callMs)))
                .contains("deregistered by", "not known");
    }

    @Test
    void aMistypedCallerAndTheFutureAreNotKnown() {
        Program leaving = provider(11, "orders", "a");
        program(31, "shop").subscribes("orders");
        assertThat(why("shopp", 11, 0).getUnknown()).isEqualTo(Unknown.UNKNOWN_CONSUMER);
        assertThat(roster(3, "why shop 127.0.0.11:80 --at " + Instant.now().plusSeconds(8 * 3_600)))
                .contains("future");

        leaving.deregisters("orders").join();
        assertThat(roster(3, "why shopp 127.0.0.11:80")).contains("has a record");
        assertThat(roster(1, "why shop 127.0.0.77:80")).contains("not in any recent");
    }

    @Test
    void theStepsOfSlowStartsDoNotPushADeploymentOutOfTheHistory() {
        IntStream.range(80, 88).forEach(port -> site.register("orders", port));
        site.rule("orders", "roster.slow-start", "100ms");
        program(31, "shop").subscribes("orders");
        long callMs = moment();
        for (int port = 80; port < 88; port++) {
            site.register("orders", port + 100);
            site.deregister("orders", port, true);
            eventually(
                    () -> assertThat(site.list("orders")).noneMatch(each -> each.containsMetadata("roster.starting")));
        }

        assertThat(why("shop", 9, callMs).getVerdict()).isEqualTo(Verdict.VERDICT_LISTED);
        assertThat(why("shop", 9, 0).getVerdict()).isEqualTo(Verdict.VERDICT_OWN_CACHE);
    }

    @Test
    void anInstanceThatHasLeftTheHistoryIsNotKnown() {
        Program leaving = provider(11, "orders", "a");
        program(31, "shop").subscribes("orders");
        leaving.deregisters("orders").join();
        IntStream.range(0, 150).forEach(port -> site.register("orders", 100 + port));

        assertThat(roster(3, "why shop 127.0.0.11:80")).contains("not known");
    }

    @Test
    void aClusterWaitsOnceForAFrozenSubscriberAndDoesNotGuessForASilentServer() {
        List<Site> cluster =
                cluster(List.of(Ports.free(), Ports.free(), Ports.free()), Map.of(Setting.DEREGISTRATION_WAIT, 6_000));
        site = cluster.get(0);
        Program provider = provider(11, "orders", "a").registers("mail", 80, "a");
        Program shop = opened(new Program(cluster.get(1), "127.0.0.31", "shop")).subscribes("mail");
        Program frozen = opened(new Program(cluster.get(2), "127.0.0.32", "frozen"))
                .subscribes("orders")
                .subscribes("mail");
        shop.awaitHosts("mail", provider.host);
        frozen.awaitHosts("orders", provider.host);
        eventually(() -> assertThat(roster(0, "callers mail")).contains(shop.host, frozen.host));
        frozen.holdsReceiptsBack();
        CompletableFuture<Reply> first = provider.deregisters("orders");
        frozen.awaitHosts("orders");
        assertThat(first).isNotDone();
        first.join();

        shop.holdsReceiptsBack();
        CompletableFuture<Reply> second = provider.deregisters("mail");
        shop.awaitHosts("mail");
        assertThat(why("shop", 11, 0).getVerdict()).isEqualTo(Verdict.VERDICT_LIST_ON_ITS_WAY);
        assertThat(second).isNotDone();
        shop.sendsReceipts();
        assertThat(second).succeedsWithin(Duration.ofSeconds(4));

        cluster.get(1).close();
        assertThat(why("shop", 11, 0).getUnknown()).isEqualTo(Unknown.UNKNOWN_SERVER);
        assertThat(roster(1, "why shop 127.0.0.11:80")).contains("no response from");
    }

    @Test
    void explainMarksBadHealthAndNamesADrain() {
        site.register("orders", Site.instance(80).setHealthy(false));
        site.register("orders", 81);
        assertThat(roster(0, "explain orders 127.0.0.9:80")).contains("! it is registered as unhealthy");

        roster(0, "drain --ip 127.0.0.9 --force --reason kernel");
        assertThat(roster(0, "explain orders 127.0.0.9:81"))
                .contains("do not receive it", "! it is drained", "127.0.0.1", "kernel")
                .doesNotContain("an override sets");
    }

    @Test
    void explainAndWhyKnowACorrectedInstanceByTheAddressThatItHasRegistered() {
        site.rule("orders", "roster.addresses", "127.17.0.0/16=connection");
        program(11, "provider")
                .registers("orders", Instance.newBuilder().setIp("127.17.0.2").setPort(80));
        program(31, "shop").subscribes("orders");

        assertThat(roster(0, "explain orders 127.17.0.2:80"))
                .contains("Consumers receive it", "127.17.0.2 by 127.0.0.11");
        assertThat(roster(0, "why shop 127.17.0.2:80")).contains("an address rule gave it the address 127.0.0.11");
    }

    @Test
    void callersAndDryRunsSayThatAServiceIsPolled() throws Exception {
        provider(11, "orders", "a");
        assertThat(roster(0, "callers orders") + roster(3, "drain --zone a --dry-run"))
                .doesNotContain("polled");

        nacos("GET", "instance/list?serviceName=orders");

        assertThat(roster(0, "callers orders")).contains("polled");
        assertThat(roster(3, "drain --zone a --dry-run")).contains("polled");
    }

    @Test
    void commandsFindAnInstanceByItsUrlInItsOnlyCluster() throws IOException {
        site = site("durable");
        String instance = " orders http://127.0.0.9:80/a";
        roster(0, "register" + instance + " --cluster BJ --metadata roster.check=none");
        program(31, "shop").subscribes("orders");
        assertThat(roster(0, "explain" + instance)).contains("Consumers receive it");
        assertThat(roster(0, "why 127.0.0.31:5000 http://127.0.0.9:80")).contains("was in the list");

        for (String command : List.of("override --enabled false", "drain")) {
            assertThat(roster(0, command + instance))
                    .containsOnlyOnce("warning")
                    .contains("no healthy instance left");
            assertThat(site.ports("orders")).isEmpty();
            roster(0, (command.equals("drain") ? "undrain" : "override --remove") + instance);
            assertThat(site.ports("orders")).containsExactly(80);
        }
        roster(0, "deregister" + instance);
        assertThat(site.ports("orders")).isEmpty();
    }

    @Test
    void aChangeThatMatchesNoInstanceOrSeveralSaysSo() {
        Program provider = program(9, "provider");
        List.of("BJ", "SH")
                .forEach(cluster ->
                        provider.registers("orders", Site.instance(80).setCluster(cluster)));

        assertThat(roster(1, "override orders 127.0.0.9:80 --enabled false")).contains("BJ, SH");
        assertThat(roster(0, "override orders 127.0.0.9:81 --enabled false")).contains("found no instance");
        assertThatThrownBy(() -> roster(2, "drain orders 127.0.0.9")).isInstanceOf(ParameterException.class);
        assertThat(site.ports("orders")).hasSize(2);
    }

    private Program program(int host, String app) {
        return opened(new Program(site, "127.0.0." + host, app));
    }

    private Program provider(int host, String service, String zone) {
        return program(host, "provider").registers(service, 80, zone);
    }

    /** A time after all that has happened, and before all that follows. */
    private static long moment() {
        long ms = System.currentTimeMillis() + 20;
        eventually(() -> assertThat(System.currentTimeMillis()).isGreaterThan(ms));
        return ms;
    }

    private WhyResponse why(String caller, int host, long atMs) {
        return site.diagnosis()
                .why(WhyRequest.newBuilder()
                        .setCaller(caller)
                        .setInstance(InstanceKey.newBuilder()
                                .setIp("127.0.0." + host)
                                .setPort(80))
                        .setAtMs(atMs)
                        .build());
    }

    /** What a command prints on both streams. */
    private String roster(int exitCode, String command) {
        List<String> words = List.of((command + " --server 127.0.0.1:" + site.port()).split(" "));
        String name = command.startsWith("service set") ? "service set" : words.get(0);
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text);
        assertThat(ClientCommands.run(name, words, out, out))
                .as("%s: %s", command, text)
                .isEqualTo(exitCode);
        return text.toString();
    }

    private void nacos(String method, String call) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + site.port() + "/nacos/v1/ns/" + call))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .version(HttpClient.Version.HTTP_1_1)
                .build();
        assertThat(HttpClient.newHttpClient()
                        .send(request, HttpResponse.BodyHandlers.discarding())
                        .statusCode())
                .isEqualTo(200);
    }
}
