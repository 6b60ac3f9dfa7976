// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.rollout;

import static io.roster.server.fixture.server.Site.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.proto.v1.Hello;
import io.roster.proto.v1.ListReachedServicesRequest;
import io.roster.proto.v1.OverviewGrpc;
import io.roster.proto.v1.StartRolloutRequest;
import io.roster.server.admin.rollout.Observation;
import io.roster.server.admin.rollout.Observation.Ending;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ListenerSession.End;
import io.roster.server.fixture.client.NacosPeer;
import io.roster.server.fixture.client.Peer;
import io.roster.server.fixture.client.Program;
import io.roster.server.fixture.client.ReportingWatch;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A native listener shares its host with {@code checkout}, a Nacos application without a name. */
@Tag("commands")
class NeighborsTest extends Sites {

    private static final String HOST = "127.0.20.1";

    @ParameterizedTest
    @ValueSource(strings = {HOST, "127.0.20.2"})
    void aProcessOwnsOnlyTheInstancesThatItHasRegistered(String neighborIp) throws Exception {
        Site site = site("site");
        listen(site);
        register(site, "report");
        ask(neighbor(site), "registerInstance", neighborIp, 8080);

        assertNamed(site, HOST + ":9090");
        assertThat(reached(site)).containsExactly("report");
        assertThat(site.roster("changes", "--service=report")).contains("may need a restart");
        assertThat(site.roster("changes", "--service=checkout")).doesNotContain("may need a restart", "a: published");
        assertThat(rollOut(site)).isEqualTo(HOST + ":9090");
        assertThat(observe(site).listeners().get(0).instances()).hasSize(1);
    }

    @Test
    void aProcessThatRegistersInAnotherNamespaceOwnsNothingInThisOne() throws Exception {
        Site site = site("site");
        listen(site);
        register(site, "other/report");
        ask(neighbor(site), "registerInstance", HOST, 8080);

        assertNamed(site, HOST);
        assertThat(reached(site)).isEmpty();
        assertThat(site.roster("changes", "--service=checkout")).doesNotContain("may need a restart");
    }

    @Test
    void aMatchByAddressHasAPortOnlyIfThereIsOne() throws Exception {
        Site site = site("site");
        listen(site);
        ask(neighbor(site), "registerInstance", HOST, 8080);
        assertNamed(site, HOST + ":8080");
        assertThat(site.roster("changes", "--service=checkout")).contains("may need a restart");

        ask(neighbor(site), "registerInstance", HOST, 8081);

        assertNamed(site, HOST);
        assertThat(rollOut(site)).isEmpty();
    }

    @Test
    void theShutdownOfANeighborDoesNotExcuseACrash() throws Exception {
        Site site = site("site");
        Peer.Grpc connection = listen(site);
        Program report = register(site, "report");
        NacosPeer neighbor = neighbor(site);
        ask(neighbor, "registerInstance", HOST, 8080);
        site.parts().configs().rolloutChecks.close();
        rollOut(site);
        ask(neighbor, "deregisterInstance", HOST, 8080);
        Program consumer = opened(new Program(site, "127.0.20.3", "consumer")).subscribes("report");

        var unused = connection.socket().shutdownOutput().syncUninterruptibly();
        report.close();
        consumer.awaitHosts("report");

        eventually(() ->
                assertThat(observe(site).endings()).extracting(Ending::kind).containsExactly(End.BROKEN));
    }

    /** The process {@code p1} listens, and needs a restart. */
    private Peer.Grpc listen(Site site) throws Exception {
        site.publish("a", "old");
        Peer.Grpc connection = opened(Peer.at(HOST).grpc(site.port()));
        ReportingWatch watch = new ReportingWatch(connection.channel(), "a", 1, 0);
        site.configs()
                .acknowledge(watch.report(watch.await("old"), "").toBuilder()
                        .addRestartProperties("pool")
                        .build());
        return connection;
    }

    private Program register(Site site, String service) {
        return opened(new Program(site, HOST, Hello.newBuilder().setProcess("p1")))
                .registers(service, 9090, "a");
    }

    private NacosPeer neighbor(Site site) throws InterruptedException {
        return new NacosPeer(opened(Peer.at(HOST).grpc(site.port())).channel(), HOST);
    }

    private static void ask(NacosPeer neighbor, String type, String ip, int port) {
        String request =
                "{'type':'%s','serviceName':'checkout','groupName':'DEFAULT_GROUP','instance':{'ip':'%s','port':%d}}"
                        .formatted(type, ip, port);
        assertThat(neighbor.ask("InstanceRequest", request)).contains("\"success\":true");
    }

    private static void assertNamed(Site site, String address) {
        assertThat(site.roster("status")).contains(address + " may need a restart");
    }

    private static List<String> reached(Site site) {
        return OverviewGrpc.newBlockingStub(site.configs().getChannel())
                .listReachedServices(ListReachedServicesRequest.newBuilder()
                        .setKey(Site.config("a"))
                        .build())
                .getServicesList()
                .stream()
                .map(each -> each.getService().getName())
                .toList();
    }

    /** Returns the instance that names the chosen client. */
    private static String rollOut(Site site) {
        return site.configs()
                .startRollout(StartRolloutRequest.newBuilder()
                        .setPublish(Site.publication("a", "new"))
                        .setSteps("100%:1h")
                        .build())
                .getChosen(0)
                .getInstance();
    }

    private static Observation observe(Site site) {
        return site.parts()
                .configs()
                .observer
                .observe(new ConfigKey("public", "DEFAULT_GROUP", "a"))
                .join();
    }
}
