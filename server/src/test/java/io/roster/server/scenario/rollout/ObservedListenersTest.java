// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.rollout;

import static io.roster.server.fixture.server.Site.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.GetConfigRequest;
import io.roster.proto.v1.GrayRule;
import io.roster.proto.v1.Hello;
import io.roster.proto.v1.Instance;
import io.roster.server.admin.ConfigParts;
import io.roster.server.admin.rollout.Observation;
import io.roster.server.admin.rollout.Observation.Ending;
import io.roster.server.admin.rollout.Observation.Listener;
import io.roster.server.config.ConfigAttributes;
import io.roster.server.config.ConfigChange;
import io.roster.server.config.ConfigCommand;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ContentDigest;
import io.roster.server.config.Delivery;
import io.roster.server.config.ListenerIdentity;
import io.roster.server.config.ListenerSession.End;
import io.roster.server.config.ListeningClient;
import io.roster.server.config.Place;
import io.roster.server.config.Rollout;
import io.roster.server.config.Steps;
import io.roster.server.core.model.ServiceName;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.client.NacosPeer;
import io.roster.server.fixture.client.Peer;
import io.roster.server.fixture.client.Program;
import io.roster.server.fixture.client.ReportingWatch;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import java.io.IOException;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What servers observe about the listeners of each protocol. The tests choose the clients of a rollout by hand. */
@Tag("server")
@Tag("gate")
class ObservedListenersTest extends Sites {

    private static final ConfigKey KEY = new ConfigKey("public", "DEFAULT_GROUP", "a");
    private static final String NAME = "'dataId':'a','group':'DEFAULT_GROUP'";
    private static final String HOST = "127.1.0.1";
    private static final String OTHER = "127.1.0.2";
    private static final Peer PROXY = Peer.at("127.2.0.1");

    private Site rollingOut() throws IOException {
        Site site = site("one");
        site.publish("a", "old");
        start(site);
        return site;
    }

    private static void start(Site site) {
        site.parts().configs().rolloutChecks.close();
        ConfigParts configs = site.parts().configs();
        configs.store
                .execute(new ConfigCommand.StartRollout(
                        KEY,
                        "new".getBytes(UTF_8),
                        ConfigAttributes.Patch.NONE,
                        Steps.of("5%:1h"),
                        Rollout.Criteria.DEFAULT,
                        Rollout.Progress.NONE,
                        ConfigCommand.Condition.NONE,
                        new ConfigChange("test", "", "", System.currentTimeMillis())))
                .join();
    }

    private static void choose(Site site, ListenerIdentity... clients) {
        ConfigParts configs = site.parts().configs();
        Rollout running = Objects.requireNonNull(
                configs.store.configs().rollingOut().get(0).runningRollout());
        List<Place> places = Stream.of(clients)
                .map(each -> new Place(each, 1, "", "", List.of(), List.of(), 0, Place.Presence.PRESENT, Set.of()))
                .toList();
        configs.store
                .execute(new ConfigCommand.UpdateRollout(
                        KEY, running, running.progress().withStep(0, 1).withPlaces(places), null))
                .join();
    }

    private static Observation observe(Site site) {
        return site.parts().configs().observer.observe(KEY).join();
    }

    private static Listener only(Site site) {
        eventually(() -> assertThat(observe(site).listeners()).hasSize(1));
        return observe(site).listeners().get(0);
    }

    private static void awaitEndings(Site site, End... kinds) {
        eventually(() ->
                assertThat(observe(site).endings()).extracting(Ending::kind).containsExactly(kinds));
    }

    private static String md5(String content) {
        return ContentDigest.of(content.getBytes(UTF_8)).md5Text();
    }

    private Peer.Grpc connect(Site site) {
        return opened(PROXY.grpc(site.port()));
    }

    /** Closes the socket without a GOAWAY. */
    private static void crash(Peer.Grpc connection) {
        var unused = connection.socket().shutdownOutput().syncUninterruptibly();
    }

    private static String read(NacosPeer client) {
        return client.ask("ConfigQueryRequest", "{" + NAME + "}");
    }

    private static NacosPeer listen(NacosPeer client, String content) {
        client.ask(
                "ConfigBatchListenRequest", "{'configListenContexts':[{" + NAME + ",'md5':'" + md5(content) + "'}]}");
        return client;
    }

    private static void ask(NacosPeer naming, String type, String namespace, String ip) {
        assertThat(naming.ask(
                        "InstanceRequest",
                        "{'type':'%s','namespace':'%s','serviceName':'orders','groupName':'g','instance':{'ip':'%s','port':80}}"
                                .formatted(type, namespace, ip)))
                .contains("\"success\":true");
    }

