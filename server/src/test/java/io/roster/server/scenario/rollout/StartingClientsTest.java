// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.rollout;

import static io.roster.server.fixture.server.Site.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.GetConfigRequest;
import io.roster.proto.v1.GetRolloutRequest;
import io.roster.proto.v1.ListMembersRequest;
import io.roster.proto.v1.Rollout;
import io.roster.proto.v1.RolloutClient;
import io.roster.proto.v1.StartRolloutRequest;
import io.roster.server.client.ClientHosts;
import io.roster.server.config.ConfigClient;
import io.roster.server.config.ConfigKey;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.client.NacosPeer;
import io.roster.server.fixture.client.Peer;
import io.roster.server.fixture.client.ProxiedProgram;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The first read of a process during a rollout. Each protocol has a configuration with its name. */
@Tag("server")
class StartingClientsTest extends Sites {

    private static final String OLD = "old content";
    private static final String NEW = "new content";
    private static final String STARTING = "127.0.2.1";
    private static final String LATER = "127.0.2.2";

    /** A read waits no longer for its place, which may take longer on a busy machine. */
    private static final Duration LONGEST_WAIT = Duration.ofSeconds(1);

    enum Protocol {
        GET("orders"),
        WATCH("orders"),
        /** Most of these clients send no name. */
        NACOS_GRPC(""),
        NACOS_HTTP_1("orders"),
        NACOS_HTTP_3("orders");

        private final String app;

        Protocol(String app) {
            this.app = app;
        }
    }

    @ParameterizedTest
    @EnumSource
    void theFirstProcessThatStartsInAStepTakesThePlaceOfARunningClient(Protocol protocol) throws Exception {
        Site site = site("one");
        List<ProxiedProgram> running = rollOut(site, protocol.name(), protocol.app, "50%:1h");
        awaitHealthy(site, protocol.name());

        assertThatItTakesAPlace(site, protocol);

        assertThat(read(site, protocol, LATER)).contains(OLD);
        running.forEach(each -> each.awaitContent(OLD));
        eventually(() -> assertThat(chosen(site, protocol.name())).containsExactly(STARTING));
    }

    @Test
    void curlAndTheCommandLineTakeNoPlace() throws Exception {
        Site site = site("one");
        // Like them, the running clients have no name, and this step has a place for every process.
        rollOut(site, "a", "", "100%:1h");
        awaitHealthy(site, "a");
        List<String> before = chosen(site, "a");

        for (String path : List.of("v1/cs/configs?group", "v2/cs/config?group", "v3/client/cs/config?groupName")) {
            assertThat(Peer.at(STARTING).http(site.port(), "GET /nacos/" + path + "=DEFAULT_GROUP&dataId=a"))
                    .contains(OLD);
        }
        assertThat(site.content("a")).isEqualTo(OLD);
        assertThat(site.roster("config", "get", "a")).contains(OLD);

        assertThat(chosen(site, "a")).isEqualTo(before);
    }

    @Test
    void aFollowerGivesPlacesAndWithoutAQuorumAnswersAtOnceWithTheStableVersion() throws Exception {
        List<Integer> ports = List.of(Ports.free(), Ports.free(), Ports.free());
        List<Site> members = cluster(ports, Map.of());
        eventually(() -> members.get(0).publish("opens-the-log", OLD));
        String leader = members.get(0)
                .operator()
                .listMembers(ListMembersRequest.getDefaultInstance())
                .getDurableLog()
                .getLeader();
        Site follower = members.get(leader.endsWith(":" + ports.get(0)) ? 1 : 0);
        for (Protocol each : Protocol.values()) {
            rollOut(follower, each.name(), each.app, "100%:1h");
        }

        for (Protocol each : Protocol.values()) {
            awaitHealthy(follower, each.name());
            assertThatItTakesAPlace(follower, each);
        }

        members.stream().filter(each -> each != follower).forEach(Site::close);
        for (Protocol each : Protocol.values()) {
            eventually(
                    () -> assertThat(status(follower, each.name()).getReason()).contains("servers are not responding"));
            assertThat(follower.parts()
                            .configs()
                            .starting
                            .beforeRead(
                                    new ConfigKey("public", "DEFAULT_GROUP", each.name()),
                                    new ConfigClient("", each.app, ClientHosts.of(LATER), "", Map.of())))
                    .isDone();
            assertThat(read(follower, each, LATER)).as("%s", each).contains(OLD);
        }
    }

    private void assertThatItTakesAPlace(Site site, Protocol protocol) throws InterruptedException {
        long startNanos = System.nanoTime();
        String response = read(site, protocol, STARTING);
        if (System.nanoTime() - startNanos < LONGEST_WAIT.toNanos()) {
            assertThat(response).as("%s", protocol).contains(NEW);
        }
        eventually(() -> assertThat(chosen(site, protocol.name())).contains(STARTING));
    }

    /** The response to the first read of a process. */
    private String read(Site site, Protocol protocol, String host) throws InterruptedException {
        Peer library = Peer.at(host).sending("Client-AppName", protocol.app);
        return switch (protocol) {
            case GET ->
                ConfigGrpc.newBlockingStub(
                                opened(Peer.at(host).grpc(site.port())).channel())
                        .get(GetConfigRequest.newBuilder()
                                .setKey(Site.config(protocol.name()))
                                .putLabels("app", protocol.app)
                                .setProcess("on-" + host)
                                .build())
                        .getContent();
            case WATCH ->
                new ProxiedProgram(protocol.name(), protocol.app, host, "")
                                .connect(site)
                                .hasReceived(OLD)
                        ? OLD
                        : NEW;
            case NACOS_GRPC ->
                new NacosPeer(opened(Peer.at(host).grpc(site.port())).channel(), host)
                        .ask("ConfigQueryRequest", "{'group':'DEFAULT_GROUP','dataId':'" + protocol + "'}");
            case NACOS_HTTP_1 ->
                library.http(site.port(), "GET /nacos/v1/cs/configs?group=DEFAULT_GROUP&dataId=" + protocol);
            case NACOS_HTTP_3 ->
                library.http(site.port(), "GET /nacos/v3/client/cs/config?groupName=DEFAULT_GROUP&dataId=" + protocol);
        };
    }

    /** Starts a rollout to two running clients. */
    private static List<ProxiedProgram> rollOut(Site site, String name, String app, String steps) {
        site.publish(name, OLD);
        List<ProxiedProgram> running = Stream.of("127.0.1.1", "127.0.1.2")
                .map(host -> new ProxiedProgram(name, app, host, "").connect(site))
                .toList();
        site.configs()
                .startRollout(StartRolloutRequest.newBuilder()
                        .setPublish(Site.publication(name, NEW))
                        .setSteps(steps)
                        .build());
        return running;
    }

    private static void awaitHealthy(Site site, String name) {
        eventually(() -> assertThat(status(site, name).getHealthyMs()).isPositive());
    }

    private static List<String> chosen(Site site, String name) {
        return status(site, name).getChosenList().stream()
                .map(RolloutClient::getAddress)
                .toList();
    }

    private static Rollout status(Site site, String name) {
        return site.configs()
                .getRollout(
                        GetRolloutRequest.newBuilder().setKey(Site.config(name)).build());
    }
}
