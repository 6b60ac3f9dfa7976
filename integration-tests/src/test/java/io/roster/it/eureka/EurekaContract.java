// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.eureka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.params.provider.EnumSource.Mode.EXCLUDE;

import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.eureka.EurekaApplication;
import io.roster.it.fixture.eureka.EurekaProgram;
import io.roster.it.fixture.eureka.EurekaProgram.Client;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * What real Eureka clients get from a registry. It runs against a real Eureka server and against Roster. Each use of {@link
 * #expected} is a difference that the manual's page eureka-compatibility.md names.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class EurekaContract {

    /** Without heartbeats, a client does not repair what a test has changed. */
    private static final String NO_HEARTBEATS = "beat=1000";

    private static final Duration LEASE = Duration.ofSeconds(5);

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Map<Client, EurekaProgram> programs = new EnumMap<>(Client.class);
    private final List<EurekaApplication> applications = new ArrayList<>();

    private String url = "";

    /** The result that this registry must give. */
    abstract <T> T expected(T ofEureka, T ofRoster);

    /** A request to a path below {@code /eureka/}, with credentials if the registry needs them. */
    abstract HttpRequest.Builder request(String path);

    final void startClients(String url) {
        this.url = url;
        Stream.of(Client.values()).forEach(each -> programs.put(each, new EurekaProgram(each, url)));
        programs.values().forEach(EurekaProgram::awaitStart);
    }

    @AfterEach
    final void stopApplications() {
        applications.forEach(EurekaApplication::close);
    }

    @AfterAll
    final void killClients() {
        programs.values().forEach(EurekaProgram::close);
    }

    @ParameterizedTest
    @EnumSource(mode = EXCLUDE, names = "NODE")
    void anInstanceIsFoundByEachLookupUntilItStops(Client client) {
        EurekaApplication orders = application(client);
        orders.start('a', "");

        orders.awaitCached("#a=UP");
        orders.awaitAnswer("calls orders", "http://host-a:8080");
        for (String lookup :
                List.of("application orders", "instance orders #a", "id #a", "vip orders", "svip orders")) {
            orders.awaitAnswer(lookup, "#a=UP");
        }

        orders.stop('a');
        orders.awaitCached("");
        List.of("application orders", "instance orders #a", "id #a").forEach(each -> orders.awaitAnswer(each, "404"));
        List.of("vip orders", "svip orders", "calls orders").forEach(each -> orders.awaitAnswer(each, ""));
    }

    @ParameterizedTest
    @EnumSource
    void hostNameZoneAndMetadataSurvive(Client client) {
        EurekaApplication orders = application(client);
        orders.start('a', "zone=west my_key=<a&b> example.com/team=shop");

        // The Python client does not decode the names of XML elements.
        boolean isXml = client == Client.PYTHON;
        String actuator = client.isJava() ? "/actuator" : "";
        assertThat(orders.fields('a'))
                .containsEntry("app", orders.name.toUpperCase(Locale.ROOT))
                .containsEntry("vip", orders.name)
                .containsEntry("svip", orders.name)
                .containsEntry("host", "host-a")
                .containsEntry("ip", orders.ip)
                .containsEntry("port", "8080/true")
                .containsEntry("secure", isXml ? "9443/false" : "443/false")
                .containsEntry("override", "UNKNOWN")
                .containsEntry("beat", "1")
                .containsEntry("lease", "3600")
                .containsEntry("hasLeaseTimes", expected("true", "false"))
                .containsEntry("dataCenter", "MyOwn")
                .containsEntry("home", "http://host-a:8080/")
                .containsEntry("statusPage", "http://host-a:8080" + actuator + "/info")
                .containsEntry("health", "http://host-a:8080" + actuator + "/health");
        assertThat(metadata(orders, 'a'))
                .isEqualTo(Map.of(
                        "management.port",
                        "8080",
                        "zone",
                        "west",
                        isXml ? "my__key" : "my_key",
                        "<a&b>",
                        isXml ? "example.com_.002fteam" : "example.com/team",
                        "shop"));
    }

    @ParameterizedTest
    @EnumSource
    void aSecurePortSurvives(Client client) {
        EurekaApplication orders = application(client);
        orders.start('a', "secure=8443");

        assertThat(orders.fields('a')).containsEntry("port", "8080/true").containsEntry("secure", "8443/true");
        assertThat(metadata(orders, 'a')).doesNotContainKey("secure");
        // The other clients leave the choice of the port to the application.
        orders.awaitAnswer("calls orders", client.isJava() ? "https://host-a:8443" : "http://host-a:8080");
    }

    @ParameterizedTest
    @EnumSource
    void heartbeatsKeepAnInstanceAndItsUpdatedMetadataWhileASilentOneExpires(Client client) throws Exception {
        EurekaApplication orders = application(client);
        orders.start('a', "lease=" + LEASE.toSeconds());
        orders.start('b', "lease=" + LEASE.toSeconds());
        orders.awaitCached("#a=UP,#b=UP");
        // A new registration would erase it.
        assertThat(send(orders, "PUT apps/orders/#a/metadata?color=blue")).isEqualTo(200);

        orders.silence('b');
        long start = System.nanoTime();
        assertThat(send(orders, "PUT apps/orders/#b")).isEqualTo(200);
        orders.awaitCached("#a=UP");

        assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(LEASE.multipliedBy(expected(2, 1)));
        assertThat(metadata(orders, 'a')).containsEntry("color", "blue").containsEntry("management.port", "8080");
    }

    /** Jersey 1 parses any body of that response, and does not register if that fails. */
    @ParameterizedTest
    @EnumSource
    void aClientRegistersAgainAfterItsHeartbeatGets404(Client client) throws Exception {
        EurekaApplication orders = application(client);
        orders.start('a', "");
        orders.awaitCached("#a=UP");

        // The first return can be a registration that the client had still planned at its start.
        for (int loss = 0; loss < 2; loss++) {
            assertThat(send(orders, "DELETE apps/orders/#a")).isEqualTo(200);
            await().atMost(Timeouts.EVENT)
                    .untilAsserted(
                            () -> assertThat(send(orders, "GET apps/orders/#a")).isEqualTo(200));
        }

        orders.awaitCached("#a=UP");
    }

    @ParameterizedTest
    @EnumSource
    void anOperatorTakesAnInstanceOutOfServiceAndBack(Client client) throws Exception {
        EurekaApplication orders = application(client);
        orders.start('a', "");
        orders.awaitCached("#a=UP");

        assertThat(send(orders, "PUT apps/orders/#a/status?value=OUT_OF_SERVICE"))
                .isEqualTo(200);
        orders.awaitCached("#a=OUT_OF_SERVICE");
        awaitHeartbeats(orders, "#a=OUT_OF_SERVICE");
        assertThat(orders.fields('a')).containsEntry("override", "OUT_OF_SERVICE");
        assertThat(orders.ask("calls orders")).isEmpty();

        assertThat(send(orders, "DELETE apps/orders/#a/status")).isEqualTo(200);
        orders.awaitCached("#a=UP");

        assertThat(send(orders, "PUT apps/orders/#a/status?value=UNKNOWN")).isEqualTo(200);
        orders.awaitCached("#a=UNKNOWN");
        assertThat(send(orders, "DELETE apps/orders/#a/status")).isEqualTo(200);
        orders.awaitCached("#a=UP");
    }

    @ParameterizedTest
    @EnumSource(mode = EXCLUDE, names = "NODE")
    void anInstanceTakesItselfOutOfServiceAndBack(Client client) {
        EurekaApplication orders = application(client);
        orders.start('a', "");
        orders.awaitCached("#a=UP");

        orders.ask("override #a DOWN");
        orders.awaitCached("#a=DOWN");
        orders.ask("override #a UP");
        orders.awaitCached("#a=UP");

        orders.ask("override #a OUT_OF_SERVICE");
        awaitHeartbeats(orders, "#a=OUT_OF_SERVICE");
        orders.ask("restore #a");
        orders.awaitCached("#a=UP");
    }

    @ParameterizedTest
    @EnumSource
    void anOverrideIsRemovedWithOrWithoutAStatus(Client client) throws Exception {
        EurekaApplication orders = application(client);
        orders.start('a', NO_HEARTBEATS);
        orders.awaitCached("#a=UP");

        assertThat(send(orders, "PUT apps/orders/#a/status?value=DOWN")).isEqualTo(200);
        orders.awaitCached("#a=DOWN");
        assertThat(send(orders, "DELETE apps/orders/#a/status?value=UP")).isEqualTo(200);
        orders.awaitCached("#a=UP");

        assertThat(send(orders, "PUT apps/orders/#a/status?value=DOWN")).isEqualTo(200);
        orders.awaitCached("#a=DOWN");
        assertThat(send(orders, "DELETE apps/orders/#a/status")).isEqualTo(200);
        orders.awaitCached(expected("#a=UNKNOWN", "#a=UP"));
    }

    @ParameterizedTest
    @EnumSource
    void aConsumerNoticesThatOneInstanceHasReplacedAnother(Client client) {
        EurekaApplication orders = application(client);
        orders.start('a', "");
        orders.awaitCached("#a=UP");

        orders.start('b', "");
        orders.stop('a');

        orders.awaitCached("#b=UP");
        orders.awaitAnswer("calls orders", "http://host-b:8081");
    }

    @ParameterizedTest
    @EnumSource(mode = EXCLUDE, names = "NODE")
    void aNewInstanceRegistersAtTheAddressOfACrashedOne(Client client) {
        EurekaApplication orders = application(client);
        orders.start('a', "");
        orders.awaitCached("#a=UP");
        orders.silence('a');

        orders.start('b', "host=host-a port=8080");

        orders.awaitCached(expected("#a=UP,#b=UP", "#b=UP"));
    }

    @ParameterizedTest
    @EnumSource(mode = EXCLUDE, names = "NODE")
    void theVipAddressDiffersFromTheName(Client client) {
        EurekaApplication orders = application(client);
        orders.start('a', "vip=orders-shop");

        orders.awaitCached("#a=UP");
        orders.awaitAnswer("vip orders-shop", "#a=UP");
        orders.awaitAnswer("vip orders", "");
        orders.awaitAnswer("cached orders-shop", "");
    }

    /** The Python client calls applications, not VIP addresses. */
    @ParameterizedTest
    @EnumSource(mode = EXCLUDE, names = "PYTHON")
    void aCanaryWithItsOwnVipAddressGetsNoProductionCalls(Client client) {
        EurekaApplication orders = application(client);
        orders.start('a', "");
        orders.start('b', "vip=orders-canary");
        orders.awaitCached("#a=UP,#b=UP");

        orders.awaitAnswer("calls orders-canary", "http://host-b:8081");
        orders.awaitAnswer("calls orders", "http://host-a:8080");
        assertThat(orders.ask("cached orders-canary")).isEmpty();
    }

    @Test
    void replicasOnDifferentHostsShareAPlaceholderAsTheirIpAddress() {
        EurekaApplication orders = application(Client.NODE);
        List<Character> replicas = List.of('a', 'b', 'c');
        replicas.forEach(each -> orders.start(each, "ip=127.0.0.1 port=3000"));

        replicas.forEach(each -> assertThat(orders.ask("heartbeat #" + each)).isEqualTo("heartbeat"));
        orders.awaitAnswer("calls orders", "http://host-a:3000,http://host-b:3000,http://host-c:3000");
        replicas.forEach(each -> assertThat(orders.fields(each)).containsEntry("ip", "127.0.0.1"));

        orders.stop('a');
        orders.awaitCached("#b=UP,#c=UP");
    }

    @Test
    void anInstanceOnAmazonRenewsAndCancelsWithTheIdOfItsMachine() {
        EurekaApplication orders = application(Client.NODE);
        orders.start('a', "dataCenter=Amazon");

        assertThat(orders.ask("heartbeat #a")).isEqualTo("heartbeat");
        assertThat(orders.fields('a')).containsEntry("dataCenter", "Amazon");

        orders.stop('a');
        orders.awaitCached("");
    }

    /** If the instance came as MODIFIED, this client would overwrite another one with it. */
    @Test
    void aConsumerThatReadsOnlyDeltasAddsANewInstance() {
        EurekaApplication orders = application(Client.NODE);
        orders.start('a', "");
        orders.awaitAnswer("delta orders", "#a=UP");

        orders.start('b', "");

        orders.awaitAnswer("delta orders", "#a=UP,#b=UP");
        assertThat(orders.ask("delta orders")).as("the same delta again").isEqualTo("#a=UP,#b=UP");
    }

    /** That path begins with {@code /eureka/v2/}. */
    @Test
    void theNodeClientWorksWithItsDefaultPath() {
        try (EurekaProgram program = new EurekaProgram(Client.NODE, url.replace("/eureka/", ""));
                EurekaApplication orders = application(program)) {
            orders.start('a', "");
            orders.awaitCached("#a=UP");
            assertThat(orders.ask("heartbeat #a")).isEqualTo("heartbeat");

            orders.stop('a');
            orders.awaitCached("");
        }
    }

    @Test
    void unusualRequestsGetTheSameStatusCodes() throws Exception {
        EurekaApplication orders = application(Client.PYTHON);
        orders.start('a', NO_HEARTBEATS);
        orders.awaitCached("#a=UP");

        for (String unknown : List.of(
                "PUT apps/orders/#b",
                "DELETE apps/orders/#b",
                "PUT apps/orders/#b/status?value=UP",
                "DELETE apps/orders/#b/status",
                "PUT apps/orders/#b/metadata?color=blue")) {
            assertThat(send(orders, unknown)).as(unknown).isEqualTo(404);
        }
        assertThat(send(orders, "PUT apps/orders/#a?status=UP&lastDirtyTimestamp=1"))
                .isEqualTo(200);
        assertThat(send(orders, "PUT apps/orders/#a?status=UP&lastDirtyTimestamp=" + Long.MAX_VALUE))
                .isEqualTo(404);
        assertThat(send(orders, "GET apps?regions=east")).isEqualTo(200);
        assertThat(send(orders, "PUT apps/orders/#a/status?value=OFF")).isEqualTo(expected(500, 400));
        assertThat(send(orders, "GET v2/apps")).isEqualTo(200);
        assertThat(send(orders, "GET status")).isEqualTo(expected(200, 404));
    }

    final EurekaProgram program(Client client) {
        return Objects.requireNonNull(programs.get(client));
    }

    final EurekaApplication application(Client client) {
        return application(program(client));
    }

    private EurekaApplication application(EurekaProgram program) {
        var application = new EurekaApplication(program, applications.size() + 1);
        applications.add(application);
        return application;
    }

    private int send(EurekaApplication application, String request) throws IOException, InterruptedException {
        String[] parts = application.expand(request).split(" ", 2);
        return http.send(
                        request(parts[1])
                                .method(parts[0], HttpRequest.BodyPublishers.noBody())
                                .build(),
                        HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }

    /** Waits until a list has stayed the same for longer than a heartbeat and a poll take. */
    private static void awaitHeartbeats(EurekaApplication application, String expected) {
        await().atMost(Timeouts.EVENT)
                .during(Duration.ofMillis(2_500))
                .untilAsserted(
                        () -> assertThat(application.ask("cached orders")).isEqualTo(expected));
    }

    private static Map<String, String> metadata(EurekaApplication application, char instance) {
        String prefix = "metadata.";
        return application.fields(instance).entrySet().stream()
                .filter(each -> each.getKey().startsWith(prefix))
                .collect(Collectors.toMap(each -> each.getKey().substring(prefix.length()), Map.Entry::getValue));
    }
}
