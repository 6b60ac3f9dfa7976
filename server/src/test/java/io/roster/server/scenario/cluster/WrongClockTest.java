// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.cluster;

import static io.roster.server.fixture.server.Site.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.collect.Streams;
import io.roster.proto.v1.ConfigEvent;
import io.roster.proto.v1.ConfigSelector;
import io.roster.proto.v1.WatchConfigsRequest;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.TcpProxy;
import io.roster.server.fixture.server.ShiftedClocks;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.loop.Threads;
import io.roster.server.outcome.Problem;
import io.roster.server.settings.Setting;
import io.roster.server.storage.raft.DurableFiles;
import io.roster.server.storage.raft.ratis.RatisLog;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Whole servers with a wrong clock: in a cluster, after a restore, and in a migration. */
@Tag("server")
class WrongClockTest extends Sites {

    private final ShiftedClocks clocks = new ShiftedClocks();

    @ParameterizedTest
    @ValueSource(longs = {40, -40})
    void aMemberThatStartsWithAWrongClockTakesTheTimeOfTheOthers(long days) throws IOException {
        clocks.jump(Duration.ofDays(days));
        List<Integer> ports = List.of(Ports.free(), Ports.free(), Ports.free());
        List<CompletableFuture<Site>> others = ports.stream()
                .skip(1)
                .map(port ->
                        CompletableFuture.supplyAsync(() -> member(port, ports, Map.of()), Threads.oneEach("start")))
                .toList();
        Site right =
                others.stream().map(started -> opened(started.join())).toList().get(0);

        right.awaitReady();

        Site wrong = shiftedMember(ports);
        wrong.awaitReady();

        assertThat(List.of(lastRefTime(wrong), lastRefTime(right)))
                .allMatch(ms -> Math.abs(ms - System.currentTimeMillis())
                        < Duration.ofHours(1).toMillis());
        eventually(() -> assertThat(right.roster("status"))
                .containsOnlyOnce("it is 40 days " + (days > 0 ? "ahead of" : "behind")));
        assertThat(right.problems()).noneMatch(each -> each.kind() == Problem.Kind.CLOCK);
    }

    /** The clock is behind the earlier restore by these days, or ahead of it. */
    @ParameterizedTest
    @ValueSource(longs = {40, -40})
    void aListenerGetsUpdatesAfterARestore(long days) throws Exception {
        Site first = site("first");
        first.publish("app", "good");
        files(0).backUp(folder.resolve("first"), folder.resolve("backup"));
        files(days).restore(folder.resolve("backup"), folder.resolve("second"));
        long seen = site("second")
                .configs()
                .publish(Site.publication("app", "discarded").build())
                .getRevision();

        files(0).restore(folder.resolve("backup"), folder.resolve("third"));
        Site restored = site("third");
        Iterator<ConfigEvent> events = restored.configs()
                .withDeadlineAfter(90, TimeUnit.SECONDS)
                .watch(WatchConfigsRequest.newBuilder()
                        .setAfterRevision(seen)
                        .addSelectors(ConfigSelector.newBuilder().setDataId("app"))
                        .build());

        assertThat(nextContent(events)).isEqualTo("good");
        restored.publish("app", "new");
        assertThat(nextContent(events)).isEqualTo("new");
    }

    @ParameterizedTest
    @CsvSource({"NACOS_2, 40", "NACOS_2, -40", "ROSTER, 40", "ROSTER, -40"})
    void theChangeThatLosesAConflictCanBeBroughtBack(Site.Api api, long days) throws IOException {
        Site there = site("there");
        // Only a member takes timestamps from the shifted clock. It has run long enough for versions to expire.
        clocks.jump(Duration.ofDays(-100));
        Site here = shiftedMember(List.of(Ports.free()));
        here.awaitDurableData();
        clocks.skip(Duration.ofDays(100));
        TcpProxy way = opened(new TcpProxy(there.port()));
        there.publish("app", "common");
        here.mirror(api.at(way.port()));
        way.lead(0);
        eventually(() -> assertThat(here.status().getProblem()).isNotEmpty());
        clocks.jump(Duration.ofDays(days));
        here.publish("app", "ours");
        clocks.jump(Duration.ofDays(-days));
        there.publish("app", "theirs");

        way.lead(there.port());
        List.of(here, there).forEach(site -> site.awaitContent("app", days > 0 ? "ours" : "theirs"));

        assertThat(here.contents("app")).contains("ours");
        if (days > 0) {
            // The source shows the content a moment before Roster records its write. Until then, undo changes nothing.
            eventually(() -> here.roster("migrate", "undo", "--since=1h"));
            List.of(here, there).forEach(site -> site.awaitContent("app", "theirs"));
        }
        there.publish("app", "next");
        here.awaitContent("app", "next");
        here.publish("app", "last");
        there.awaitContent("app", "last");
    }

    @ParameterizedTest
    @ValueSource(longs = {40, -40})
    void clientsThatComeFromTheSourceOfAMigrationGetNewerLists(long days) throws IOException {
        Site there = site("there");
        there.register("orders", 1);
        clocks.jump(Duration.ofDays(days));
        Site here = opened(new Site(folder.resolve("here"), Map.of(), clocks::of));
        long receivedMs = lastRefTime(there);

        here.mirror(Site.Api.NACOS_2.at(there.port()));

        assertThat(lastRefTime(here)).isGreaterThan(receivedMs);
    }

    /** The first member of a cluster. */
    private Site shiftedMember(List<Integer> ports) throws IOException {
        String members = ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
        return opened(new Site(
                folder.resolve("shifted"),
                Map.of(Setting.CLUSTER_PORT, ports.get(0), Setting.CLUSTER_MEMBERS, members),
                clocks::of));
    }

    private static DurableFiles files(long aheadDays) {
        return new DurableFiles(
                RatisLog::open,
                RatisLog::read,
                RatisLog::lock,
                () -> System.currentTimeMillis() + Duration.ofDays(aheadDays).toMillis());
    }

    private static String nextContent(Iterator<ConfigEvent> events) {
        return Streams.stream(events)
                .filter(ConfigEvent::hasConfig)
                .findFirst()
                .orElseThrow()
                .getConfig()
                .getContent();
    }

    private static long lastRefTime(Site site) throws IOException {
        URI list = URI.create("http://127.0.0.1:" + site.port() + "/nacos/v1/ns/instance/list?serviceName=orders");
        try (InputStream body = list.toURL().openStream()) {
            return new ObjectMapper().readTree(body).get("lastRefTime").asLong();
        }
    }
}
