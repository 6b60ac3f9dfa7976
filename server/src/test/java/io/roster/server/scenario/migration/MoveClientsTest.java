// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.migration;

import static io.roster.server.fixture.server.Site.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.roster.proto.v1.SendClientsRequest;
import io.roster.proto.v1.StartMoveRequest;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.client.NacosPeer;
import io.roster.server.fixture.migration.SourceProxy;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Site.Api;
import io.roster.server.fixture.server.Sites;
import io.roster.server.settings.Setting;
import io.roster.server.worker.Lane;
import io.roster.server.worker.Purpose;
import io.roster.server.worker.Workers;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which clients a migration counts, names and redirects. */
@Tag("migration")
@Execution(ExecutionMode.CONCURRENT)
class MoveClientsTest extends Sites {
    private final Workers workers = new Workers();

    @Test
    void oneNamespaceMovesFirstAndItsClientsStayOutOfTheNextMigration() throws Exception {
        Site there = site("there");
        Site here = site("here");
        there.publish("prod/a", "one");
        there.register("test/orders", 1);
        List<NacosPeer> prod = List.of(consumer(there, 1, "prod"), listener(there, 2, "prod"));
        consumer(there, 3, "test");
        listener(there, 4, "test");
        NacosPeer both = consumer(there, 5, "prod", "test");
        migrate(here, there, "prod");
        assertThat(here.roster("migrate", "status"))
                .contains("3 clients in the source", "127.0.1.1", "127.0.1.2", "Next: redeploy each application")
                .containsPattern("127.0.1.5 .*no: it also uses the namespace test");

        assertThat(here.roster("migrate", "clients", "--all")).contains("Asked 2 of 2 clients", "1 more cannot");
        followRedirects(prod);
        both.shutDown();
        consumer(here, 1, "prod");
        listener(here, 2, "prod");
        eventually(() -> assertThat(here.roster("migrate", "status"))
                .contains("0 clients in the source, 2 in Roster")
                .doesNotContain("Asked"));
        here.roster("migrate", "finish");

        migrate(here, there, "test");
        // The same hosts as those of prod.
        List<NacosPeer> test = List.of(consumer(here, 1, "test"), listener(here, 2, "test"));
        assertThat(here.roster("migrate", "back")).contains("Asked 2 of 2 clients to switch back to the source.");
        followRedirects(test);
        eventually(() -> assertThat(here.roster("migrate", "status"))
                .contains("3 clients in the source, 0 in Roster", "Next: remove Roster's address"));
        assertThat(here.roster("migrate", "finish")).contains("cannot reach Roster");
    }

    @Test
    void theStatusNamesTheServicesThatStillHaveInstancesInTheSource() throws IOException {
        Site there = site("there");
        Site here = cluster(List.of(Ports.free(), Ports.free()), Map.of()).get(0);
        there.register("prod/orders", 1);
        there.register("prod/orders", 2);
        here.register("prod/orders", 3);
        there.register("billing", 4);
        here.register("moved", 5);
        there.register("db", Site.persistent(6));
        here.mirror(Api.NACOS_2.at(there.port()));

        assertThat(here.roster("migrate", "status"))
                .containsPattern("\norders +DEFAULT_GROUP +prod +2 +1\nbilling +DEFAULT_GROUP +public +1 +0\nNext");
        there.deregister("billing", 4, true);
        eventually(() -> assertThat(here.status().getRemainingServicesList())
                .extracting(each -> each.getService().getName())
                .containsExactly("orders"));
    }

    @Test
    void movingOneServiceBackNeitherBeginsNorEndsARollback() throws Exception {
        Site there = site("there");
        Site here = site("here");
        here.register("orders", 1);
        there.register("billing", 2);
        consumer(there, 1, "public");
        here.mirror(Api.NACOS_2.at(there.port()));
        SendClientsRequest all = SendClientsRequest.newBuilder().setBack(true).build();
        SendClientsRequest one =
                all.toBuilder().setService(Site.service("orders")).build();

        send(here, one);
        assertThat(here.roster("migrate", "status"))
                .contains("CLIENT IN SOURCE", "127.0.1.1", "billing", "Next: redeploy each application");

        send(here, all);
        send(here, one);
        assertThat(here.roster("migrate", "status"))
                .contains("CLIENT IN ROSTER", "Next: complete the rollback")
                .doesNotContain("billing");
    }

    @Test
    void theIpv6AddressOfAReplicaIsNoClient() throws Exception {
        Site there = site("there");
        Site here = site("here");
        here.register("orders", Site.instance(1).setIp("fd00::1"));
        SourceProxy nacos = opened(new SourceProxy(there.port()));
        nacos.edit((uri, body) -> body.replace("[fd00::1]:1#", "fd00::1:1#"));
        here.mirror(nacos.address());
        there.awaitPorts("orders", 1);

        assertThat(clientsOf(there)).contains("fd00::1");
        assertThat(here.status().getClientsThere()).isZero();
    }