    @Test
    void nacosClientsBehindAProxyAreToldApartAndSoAreTheirRestarts() throws Exception {
        Site site = rollingOut();
        Peer.Grpc first = connect(site);
        NacosPeer chosen = listen(new NacosPeer(first.channel(), HOST), "old");
        Listener before = only(site);
        NacosPeer other = listen(new NacosPeer(connect(site).channel(), OTHER), "old");
        choose(site, before.client());
        assertThat(read(chosen)).contains(md5("new"));
        assertThat(read(other)).contains(md5("old"));
        other.shutDown();
        awaitEndings(site, End.ORDERLY);
        crash(first);
        awaitEndings(site, End.ORDERLY, End.BROKEN);

        NacosPeer restarted =
                new NacosPeer(opened(Peer.at("127.2.0.2").grpc(site.port())).channel(), HOST);
        assertThat(read(restarted)).contains(md5("new"));
        listen(restarted, "new");
        Listener after = only(site);
        assertThat(after.client()).isEqualTo(before.client());
        assertThat(after.delivery().state()).isEqualTo(Delivery.State.DELIVERED);
        assertThat(after.session().id()).isNotEqualTo(before.session().id());
        assertThat(List.of(before, after))
                .extracting(each -> each.session().isResumed())
                .containsExactly(true, false);
    }

    @Test
    void onlyItsOwnInstancesCountAndTheirDeregistrationMakesAnEndOrderly() throws Exception {
        Site site = rollingOut();
        Peer.Grpc first = connect(site);
        listen(new NacosPeer(first.channel(), HOST), "old");
        NacosPeer naming = new NacosPeer(connect(site).channel(), HOST);
        ask(naming, "registerInstance", "public", HOST);
        NacosPeer neighbor = new NacosPeer(connect(site).channel(), OTHER);
        ask(neighbor, "registerInstance", "public", OTHER);
        ask(neighbor, "registerInstance", "b", HOST);
        assertThat(only(site).instances())
                .containsExactly(new Observation.Instance(
                        new ServiceName("public", "g", "orders"), HOST + ":80", "orders", true, false));

        Peer.Grpc second = connect(site);
        listen(new NacosPeer(second.channel(), OTHER), "old");
        ask(neighbor, "deregisterInstance", "b", HOST);
        ask(neighbor, "deregisterInstance", "public", OTHER);
        crash(first);
        awaitEndings(site, End.BROKEN);
        crash(second);
        awaitEndings(site, End.BROKEN, End.ORDERLY);
    }

    @Test
    void aWatchThatIsChosenWhileItReconnectsGetsTheContent() throws Exception {
        Site site = rollingOut();
        Peer.Grpc first = connect(site);
        long position =
                new ReportingWatch(first.channel(), "a", 1, 0).nextEvent().getRevision();
        ListenerIdentity client = only(site).client();
        crash(first);
        awaitEndings(site, End.BROKEN);
        choose(site, client);

        Peer.Grpc second = connect(site);
        ReportingWatch watch = new ReportingWatch(second.channel(), "a", 1, position);
        long revision = watch.await("new");
        assertThat(only(site).delivery()).isEqualTo(new Delivery(revision, Delivery.State.PENDING, ""));
        assertThat(List.of("p1", "p2"))
                .map(process -> ConfigGrpc.newBlockingStub(second.channel())
                        .get(GetConfigRequest.newBuilder()
                                .setKey(Site.config("a"))
                                .setProcess(process)
                                .build())
                        .getContent())
                .containsExactly("new", "old");
        choose(site);
        watch.await("old");
        choose(site, client);
        watch.await("new");

        site.configs()
                .acknowledge(watch.report(revision, "no number").toBuilder()
                        .setLeaving(true)
                        .build());
        assertThat(site.roster("config", "listeners", "a")).contains("rejected: no number");
        crash(second);
        awaitEndings(site, End.BROKEN, End.ORDERLY);
        assertThat(observe(site).endings().get(1).delivery()).isEqualTo(Delivery.reported(revision, "no number"));
    }

    @Test
    void heirsAreObservedUnlessTheyHaveAVersionOfTheirOwn() throws Exception {
        Site site = rollingOut();
        List.of("heir", "gray", "own").forEach(child -> site.inherit(child, "public"));
        site.publish("own/a", "own");
        site.configs()
                .publish(Site.publication("gray/a", "gray")
                        .setGray("all")
                        .setRule(GrayRule.newBuilder().setPercent(100))
                        .build());
        Peer.Grpc connection = connect(site);
        new ReportingWatch(connection.channel(), "heir/a", 1, 0).await("old");
        new ReportingWatch(connection.channel(), "gray/a", 2, 0).await("gray");
        new ReportingWatch(connection.channel(), "own/a", 3, 0).await("own");

        assertThat(observe(site).listeners())
                .extracting(each -> each.client().namespace(), Listener::isEligible)
                .containsExactlyInAnyOrder(tuple("heir", true), tuple("gray", false));
    }

