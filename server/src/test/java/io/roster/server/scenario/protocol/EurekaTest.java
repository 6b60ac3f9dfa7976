// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.protocol;

import static io.roster.server.fixture.client.EurekaRequests.instance;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.roster.proto.v1.DrainRequest;
import io.roster.proto.v1.Propagation;
import io.roster.server.fixture.client.EurekaRequests;
import io.roster.server.fixture.client.Peer;
import io.roster.server.fixture.server.ShiftedClocks;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPath;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.w3c.dom.Document;

/** Eureka's API on a standalone server, beside the other protocols. */
class EurekaTest extends Sites {

    private final ShiftedClocks clocks = new ShiftedClocks();

    @SuppressWarnings("NullAway.Init") // Set before each test.
    private Site site;

    @SuppressWarnings("NullAway.Init") // Set before each test.
    private EurekaRequests eureka;

    @BeforeEach
    void start() throws IOException {
        site = opened(new Site(folder.resolve("data"), Map.of(Setting.EUREKA_NAMESPACE, "public"), clocks::of));
        eureka = EurekaRequests.to(site);
    }

    @Test
    void itIsOffByDefaultAndNeedsAValidNamespace() throws IOException {
        assertThat(EurekaRequests.to(site("plain")).status("GET /apps")).isEqualTo(404);
        assertThatThrownBy(() -> site("wrong", Map.of(Setting.EUREKA_NAMESPACE, "a b")))
                .hasMessageContaining("eureka-namespace");
    }

    @Test
    void anInstanceIsRegisteredRenewedFoundAndCancelled() {
        assertThat(eureka.status("PUT /apps/ORDERS/a")).isEqualTo(404);
        eureka.register(instance("orders", "a", 1));

        assertThat(site.ports("orders")).containsExactly(1);
        for (String path : List.of(
                "/apps", "/apps/", "/apps/orders", "/apps/ORDERS/a", "/instances/a", "/vips/orders", "/svips/ORDERS")) {
            assertThat(eureka.list(path)).as(path).containsExactly("ORDERS a UP");
        }
        EurekaRequests.Response renewed = eureka.send("PUT /apps/ORDERS/a?status=UP&lastDirtyTimestamp=1000", "");
        assertThat(renewed.status()).isEqualTo(200);
        assertThat(renewed.text()).isEmpty();
        assertThat(eureka.status("PUT /apps/STOCK/a")).isEqualTo(404);

        assertThat(eureka.status("DELETE /apps/ORDERS/a")).isEqualTo(200);
        assertThat(site.ports("orders")).isEmpty();
        assertThat(eureka.list("/apps")).isEmpty();
        assertThat(Stream.of("DELETE /apps/ORDERS/a", "PUT /apps/ORDERS/a", "GET /apps/ORDERS", "GET /instances/a")
                        .map(eureka::status))
                .containsOnly(404);
        assertThat(eureka.status("POST /apps/ORDERS/a")).isEqualTo(405);
    }

    @Test
    void aHeartbeatWithAnotherStatusOfTheSameChangeAsksForARegistration() {
        String heartbeat = "PUT /apps/ORDERS/a?lastDirtyTimestamp=1000&status=";
        eureka.register(instance("orders", "a", 1));
        eureka.register(instance("orders", "a", 1).put("status", "STARTING"));

        assertThat(eureka.status(heartbeat + "UP")).isEqualTo(404);
        assertThat(eureka.status(heartbeat + "STARTING")).isEqualTo(200);
        assertThat(eureka.status("PUT /apps/ORDERS/a?status=UP")).as("a script").isEqualTo(200);

        eureka.register(instance("orders", "a", 1));
        assertThat(eureka.status("PUT /apps/ORDERS/a/status?value=OUT_OF_SERVICE"))
                .isEqualTo(200);
        assertThat(eureka.status(heartbeat + "OUT_OF_SERVICE")).isEqualTo(200);
    }

