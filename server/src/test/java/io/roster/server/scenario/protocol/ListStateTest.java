// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.protocol;

import static io.roster.server.core.model.ListState.COMPLETE;
import static io.roster.server.core.model.ListState.INCOMPLETE;
import static io.roster.server.core.model.ListState.STALE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.roster.proto.v1.EndStartupGraceRequest;
import io.roster.proto.v1.HeartbeatRequest;
import io.roster.proto.v1.InstanceKey;
import io.roster.proto.v1.ListState;
import io.roster.proto.v1.ServerMessage;
import io.roster.proto.v1.Snapshot;
import io.roster.server.cluster.member.MemberView;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.client.EurekaRequests;
import io.roster.server.fixture.client.Peer;
import io.roster.server.fixture.client.ReceivedStream;
import io.roster.server.fixture.server.ShiftedClocks;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Every reader of lists after every kind of start. The startup grace lasts until a test ends it. */
class ListStateTest extends Sites {

    private final Map<Setting, Object> settings = new HashMap<>(Map.of(
            Setting.STARTUP_GRACE,
            500_000,
            Setting.WARM_START,
            true,
            Setting.DURABLE,
            false,
            Setting.LEAVE_GRACE,
            0,
            Setting.EUREKA_NAMESPACE,
            "public",
            Setting.DNS_PORT,
            0,
            Setting.DEREGISTRATION_WAIT,
            0));
    private final List<Integer> ports = List.of(Ports.free(), Ports.free(), Ports.free());

    @Test
    void aFirstStartServesAtOnceWhateverItsOwnClientsDo() throws Exception {
        ListReaders readers = start();
        readers.query(readers.endedSession());
        readers.site().register("orders", 2);
        readers.site().deregister("orders", 2, true);
        sendUnknownHeartbeat(readers);
        EurekaRequests.to(readers.site()).status("PUT /apps/ORDERS/a?lastDirtyTimestamp=" + System.currentTimeMillis());

        readers.assertPolls(COMPLETE);
        readers.assertNacosPushes(false);
    }

    @ParameterizedTest
    @ValueSource(strings = {"lease", "Nacos lease", "Eureka lease", "session", "list", "xDS list"})
    void aReturningClientShowsThatTheDirectoryWasLost(String sign) throws Exception {
        ListReaders readers = start();
        switch (sign) {
            case "lease" -> sendUnknownHeartbeat(readers);
            case "Nacos lease" -> readers.http("PUT /nacos/v1/ns/instance/beat?serviceName=orders&ip=127.0.0.9&port=2");
            case "Eureka lease" ->
                EurekaRequests.to(readers.site()).status("PUT /apps/ORDERS/a?lastDirtyTimestamp=1000");
            case "session" -> readers.query(ByteString.copyFrom(new byte[16]));
            case "list" -> readers.watch().next();
            default -> readers.assertXds(true);
        }
        readers.assertAll(INCOMPLETE);
    }

    @Test
    void aCleanRestartIsComplete() throws Exception {
        start().site().close();
        start().assertAll(COMPLETE);
    }

    @Test
    void aCrashWithUnsavedChangesIsIncomplete() throws Exception {
        start().site().close();
        markAsCrashed("data");
        start().assertAll(INCOMPLETE);
    }

    @Test
    void withoutWarmStartListsAreIncompleteUntilTheStartupGraceEnds() throws Exception {
        settings.put(Setting.WARM_START, false);
        ListReaders readers = start();
        readers.assertAll(INCOMPLETE);
        endGrace(readers.site());
        awaitComplete(readers);
        readers.assertAll(COMPLETE);
    }

    @Test
    void anIncompleteListNamesTheInstancesThatAreOutOfTraffic() throws Exception {
        settings.put(Setting.WARM_START, false);
        ListReaders readers = start();
        readers.site().register("orders", 2);
        readers.site().register("orders", Site.instance(3).setEnabled(false));
        readers.site().register("orders", Site.instance(4).setHealthy(false));
        readers.http("PUT /nacos/v1/ns/instance?serviceName=orders&ip=127.0.0.9&port=2&enabled=false");
        assertThat(removed(readers.watch().next().getSnapshot())).containsExactlyInAnyOrder(2, 3, 4);
    }

