// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.traffic;

import static io.roster.server.scenario.traffic.DrainTest.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.roster.proto.v1.DrainAllRequest;
import io.roster.proto.v1.InstanceSelector;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.loop.Threads;
import io.roster.server.settings.Setting;
import io.roster.server.storage.raft.DurableFiles;
import io.roster.server.storage.raft.ratis.RatisLog;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Drains and traffic rules across restarts, members and a migration. */
@Tag("cluster")
@Tag("gate")
class DurableDrainTest extends Sites {

    @ParameterizedTest
    @ValueSource(strings = {"log", "backup", "saved state"})
    void theyOutliveTheServer(String kept) throws IOException {
        Map<Setting, Object> settings = Map.of(Setting.DURABLE, !kept.equals("saved state"), Setting.WARM_START, true);
        String listed;
        try (Site first = site("one", settings)) {
            register(first, "orders", 5);
            run(first, 0, "service set orders --same-zone 2");
            run(first, 0, "drain --zone z2 --reason disks");
            run(first, 0, "drain --zone z3 -n public --hold");
            run(first, 0, "drain orders 127.0.0.9:4 --hold");
            run(first, 0, "drain --ip 127.0.0.9:5");
            run(first, 0, "drain --ip 127.0.0.9:6 --hold");
            listed = run(first, 0, "undrain");
        }
        if (kept.equals("backup")) {
            DurableFiles files = new DurableFiles(RatisLog::open, RatisLog::read, RatisLog::lock);
            files.backUp(folder.resolve("one"), folder.resolve("backup"));
            files.restore(folder.resolve("backup"), folder.resolve("restored"));
        }
        Site second = site(kept.equals("backup") ? "restored" : "one", settings);
        register(second, "orders", 5);

        assertThat(run(second, 0, "undrain")).isEqualTo(listed).contains("--ip 127.0.0.9:5", "--ip 127.0.0.9:6");
        second.register("orders", 6);
        assertThat(second.ports("orders")).containsExactly(1);
        assertThat(run(second, 0, "service set orders")).containsPattern("same-zone +2");
        run(second, 0, "undrain --zone z3");
        run(second, 0, "drain --zone z1");
        assertThat(second.ports("orders")).containsExactly(3);
    }

    @Test
    void ofTwoConcurrentDrainsOnTwoServersOneIsRejected() throws IOException {
        List<Site> members = cluster(List.of(Ports.free(), Ports.free()), Map.of());
        register(members.get(0), "orders", 2);
        // A reason is accepted once a member knows the version of the other.
        members.forEach(each -> Site.eventually(() -> run(each, 0, "drain --zone none --hold --reason ready")));
        for (int round = 0; round < 10; round++) {
            members.forEach(each -> each.awaitPorts("orders", 1, 2));
            boolean isHeld = round % 2 == 0;
            List<Status.Code> codes =
                    Stream.of(0, 1).map(i -> drain(members.get(i), "z" + (i + 1), isHeld)).toList().stream()
                            .map(CompletableFuture::join)
                            .toList();

            assertThat(codes).containsExactlyInAnyOrder(Status.Code.OK, Status.Code.FAILED_PRECONDITION);
            members.forEach(each -> assertThat(each.ports("orders")).hasSize(1));
            run(members.get(0), 0, "undrain --zone z" + (codes.indexOf(Status.Code.OK) + 1));
        }
    }

    @Test
    void manyConcurrentDrainsOnOneServerLeaveOneInstance() throws IOException {
        Site server = site("one");
        register(server, "orders", 20);

        List<CompletableFuture<Status.Code>> drains = IntStream.rangeClosed(1, 20)
                .mapToObj(zone -> drain(server, "z" + zone, false))
                .toList();

        assertThat(drains.stream().map(CompletableFuture::join))
                .filteredOn(code -> code != Status.Code.OK)
                .containsExactly(Status.Code.FAILED_PRECONDITION);
        assertThat(server.ports("orders")).hasSize(1);
    }

    @Test
    void aMigrationCarriesThemToTheSource() throws IOException {
        Site there = site("there");
        Site here = site("here");
        there.register("db", Site.persistent(1));
        there.register("db", Site.persistent(2).putMetadata("zone", "z2"));
        register(here, "orders", 2);
        here.mirror(Site.Api.ROSTER.at(there.port()));

        for (String count : List.of("2", "off")) {
            run(here, 0, "service set db --same-zone " + count);
            Site.eventually(() -> assertThat(run(there, 0, "service set db")).containsPattern("same-zone +" + count));
        }
        for (String option : List.of("", "--hold")) {
            run(here, 0, "drain --zone z2 " + option);
            List.of("db", "orders").forEach(service -> there.awaitPorts(service, 1));
            run(here, 0, "undrain --zone z2");
            List.of("db", "orders").forEach(service -> there.awaitPorts(service, 1, 2));
        }
        run(there, 0, "service set db --slow-start 1m");
        Site.eventually(() -> assertThat(run(here, 0, "service set db")).containsPattern("slow-start +1m"));
    }

    private static CompletableFuture<Status.Code> drain(Site site, String zone, boolean isHeld) {
        DrainAllRequest request = DrainAllRequest.newBuilder()
                .setSelector(InstanceSelector.newBuilder().setZone(zone))
                .setHold(isHeld)
                .build();
        return CompletableFuture.supplyAsync(() -> site.drains().drain(request), Threads.oneEach("drain"))
                .handle((effect, failure) -> failure == null
                        ? Status.Code.OK
                        : Status.fromThrowable(failure).getCode());
    }

    private static void register(Site site, String service, int count) {
        for (int port = 1; port <= count; port++) {
            site.register(service, Site.instance(port).putMetadata("zone", "z" + port));
        }
    }
}