    @Test
    void hostNamesSecurePortsZonesAndMetadataSurviveBothWays() {
        ObjectNode sent = instance("orders", "a", 80);
        sent.putObject("securePort").put("$", 8443).put("@enabled", "true");
        sent.putObject("metadata").put("zone", "west").put("city", "Zürich");
        eureka.register(sent);
        site.register("stock", Site.instance(9443).putMetadata("secure", "true").setCluster("east"));

        assertThat(site.list("orders")).singleElement().satisfies(own -> {
            assertThat(own.getIp() + ':' + own.getPort()).isEqualTo("127.0.0.9:8443");
            assertThat(own.getMetadataMap())
                    .containsAllEntriesOf(Map.of("secure", "true", "zone", "west", "city", "Zürich"));
        });
        JsonNode listed = eureka.get("/instances/a").path("instance");
        for (String field : List.of(
                "hostName",
                "ipAddr",
                "port",
                "securePort",
                "metadata",
                "leaseInfo",
                "homePageUrl",
                "healthCheckUrl",
                "vipAddress")) {
            assertThat(listed.path(field)).as(field).isEqualTo(sent.path(field));
        }
        JsonNode other = eureka.get("/apps/STOCK/127.0.0.9:stock:9443").path("instance");
        assertThat(other.path("securePort")).hasToString("{\"$\":9443,\"@enabled\":\"true\"}");
        assertThat(other.at("/port/@enabled").asText()).isEqualTo("false");
        assertThat(other.at("/metadata/zone").asText()).isEqualTo("east");
    }

    @Test
    void xmlIsTheDefaultAndStaysWellFormedWithAnyMetadata() throws Exception {
        EurekaRequests xml = eureka.with("Accept", "*/*").with("Content-Type", "application/xml");
        assertThat(xml.send("POST /apps/ORDERS", """
                <?xml version="1.0"?>
                <instance>
                  <hostName>host-9</hostName> <app>ORDERS</app> <ipAddr>127.0.0.9</ipAddr> <port enabled="true">80</port>
                  <metadata><my__key>a &amp; b</my__key></metadata>
                </instance>
                """).status()).isEqualTo(204);
        site.register(
                "a<b",
                Site.instance(1)
                        .putMetadata("1 a:b/$", "<\uFFFF>")
                        .putMetadata("", "x")
                        .putMetadata("@a", "b"));

        Document list = DocumentBuilderFactory.newDefaultNSInstance()
                .newDocumentBuilder()
                .parse(xml.send("GET /apps", "").body().newInput());
        XPath path = XPathFactory.newDefaultInstance().newXPath();
        assertThat(path.evaluate("/applications/apps__hashcode", list)).isEqualTo("UP_2_");
        assertThat(path.evaluate("//instance[instanceId='host-9']/port[@enabled='true']", list))
                .isEqualTo("80");
        assertThat(path.evaluate("//metadata/my__key", list)).isEqualTo("a & b");
        assertThat(path.evaluate("count(//instance[app='A<B']/metadata/*)", list))
                .isEqualTo("2");
        assertThat(site.list("orders").get(0).getMetadataMap()).containsEntry("my_key", "a & b");
    }

    @Test
    void aListIsEncodedOnceUntilItChanges() throws IOException {
        eureka.register(instance("orders", "a", 1));
        // Each encoding has a random version. An unchanged list is encoded again after 15 s, which a busy machine may
        // take.
        Site.eventually(() -> {
            String first = eureka.send("GET /apps", "").text();
            site.register(
                    "elsewhere/orders",
                    Site.instance(2).putMetadata("change", UUID.randomUUID().toString()));
            assertThat(eureka.send("GET /apps", "").text()).isEqualTo(first);
        });

        eureka.register(instance("orders", "b", 2));
        try (InputStream plain = new GZIPInputStream(eureka.with("Accept-Encoding", "gzip")
                .send("GET /apps", "")
                .body()
                .newInput())) {
            assertThat(new JsonMapper().readTree(plain).findValuesAsText("instanceId"))
                    .containsExactly("a", "b");
        }
    }