    @Test
    void theAddressOfARemovedOrDisabledReplicaIsNoClient() throws Exception {
        Site there = site("there");
        Site here = site("here");
        here.register("orders", 1);
        here.register("orders", 2);
        here.register("orders", Site.instance(3).setEnabled(false));
        here.mirror(Api.NACOS_2.at(there.port()));
        there.awaitPorts("orders", 1, 2);
        there.register(
                "orders",
                Site.instance(3)
                        .setEnabled(false)
                        .putAllMetadata(there.list("orders").get(0).getMetadataMap()));
        here.deregister("orders", 2, true);
        there.awaitPorts("orders", 1);

        assertThat(clientsOf(there))
                .as("the stand-in lists them, as Nacos does")
                .contains("127.0.0.9:2#true", "127.0.0.9:3#true");
        assertThat(here.status().getClientsThere()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aClientThatHasJustLeftRosterGetsABridgeAndHasNotArrived(boolean wasAtAnotherMember) throws Exception {
        Site there = site("there");
        Map<Setting, Object> settings = Map.of(Setting.NACOS_GRACE_PERIOD, 300_000);
        List<Site> members = wasAtAnotherMember
                ? cluster(List.of(Ports.free(), Ports.free()), settings)
                : List.of(site("here", settings));
        Site here = members.get(0);
        String registration =
                "{'type':'registerInstance','serviceName':'orders','instance':{'ip':'127.0.0.1','port':%d}}"
                        .formatted(there.port());
        ManagedChannel broken = channelTo(members.get(members.size() - 1));
        new NacosPeer(broken, "127.0.0.1").ask("InstanceRequest", registration);
        broken.shutdownNow();
        NacosPeer client = connect(there, 1, "naming");
        client.ask("InstanceRequest", registration);
        here.mirror(Api.NACOS_2.at(there.port()));

        here.move().sendClients(SendClientsRequest.getDefaultInstance());

        client.awaitPush("ConnectResetRequest");
        assertThat(clientsOf(there)).as("the replica").contains("127.0.0.1:" + there.port() + "#true");
        eventually(() -> assertThat(here.status().getSending().getRunning()).isFalse());
        assertThat(here.status().getSending().getStayed())
                .as("the client ignores its redirect")
                .isOne();
    }

    @Test
    void differencesDoNotBlockTheWayBack() throws Exception {
        Site there = site("there");
        Site here = site("here", Map.of(Setting.MAX_NAME_LENGTH, 20));
        here.mirror(Api.NACOS_2.at(there.port()));
        consumer(here, 1, "public");
        there.register("a-name-that-is-too-long-for-roster", 1);
        eventually(() -> assertThat(here.status().getDifferencesList()).isNotEmpty());

        assertThat(here.roster("status")).contains("the registries differ");
        assertThat(here.roster("migrate", "back")).contains("warning: the registries differ", "Asked 1 of 1");
        assertThat(here.roster("migrate", "clients", "--expect=1")).contains("warning: the registries differ");
    }

    @Test
    void aCommandThatSelectsNothingReportsItWithTheLikelyName() throws IOException {
        Site there = site("there");
        Site here = site("here");
        there.register("prod/orders", Site.persistent(1));
        assertThatThrownBy(() -> migrate(here, there, "prd")).hasMessageContaining("Did you mean prod?");
        migrate(here, there, "prod");

        assertThat(here.roster("migrate", "clients", "--all")).contains("No client was redirected");
        for (String command : List.of("clients", "back")) {
            assertThatThrownBy(() -> here.roster("migrate", command, "--service=orders"))
                    .hasMessageContaining("prod");
            assertThatThrownBy(() -> here.roster("migrate", command, "--service=order", "-n", "prod"))
                    .hasMessageContaining("Did you mean orders?");
        }
        assertThat(here.roster("migrate", "held", "--keep=all")).contains("Nothing was resolved");
        assertThat(here.roster("migrate", "writes")).contains("No write was found");
        assertThat(here.roster("migrate", "undo", "--since=1h")).contains("Nothing was undone");
    }

    private static void send(Site here, SendClientsRequest request) {
        here.move().sendClients(request);
        eventually(() -> assertThat(here.status().getSending().getRunning()).isFalse());
    }

    private static String clientsOf(Site source) throws IOException {
        try (InputStream clients = URI.create("http://127.0.0.1:" + source.port() + "/nacos/v2/ns/client/list")
                .toURL()
                .openStream()) {
            return new String(clients.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static void migrate(Site here, Site there, String namespace) {
        here.roster("migrate", "check", Api.NACOS_3.at(there.port()), "--only", namespace);
        here.start(StartMoveRequest.newBuilder());
    }

    private static void followRedirects(List<NacosPeer> peers) throws InterruptedException {
        for (NacosPeer peer : peers) {
            peer.awaitPush("ConnectResetRequest");
            peer.shutDown();
        }
    }

    private NacosPeer consumer(Site site, int host, String... namespaces) throws InterruptedException {
        NacosPeer peer = connect(site, host, "naming");
        for (String namespace : namespaces) {
            peer.ask(
                    "SubscribeServiceRequest",
                    "{'namespace':'%s','serviceName':'web','groupName':'G','subscribe':true}".formatted(namespace));
        }
        return peer;
    }

    private NacosPeer listener(Site site, int host, String namespace) throws InterruptedException {
        NacosPeer peer = connect(site, host, "config");
        peer.ask(
                "ConfigBatchListenRequest",
                "{'listen':true,'configListenContexts':[{'tenant':'%s','group':'G','dataId':'a','md5':''}]}"
                        .formatted(namespace));
        return peer;
    }

    private ManagedChannel channelTo(Site site) {
        ManagedChannel channel = NettyChannelBuilder.forAddress(
                        "127.0.0.1", site.server().grpcPort())
                .usePlaintext()
                .build();
        opened((AutoCloseable) channel::shutdownNow);
        return channel;
    }

    private NacosPeer connect(Site site, int host, String module) throws InterruptedException {
        NacosPeer peer = new NacosPeer(channelTo(site), "127.0.1." + host, "{'module':'" + module + "'}");
        Lane keepAlive = opened(workers.open(new Purpose("keep-alive", "health checks", 1, 1)));
        var unused = keepAlive.every(2_000, () -> peer.ask("HealthCheckRequest", "{}"));
        return peer;
    }
}