    @Test
    void anIncompleteListNamesTheDeregisteredInstances() throws Exception {
        settings.put(Setting.WARM_START, false);
        ListReaders readers = start();
        readers.site().deregister("orders", 1, true);
        ReceivedStream<ServerMessage> watch = readers.watch();
        assertThat(removed(watch.next().getSnapshot())).containsExactly(1);

        // These stop before they have registered again.
        assertThatThrownBy(() -> readers.site().deregister("orders", 2, true)).hasMessageContaining("NOT_FOUND");
        assertThat(removed(watch.next().getSnapshot())).containsExactly(1, 2);
        readers.http("DELETE /nacos/v1/ns/instance?serviceName=orders&ip=127.0.0.9&port=3");
        readers.nacos()
                .ask(
                        "InstanceRequest",
                        "{'serviceName':'orders','type':'deregisterInstance','instance':{'ip':'127.0.0.9','port':4}}");
        assertThat(removed(readers.list())).containsExactly(1, 2, 3, 4);
        assertThat(removed(readers.query(ByteString.EMPTY))).containsExactly(1, 2, 3, 4);
    }

    @Test
    @Tag("cluster")
    void aConsumerThatMovesInANewClusterDisprovesNoFirstStart() throws Exception {
        List<Site> members = startCluster();
        ListReaders readers = readers(members.get(0));
        ListReaders other = readers(members.get(1));
        readers.watch(other.list().getEpoch()).next();
        readers.query(other.endedSession());
        readers.assertPolls(COMPLETE);
    }

    @Test
    @Tag("cluster")
    void aMemberWithRunningPeersIsCompleteAndStaleAfterAPause() throws Exception {
        settings.put(Setting.WARM_START, false);
        settings.put(Setting.STARTUP_GRACE, 0);
        startCluster().get(0).close();
        settings.put(Setting.STARTUP_GRACE, 500_000);
        ShiftedClocks clocks = new ShiftedClocks();
        ListReaders readers = readers(opened(member(ports.get(0), ports, settings, clocks::of)));
        readers.site().awaitMembers(3);
        readers.assertAll(COMPLETE);

        clocks.pause(Duration.ofSeconds(10));
        readers.assertAll(STALE);
    }

    @Test
    @Tag("cluster")
    void aRestartedClusterIsCompleteOnceAllMembersAreBackAndStaysSo() throws Exception {
        startCluster().forEach(Site::close);
        ListReaders readers = readers(startMember(0));
        readers.assertAll(INCOMPLETE);
        ReceivedStream<ServerMessage> watch = readers.watch();
        watch.next();

        List<Site> others = List.of(startMember(1), startMember(2));
        watch.until(each -> each.hasSnapshot() && !each.getSnapshot().getStartupGrace());
        readers.site().awaitMembers(3);
        // While it was alone, the member may have asked the first Nacos client to move.
        readers(readers.site()).assertAll(COMPLETE);

        others.forEach(Site::close);
        Site.eventually(() -> assertThat(readers.site().parts().members().all())
                .filteredOn(MemberView::isKnown)
                .hasSize(1));
        assertThat(EurekaRequests.to(readers.site()).status("GET /apps")).isEqualTo(200);
    }

    @Test
    @Tag("cluster")
    void aRestartedClusterIsIncompleteWhileAnyMemberLacksRegistrations() throws Exception {
        startCluster().forEach(Site::close);
        markAsCrashed("member-" + ports.get(2));
        Site crashed = startMember(2);
        startMember(1);
        ListReaders readers = readers(startMember(0));
        readers.site().awaitMembers(3);
        readers.assertAll(INCOMPLETE);

        endGrace(crashed);
        awaitComplete(readers);
    }

    private ListReaders start() throws Exception {
        return readers(site("data", settings));
    }

    private Site startMember(int number) {
        return opened(member(ports.get(number), ports, settings));
    }

    private List<Site> startCluster() {
        List<Site> members = List.of(startMember(0), startMember(1), startMember(2));
        members.forEach(each -> each.awaitMembers(3));
        return members;
    }

    private ListReaders readers(Site site) throws InterruptedException {
        site.register("orders", 1);
        return new ListReaders(
                site, opened(Peer.at("127.0.0.1").grpc(site.server().grpcPort())));
    }

    /** This file remains if a process is killed between a change and the next snapshot. */
    private void markAsCrashed(String directory) throws IOException {
        Files.createFile(folder.resolve(directory).resolve("registry.snapshot.outdated"));
    }

    private static void sendUnknownHeartbeat(ListReaders readers) {
        HeartbeatRequest request = HeartbeatRequest.newBuilder()
                .setService(Site.service("orders"))
                .setInstance(Site.key(2))
                .build();
        assertThatThrownBy(() -> readers.site().registry().heartbeat(request)).hasMessageContaining("NOT_FOUND");
    }

    private static void endGrace(Site site) {
        site.operator().endStartupGrace(EndStartupGraceRequest.getDefaultInstance());
    }

    private static void awaitComplete(ListReaders readers) {
        Site.eventually(() -> assertThat(readers.list().getState()).isEqualTo(ListState.LIST_STATE_UNSPECIFIED));
    }

    private static List<Integer> removed(Snapshot list) {
        return list.getRemovedList().stream().map(InstanceKey::getPort).toList();
    }
}