    /** The server also unpacks the list for a client without gzip, which verifies its checksum. */
    @Test
    void aListOfManySectionsHasEachChangeInBothFormats() throws Exception {
        SortedSet<String> expected = new TreeSet<>();
        assertListed(expected);
        for (int i = 0; i < 40; i++) {
            eureka.register(instance("app" + i, "a", 1));
            expected.add("APP" + i + " a UP");
        }
        assertListed(expected);

        eureka.register(instance("app17", "b", 2));
        eureka.register(instance("App17", "c", 3));
        eureka.register(instance("app30", "a", 1).put("status", "DOWN"));
        assertThat(eureka.status("DELETE /apps/APP0/a")).isEqualTo(200);
        expected.addAll(List.of("APP17 b UP", "APP17 c UP", "APP30 a DOWN"));
        expected.removeAll(List.of("APP30 a UP", "APP0 a UP"));
        assertListed(expected);
        assertThat(eureka.get("/apps").at("/applications/apps__hashcode").asText())
                .isEqualTo("DOWN_1_UP_40_");
    }

    private void assertListed(SortedSet<String> expected) throws Exception {
        assertThat(eureka.list("/apps")).containsExactlyElementsOf(expected);
        Document xml = DocumentBuilderFactory.newInstance()
                .newDocumentBuilder()
                .parse(eureka.with("Accept", "application/xml")
                        .send("GET /apps", "")
                        .body()
                        .newInput());
        assertThat(xml.getElementsByTagName("instance").getLength()).isEqualTo(expected.size());
    }

    @ParameterizedTest
    @CsvSource({"UP, 1, true", "DOWN, 1, false", "UNKNOWN, 1, false", "STARTING, 0, false", "OUT_OF_SERVICE, 0, false"})
    void otherProtocolsCallOnlyInstancesThatAreUp(String status, int listed, boolean isHealthy) {
        eureka.register(instance("orders", "a", 1).put("status", status));

        assertThat(eureka.list("/apps")).containsExactly("ORDERS a " + status);
        assertThat(site.list("orders")).hasSize(listed).allMatch(each -> each.getHealthy() == isHealthy);
        assertThat(eureka.status("PUT /apps/ORDERS/a")).isEqualTo(status.equals("UNKNOWN") ? 404 : 200);
    }

    @Test
    void aStatusOverrideOutlastsARegistrationButNotTheInstance() {
        eureka.register(instance("orders", "a", 1));
        assertThat(eureka.status("PUT /apps/ORDERS/a/status?value=OUT_OF_SERVICE"))
                .isEqualTo(200);
        eureka.register(instance("orders", "a", 1));
        assertThat(eureka.list("/apps")).containsExactly("ORDERS a OUT_OF_SERVICE");
        assertThat(site.ports("orders")).isEmpty();

        assertThat(eureka.status("DELETE /apps/ORDERS/a/status")).isEqualTo(200);
        assertThat(site.ports("orders")).containsExactly(1);

        assertThat(eureka.status("PUT /apps/ORDERS/a/status?value=DOWN")).isEqualTo(200);
        assertThat(eureka.status("DELETE /apps/ORDERS/a")).isEqualTo(200);
        eureka.register(instance("orders", "a", 1));
        assertThat(eureka.list("/apps")).containsExactly("ORDERS a UP");
        assertThat(eureka.status("PUT /apps/ORDERS/a/status?value=OFF")).isEqualTo(400);
    }