    @Test
    void theCommandLineOnTheHostOfAChosenClientGetsTheStableVersion() throws Exception {
        Site site = rollingOut();
        NacosPeer client = listen(
                new NacosPeer(opened(Peer.at("127.0.0.1").grpc(site.port())).channel(), ""), "old");
        assertThat(site.roster("config", "listeners", "a")).contains("delivered");
        choose(site, only(site).client());
        assertThat(read(client)).contains(md5("new"));
        assertThat(site.roster("config", "get", "a")).startsWith("old");
    }

    @Test
    void endingsAreBoundedAndOtherClientsDoNotDisplaceThoseOfTheChosen() throws Exception {
        Site site = rollingOut();
        Peer.Grpc connection = connect(site);
        listen(new NacosPeer(connection.channel(), HOST), "old");
        choose(site, only(site).client());
        crash(connection);
        eventually(() -> assertThat(observe(site).listeners()).isEmpty());
        listen(new NacosPeer(connect(site).channel(), OTHER), "old");
        ConfigParts configs = site.parts().configs();
        ListeningClient other = configs.listeningClients.of(KEY).get(0);
        for (int i = 0; i < 6_000; i++) {
            configs.endings.add(KEY, End.ORDERLY, () -> other);
        }
        assertThat(observe(site).endings()).hasSizeLessThan(5_000).anyMatch(each -> each.kind() == End.BROKEN);
    }

    private Socket poll(Site site, String content) throws IOException {
        Socket socket = opened(Peer.at(HOST).connect(site.port()));
        String request = String.join(
                "\r\n",
                "POST /nacos/v1/cs/configs/listener?Listening-Configs=a%02DEFAULT_GROUP%02" + md5(content)
                        + "%01 HTTP/1.1",
                "Host: 127.0.0.1",
                "Connection: close",
                "Long-Pulling-Timeout: 30000",
                "Client-AppName: shop",
                "\r\n");
        socket.getOutputStream().write(request.getBytes(UTF_8));
        return socket;
    }

    @Test
    void longPollsAreOneSessionUntilOneOfThemBreaks() throws Exception {
        Site site = rollingOut();
        String get = "GET /nacos/v1/cs/configs?dataId=a&group=DEFAULT_GROUP";
        Peer shop = Peer.at(HOST).sending("Client-AppName", "shop");
        Socket first = poll(site, "old");
        Listener before = only(site);
        choose(site, before.client());
        assertThat(new String(first.getInputStream().readAllBytes(), UTF_8)).contains("a%02DEFAULT_GROUP%01");
        assertThat(shop.http(site.port(), get)).endsWith("new");
        assertThat(Peer.at(HOST).http(site.port(), get)).endsWith("old");
        Socket second = poll(site, "new");
        eventually(() -> assertThat(only(site).delivery()).isNotEqualTo(before.delivery()));
        assertThat(only(site).session().id()).isEqualTo(before.session().id());

        second.close();
        awaitEndings(site, End.BROKEN);
        eventually(() -> assertThat(observe(site).listeners()).isEmpty());
        assertThat(observe(site).endings().get(0).session().id())
                .isEqualTo(before.session().id());
        Socket reconnected = poll(site, "new");
        assertThat(only(site).session().id()).isNotEqualTo(before.session().id());
        assertThat(only(site).session().isResumed()).isTrue();

        reconnected.close();
        awaitEndings(site, End.BROKEN, End.BROKEN);
        eventually(() -> assertThat(observe(site).listeners()).isEmpty());
        shop.http(site.port(), get);
        poll(site, "new");
        assertThat(only(site).session().isResumed()).isFalse();
    }

    @Test
    void aWatchItsReportsAndItsInstancesMayBeOnDifferentMembers() throws Exception {
        List<Site> members = cluster(List.of(Ports.free(), Ports.free()), Map.of());
        Site one = members.get(0);
        Site two = members.get(1);
        eventually(() -> one.publish("a", "old"));
        ReportingWatch watch = new ReportingWatch(connect(two).channel(), "a", 1, 0);
        long revision = watch.await("old");
        for (int id : List.of(1, 2)) {
            opened(new Program(one, PROXY.host(), Hello.newBuilder().setProcess("p" + id)))
                    .registers(
                            "orders",
                            Instance.newBuilder().setIp(HOST).setPort(id).setHealthy(false));
        }
        eventually(() -> one.configs().acknowledge(watch.report(revision, "no number")));
        for (Site each : members) {
            eventually(() -> assertThat(observe(each).silent()).isEmpty());
            assertThat(only(each).delivery()).isEqualTo(Delivery.reported(revision, "no number"));
            assertThat(only(each).instances())
                    .extracting(Observation.Instance::address, Observation.Instance::isHealthy)
                    .containsExactly(tuple(HOST + ":1", false));
        }

        two.close();
        assertThat(observe(one).silent()).hasSize(1);
        assertThatThrownBy(() -> one.configs().acknowledge(watch.report(revision, "")))
                .hasMessageStartingWith("UNAVAILABLE");
    }
}
