// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.roster.proto.v1.Claim;
import io.roster.proto.v1.ExplainRequest;
import io.roster.proto.v1.Hello;
import io.roster.proto.v1.InstanceState;
import io.roster.proto.v1.ListClaimsRequest;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.client.Program;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The state, its start and its cause, with which {@code explain} begins. */
@Tag("server")
class InstanceStatesTest extends Sites {

    private static final String SINCE = " since [-\\d ]*\\d\\d:\\d\\d: ";

    @Test
    void aFailingCheckComesFirstWithItsResultAndTheTimeOfTheFailure() throws IOException {
        AtomicInteger status = new AtomicInteger(200);
        HttpServer http = HttpServer.create(new InetSocketAddress("127.0.0.9", 0), 0);
        http.createContext("/health", exchange -> {
            exchange.sendResponseHeaders(status.get(), -1);
            exchange.close();
        });
        http.start();
        opened(() -> http.stop(0));
        int port = http.getAddress().getPort();
        Site site = site("one");
        site.register("orders", Site.instance(port).putMetadata("roster.check", "http:/health;interval=1s;fall=1"));
        Site.eventually(() -> assertThat(explain(site, port)).containsPattern("^Healthy.*: GET /health returned 200"));

        long beforeMs = System.currentTimeMillis();
        status.set(503);
        Site.eventually(() -> assertThat(explain(site, port))
                .containsPattern("^Unhealthy" + SINCE + "GET /health returned 503")
                .contains("as a last resort"));
        long sinceMs = state(site, port).getSinceMs();
        assertThat(sinceMs).isBetween(beforeMs, System.currentTimeMillis() + 100);
        assertThat(site.roster("instances", "orders"))
                .containsPattern("Unhealthy" + SINCE + "GET /health returned 503");

        site.register("orders", 81);
        site.roster("override", "orders", "127.0.0.9:" + port, "--weight", "2");
        assertThat(state(site, port).getSinceMs()).as("after another change").isEqualTo(sinceMs);
        assertThat(explain(site, port)).contains("Consumers that ask for healthy instances do not receive it");
        site.roster("call", "SetService", "{\"service\":{\"name\":\"orders\"},\"protectionThreshold\":0.6}");
        assertThat(explain(site, port))
                .startsWith("Unhealthy")
                .contains("still receive it, because the protection threshold of 0.6 is reached");
    }

    @Test
    void eachWayOutOfTrafficNamesWhoChoseIt() throws IOException {
        Site site = site("one");
        List.of(80, 81, 82, 83).forEach(port -> site.register("orders", port));
        site.register("orders", Site.instance(84).setEnabled(false));
        site.register("orders", Site.instance(85).setWeight(0));
        site.roster("override", "orders", "127.0.0.9:80", "--enabled", "false");
        site.roster("override", "orders", "127.0.0.9:81", "--weight", "0");
        site.roster("drain", "orders", "127.0.0.9:82", "--reason", "leak");
        site.roster("drain", "orders", "127.0.0.9:83", "--keep-listed");
        site.rule("orders", "roster.slow-start", "1h");
        site.register("orders", 86);
        site.register("orders", 87);

        assertThat(explain(site, 80))
                .containsPattern("^Disabled" + SINCE + "an override disables it\\RConsumers do not");
        assertThat(explain(site, 81)).containsPattern("^Weight 0" + SINCE + "an override .*\\R.*with weight 0");
        assertThat(explain(site, 82)).containsPattern("^Drained" + SINCE + ".*\\(leak\\)\\RConsumers do not");
        assertThat(explain(site, 83)).containsPattern("^Drained" + SINCE + ".*\\R.*with weight 0");
        assertThat(explain(site, 84)).startsWith("Disabled: its client registered it as disabled");
        assertThat(explain(site, 85)).startsWith("Weight 0: its client registered it with weight 0");
        assertThat(explain(site, 87)).containsPattern("^In slow start" + SINCE + "20 % of its weight");
        assertThat(state(site, 88).getKind()).isEqualTo(InstanceState.Kind.KIND_NOT_REGISTERED);
    }

    @Test
    void aStandbyIsFoundAlthoughConsumersDoNotReceiveIt() throws IOException {
        Site site = site("one");
        site.register("orders", 80);
        site.register("orders", Site.instance(81).putMetadata("roster.reserve", "true"));

        assertThat(explain(site, 81)).startsWith("Healthy").contains("Consumers do not receive it");
        assertThatThrownBy(() -> explain(site, 82)).hasMessageContaining("Not registered");
    }

    @Test
    void missedHeartbeatsAreUnhealthy() throws IOException {
        Site site = site("one", Map.of(Setting.WARM_START, true));
        site.register(
                "orders",
                Site.instance(80)
                        .putAllMetadata(Map.of(
                                "preserved.heart.beat.interval",
                                "100",
                                "preserved.heart.beat.timeout",
                                "300",
                                "preserved.ip.delete.timeout",
                                "600000")));

        Site.eventually(() -> assertThat(explain(site, 80)).containsPattern("^Unhealthy" + SINCE + "no heartbeat for"));
    }

    @Test
    void aClientInItsGracePeriodIsDisconnectedButStillReceived() throws IOException {
        Site site = site("one", Map.of(Setting.CHECK_LOST_CLIENTS, false));
        new Program(site, "127.0.0.9", Hello.newBuilder().setGracePeriodMs(30_000))
                .registers("orders", 80, "a")
                .close();

        Site.eventually(() -> assertThat(explain(site, 80))
                .containsPattern("^Disconnected" + SINCE + ".*reconnects within .*\\RConsumers receive it"));
    }

    @Test
    void aMemberGivesNoTimeForAChangeThatAnotherHasMade() {
        List<Site> members = cluster(List.of(Ports.free(), Ports.free()), Map.of());
        Program provider =
                opened(new Program(members.get(0), "127.0.0.9", "orders")).registers("orders", 80, "a");
        members.get(1).awaitPorts("orders", 80);
        provider.registers("orders", Site.instance(80).setHealthy(false));

        assertThat(state(members.get(0), 80).getSinceMs()).isPositive();
        Site.eventually(() -> assertThat(explain(members.get(1), 80)).startsWith("Unhealthy: it is registered"));
    }

    @Test
    void aClaimHasTheZoneOfItsNetwork() throws IOException {
        Site site = site("one", Map.of(Setting.ZONE_NETWORKS, "127.0.0.0/24=east"));
        site.register("orders", 80);

        var request = ListClaimsRequest.newBuilder()
                .setService(Site.service("orders"))
                .setWithStates(true);
        assertThat(site.operator().listClaims(request.build()).getClaimsList())
                .extracting(Claim::getZone)
                .containsExactly("east");
    }

    private static String explain(Site site, int port) {
        return site.roster("explain", "orders", "127.0.0.9:" + port);
    }

    private static InstanceState state(Site site, int port) {
        return site.operator()
                .explain(ExplainRequest.newBuilder()
                        .setService(Site.service("orders"))
                        .setInstance(Site.key(port))
                        .build())
                .getStates(0);
    }
}