    @ParameterizedTest
    @CsvSource({"DOWN, UP", "UP, OUT_OF_SERVICE"})
    void aClientReportsItsStatusAgainWhenAnOverrideIsRemoved(String reported, String override) {
        String heartbeat = "PUT /apps/ORDERS/a?lastDirtyTimestamp=1000&status=" + reported;
        eureka.register(instance("orders", "a", 1).put("status", reported));
        assertThat(eureka.status("PUT /apps/ORDERS/a/status?value=" + override)).isEqualTo(200);
        assertThat(eureka.status(heartbeat)).isEqualTo(200);
        assertThat(eureka.list("/apps")).containsExactly("ORDERS a " + override);

        assertThat(eureka.status("DELETE /apps/ORDERS/a/status")).isEqualTo(200);

        assertThat(eureka.status(heartbeat)).isEqualTo(404);
        eureka.register(instance("orders", "a", 1).put("status", reported));
        assertThat(eureka.status(heartbeat)).isEqualTo(200);
        assertThat(eureka.list("/apps")).containsExactly("ORDERS a " + reported);
    }

    @Test
    void aClientReportsItsStatusAgainWhenTheRemovalOfAnOverrideLeavesAnother() {
        String heartbeat = "PUT /apps/ORDERS/a?lastDirtyTimestamp=1000&status=UP";
        eureka.register(instance("orders", "a", 1));
        assertThat(eureka.status("PUT /apps/ORDERS/a/status?value=OUT_OF_SERVICE"))
                .isEqualTo(200);

        assertThat(eureka.status("DELETE /apps/ORDERS/a/status?value=OUT_OF_SERVICE"))
                .isEqualTo(200);

        assertThat(eureka.status(heartbeat)).isEqualTo(404);
        eureka.register(instance("orders", "a", 1));
        assertThat(eureka.status(heartbeat)).isEqualTo(200);
        assertThat(eureka.list("/apps")).containsExactly("ORDERS a UP");
    }

    @Test
    void anOverrideWithUnknownAlsoOutlastsARegistration() {
        eureka.register(instance("orders", "a", 1));
        assertThat(eureka.status("PUT /apps/ORDERS/a/status?value=UNKNOWN")).isEqualTo(200);
        eureka.register(instance("orders", "a", 1));
        assertThat(eureka.list("/apps")).containsExactly("ORDERS a UNKNOWN");

        assertThat(eureka.status("DELETE /apps/ORDERS/a/status")).isEqualTo(200);
        assertThat(eureka.list("/apps")).containsExactly("ORDERS a UP");
    }

    @Test
    void aMetadataUpdateReachesOtherProtocolsAndKeepsTheOtherEntries() {
        ObjectNode sent = instance("orders", "a", 1);
        sent.putObject("metadata").put("kept", "1");
        eureka.register(sent);

        assertThat(eureka.status("PUT /apps/ORDERS/a/metadata?id=7&app=x")).isEqualTo(200);
        assertThat(eureka.status("PUT /apps/ORDERS/a/metadata?eureka.instanceId=b"))
                .isEqualTo(400);

        assertThat(eureka.get("/instances/a").at("/instance/metadata"))
                .hasToString("{\"app\":\"x\",\"id\":\"7\",\"kept\":\"1\"}");
        assertThat(site.list("orders").get(0).getMetadataMap()).containsEntry("id", "7");
    }

    @Test
    void anInstanceThatReturnsAtAnotherAddressLeavesItsFormerOne() {
        eureka.register(instance("orders", "a", 1));
        assertThat(eureka.status("PUT /apps/ORDERS/a")).isEqualTo(200);
        eureka.register(instance("orders", "a", 2));

        assertThat(site.ports("orders")).containsExactly(2);
        assertThat(eureka.status("PUT /apps/ORDERS/a")).isEqualTo(200);
    }

    @Test
    void theFormerProcessAtAnAddressCannotCancelItsSuccessor() {
        eureka.register(instance("orders", "old", 1));
        assertThat(eureka.status("PUT /apps/ORDERS/old")).isEqualTo(200);
        eureka.register(instance("orders", "new", 1));

        assertThat(eureka.status("DELETE /apps/ORDERS/old")).isEqualTo(404);
        assertThat(eureka.list("/apps")).containsExactly("ORDERS new UP");
    }

    @Test
    void aClientRegistersAgainIfTheServerHasMissedItsLatestChange() {
        eureka.register(instance("orders", "a", 1).put("status", "STARTING"));

        assertThat(eureka.status("PUT /apps/ORDERS/a?status=UP&lastDirtyTimestamp=1001"))
                .isEqualTo(404);
    }

    @Test
    void anInstanceWithAnotherVipAddressIsFoundUnderBothNames() {
        eureka.register(instance("orders", "a", 1).put("vipAddress", "Shop"));

        assertThat(eureka.list("/apps")).containsExactly("ORDERS a UP");
        assertThat(site.ports("Shop")).containsExactly(1);
        eureka.register(instance("orders", "a", 1).put("vipAddress", "store"));
        assertThat(eureka.list("/vips/store")).containsExactly("ORDERS a UP");
        assertThat(site.ports("Shop")).isEmpty();
        assertThat(site.ports("orders")).containsExactly(1);
        assertThat(eureka.status("PUT /apps/ORDERS/a")).isEqualTo(200);
        assertThat(eureka.status("DELETE /apps/ORDERS/a")).isEqualTo(200);
        assertThat(eureka.list("/apps")).isEmpty();
    }

    @Test
    void aDrainSaysHowLongClientsMayStillCall() {
        eureka.register(instance("orders", "a", 1));
        DrainRequest drain = DrainRequest.newBuilder()
                .setService(Site.service("orders"))
                .setInstance(Site.key(1))
                .build();

        Propagation first = site.operator().drain(drain).getPropagation();
        assertThat(first.getComplete()).isFalse();
        assertThat(first.getProblem()).matches("Eureka clients poll.* another \\d+ s");
        assertThat(eureka.list("/apps")).containsExactly("ORDERS a OUT_OF_SERVICE");
        assertThat(eureka.status("PUT /apps/ORDERS/a")).isEqualTo(200);
        assertThat(eureka.status("PUT /apps/ORDERS/a/status?value=UP")).isEqualTo(409);

        clocks.skip(Duration.ofSeconds(66));
        assertThat(site.operator().drain(drain).getPropagation().getComplete()).isTrue();
        site.register("elsewhere/orders", 1);
        DrainRequest unlisted =
                drain.toBuilder().setService(Site.service("elsewhere/orders")).build();
        assertThat(site.operator().drain(unlisted).getPropagation().getComplete())
                .isTrue();
    }

    @Test
    void theDrainOfACanaryThatItsApplicationsListLacksAlsoWaitsForClients() {
        eureka.register(instance("orders", "a", 1));
        eureka.register(instance("orders", "canary", 2).put("vipAddress", "canary"));
        DrainRequest drain = DrainRequest.newBuilder()
                .setService(Site.service("orders"))
                .setInstance(Site.key(2))
                .build();

        clocks.skip(Duration.ofSeconds(66));
        assertThat(site.operator().drain(drain).getPropagation().getComplete()).isFalse();
        clocks.skip(Duration.ofSeconds(66));
        assertThat(site.operator().drain(drain).getPropagation().getComplete()).isTrue();
    }

    @Test
    void aLeaseEndsWithoutHeartbeats() throws IOException {
        Site quick = site("quick", Map.of(Setting.EUREKA_NAMESPACE, "public", Setting.HEALTH_CHECK_PERIOD, 100));
        ObjectNode sent = instance("orders", "a", 1);
        sent.putObject("leaseInfo").put("renewalIntervalInSecs", 1).put("durationInSecs", 1);
        EurekaRequests.to(quick).register(sent);

        quick.awaitPorts("orders");
        assertThat(EurekaRequests.to(quick).status("PUT /apps/ORDERS/a")).isEqualTo(404);
    }

    @Test
    void operatorsSeeTheProtocolOfAClientAndItsQueries() {
        eureka.register(instance("orders", "a", 1));
        assertThat(eureka.list("/apps")).hasSize(1);

        assertThat(site.roster("clients")).containsPattern("eureka .*orders|orders .*eureka");
        assertThat(site.roster("explain", "orders", "127.0.0.9:1"))
                .contains("a Eureka client registered it with the ID a");
        assertThat(Peer.at("127.0.0.1").http(site.port(), "GET /metrics"))
                .contains("roster_queried_lists_total{protocol=\"eureka\"} 1");
    }

    @Test
    void aBadRegistrationGetsAnErrorAndChangesNothing() {
        List<ObjectNode> bad = List.of(
                instance("orders", "a", 70_000),
                instance("orders", "a", 1).put("ipAddr", ""),
                instance("orders", "a", 1).put("port", "eighty"),
                instance("orders", "a", 1).put("vipAddress", "a\u0001b"),
                instance("orders", "a".repeat(17_000), 1));
        assertThat(bad.stream().map(each -> eureka.tryToRegister(each).status()))
                .containsOnly(400);
        assertThat(Stream.of(
                                "",
                                "{",
                                "[]",
                                "{\"instance\":1}",
                                "{\"instance\":" + instance("stock", "a", 1) + '}',
                                "[".repeat(5_000))
                        .map(body -> eureka.send("POST /apps/ORDERS", body).status()))
                .containsOnly(400);
        assertThat(Stream.of(
                                "",
                                "<instance>",
                                "<!DOCTYPE a [\u0001]><instance/>",
                                "<a>".repeat(5_000),
                                "<!DOCTYPE a [<!ENTITY b 'c'>]><instance>&b;</instance>")
                        .map(body -> eureka.with("Content-Type", "text/xml")
                                .send("POST /apps/ORDERS", body)
                                .status()))
                .containsOnly(400);
        assertThat(eureka.send("POST /apps/ORDERS", " ".repeat(70_000)).status())
                .isEqualTo(413);

        assertThat(eureka.list("/apps")).isEmpty();
    }

    @Test
    void aClientGetsADeltaOnlyIfThatHasAllThatItLacks() {
        eureka.register(instance("orders", "a", 1));
        eureka.register(instance("orders", "kept", 3));
        assertThat(eureka.list("/apps")).hasSize(2);
        assertThat(hashOfDelta()).as("after the start").isEqualTo("RELOAD_1_");
        pollForMinutes(4);
        assertThat(hashOfDelta()).isEqualTo("UP_2_");
        assertThat(eureka.list("/apps/delta")).isEmpty();

        // The hash stays the same.
        eureka.register(instance("orders", "b", 2));
        assertThat(eureka.status("DELETE /apps/ORDERS/a")).isEqualTo(200);
        assertThat(eureka.list("/apps/delta")).containsExactly("ORDERS a UP", "ORDERS b UP");
        assertThat(eureka.get("/apps/delta").findValuesAsText("actionType")).containsExactly("DELETED", "ADDED");
        assertThat(Peer.at("127.0.0.2").http(site.port(), "GET /eureka/apps/delta"))
                .as("another host")
                .contains("RELOAD_1_");

        pollForMinutes(4);
        assertThat(eureka.list("/apps/delta")).isEmpty();
        clocks.skip(Duration.ofMinutes(4));
        assertThat(hashOfDelta()).as("after a long absence").isEqualTo("RELOAD_1_");
    }

    private String hashOfDelta() {
        return eureka.get("/apps/delta").at("/applications/apps__hashcode").asText();
    }

    private void pollForMinutes(int minutes) {
        for (int i = 0; i < 4 * minutes; i++) {
            clocks.skip(Duration.ofSeconds(15));
            assertThat(eureka.status("GET /apps")).isEqualTo(200);
        }
    }
}
