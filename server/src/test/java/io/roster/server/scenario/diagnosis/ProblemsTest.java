// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.diagnosis;

import static io.roster.server.fixture.server.Site.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.roster.proto.v1.RegistryGrpc;
import io.roster.proto.v1.SetHealthRequest;
import io.roster.proto.v1.View;
import io.roster.proto.v1.WatchRequest;
import io.roster.server.fixture.Eventually;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What {@code roster status} and the metrics show while something fails, and afterwards. */
@Timeout(180)
class ProblemsTest extends Sites {

    private static String metrics(Site site) {
        try (InputStream body = URI.create("http://127.0.0.1:" + site.port() + "/metrics")
                .toURL()
                .openStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private static void awaitProblem(Site site, String text, String series) {
        eventually(() -> {
            assertThat(site.roster("status")).contains(text);
            assertThatThrownBy(() -> site.roster("status", "--check")).hasMessageContainingAll(text, "need attention");
            assertThat(metrics(site)).contains(series + " 1.0");
        });
    }

    private static void awaitNoProblem(Site site) {
        eventually(() -> {
            assertThat(site.roster("status", "--check")).doesNotContain("Problem", "warning");
            assertThat(metrics(site)).doesNotContainPattern("roster_(problem|service_unavailable)\\{.*} 1");
        });
    }

    private static void awaitUnavailable(Site site) {
        awaitProblem(
                site,
                "db (namespace test) has subscribers, but no healthy instance",
                "roster_service_unavailable{service_group=\"DEFAULT_GROUP\",service_name=\"db\",service_namespace=\"test\"}");
    }

    @Test
    void versionsThatAreDroppedEarlyAreShown() throws IOException {
        Site site = site("one", Map.of(Setting.CONFIG_HISTORY_BYTES, 1));
        List.of("a", "b", "c").forEach(content -> site.publish("orders", content));

        awaitProblem(site, "has used up config-history-bytes", "roster_problem{kind=\"config-history\"}");
    }

    @Test
    void aDubboInterfaceIsAProblemOnlyIfItHasHadAnInstanceEvenBeforeARestart() throws IOException {
        String name = "providers:demo.Greeter::";
        String problem = name + " (namespace test) has subscribers, but no healthy instance";
        String series = "service_name=\"" + name + "\",service_namespace=\"test\"}";
        try (Site site = new Site(folder.resolve("one"), Map.of(Setting.WARM_START, true))) {
            site.inherit("test", "public");
            site.watch("test/" + name);
            site.watch("old-application");
            eventually(() -> assertThat(metrics(site)).contains("roster_subscriptions 2.0"));
            assertThat(site.roster("status")).contains("old-application").doesNotContain(name);
            assertThat(metrics(site))
                    .contains("roster_unavailable_services 1.0")
                    .doesNotContain(name);
            assertThatThrownBy(() -> site.roster("unused", "-A"))
                    .hasMessageContaining("old-application")
                    .hasMessageNotContaining(name);
            site.register("old-application", Site.persistent(1));
            awaitNoProblem(site);

            site.register(name, 1);
            site.deregister(name, 1, true);
            awaitProblem(site, problem, series);
        }

        Site restarted = site("one", Map.of(Setting.WARM_START, true));
        restarted.watch("test/" + name);
        awaitProblem(restarted, problem, series);
    }

    @Test
    void persistentInstancesAreNoClients() throws IOException {
        Site site = site("one");
        site.register("db", Site.persistent(1));
        site.register("db", Site.persistent(2));
        site.register("orders", 3);

        assertThat(site.roster("status")).containsPattern("Clients +1 with");
        assertThat(metrics(site)).contains("roster_clients 1.0");
    }

    @Test
    void aServiceIsUnavailableAsItsSubscribersSeeIt() throws IOException {
        Site site = site("one");
        site.register("db", Site.persistent(1));
        site.register("unsubscribed", Site.persistent(1).setEnabled(false));
        site.watch("test/db");
        awaitUnavailable(site);

        site.inherit("test", "public");
        awaitNoProblem(site);

        String address = Site.key(1).getIp() + ":1";
        site.roster("drain", "db", address, "--force");
        awaitUnavailable(site);
        site.roster("undrain", "db", address);
        awaitNoProblem(site);

        site.operator()
                .setHealth(SetHealthRequest.newBuilder()
                        .setService(Site.service("db"))
                        .setInstance(Site.key(1))
                        .setHealthy(false)
                        .build());
        site.register("db", Site.persistent(2).setWeight(0));
        awaitUnavailable(site);
        site.register("db", Site.persistent(3));
        awaitNoProblem(site);

        site.registry()
                .watch(WatchRequest.newBuilder()
                        .setService(Site.service("test/db"))
                        .setView(View.newBuilder().addClusters("east"))
                        .build())
                .next();
        awaitUnavailable(site);
    }

    @Test
    @Tag("server")
    @Tag("gate")
    void oneMemberShowsTheProblemsOfAnotherAndNamesAtMostHundredServices() throws IOException {
        List<Integer> ports = List.of(Ports.free(), Ports.free());
        List<Site> members = cluster(ports, Map.of(Setting.WARM_START, true, Setting.LEAVE_GRACE, 0));
        Site failing = members.get(1);
        Path obstacle = folder.resolve("member-" + ports.get(1)).resolve("registry.snapshot.tmp/obstacle");
        // The server may be writing a file with this name.
        Eventually.eventually(obstacle.toFile()::mkdirs);
        // Without this, a change would only be appended to the journal.
        Files.deleteIfExists(folder.resolve("member-" + ports.get(1)).resolve("registry.snapshot"));

        String text = "127.0.0.1:" + ports.get(1) + " cannot write registry snapshots";
        awaitProblem(failing, text, "roster_problem{kind=\"registry-snapshot\"}");
        eventually(() -> assertThat(members.get(0).roster("status")).containsOnlyOnce(text));
        Files.delete(obstacle);
        members.forEach(ProblemsTest::awaitNoProblem);

        members.get(0).watch("s100");
        // A connection has a limited number of streams.
        List<ManagedChannel> channels = Stream.generate(
                        () -> NettyChannelBuilder.forAddress("127.0.0.1", failing.port())
                                .usePlaintext()
                                .build())
                .limit(4)
                .toList();
        channels.forEach(channel -> this.<AutoCloseable>opened(channel::shutdownNow));
        for (int i = 100; i <= 200; i++) {
            RegistryGrpc.newBlockingStub(channels.get(i % channels.size()))
                    .watch(WatchRequest.newBuilder()
                            .setService(Site.service("s" + i))
                            .build())
                    .next();
        }
        assertThat(members.get(0).roster("status"))
                .containsOnlyOnce("s100 (namespace")
                .contains("s199 (namespace", "more services")
                .doesNotContain("s200");
        assertThat(metrics(failing))
                .contains("roster_unavailable_services 101.0", "s199")
                .doesNotContain("s200");
    }

    @Test
    @Tag("server")
    @Tag("gate")
    void aFailingRaftSnapshotIsShownUntilItsRetrySucceeds() throws IOException {
        Site site = site("one");
        site.publish("first", "x");
        Path snapshots;
        try (Stream<Path> all = Files.walk(folder.resolve("one/durable"))) {
            snapshots = all.filter(each -> each.endsWith("sm")).findAny().orElseThrow();
        }
        Files.delete(snapshots);
        Files.createFile(snapshots);
        for (String name : List.of("a", "b", "c", "d", "e")) {
            site.publish(name, name.repeat(4 << 20));
        }
        site.publish("last", "x");
        awaitProblem(
                site, "has a problem with its Raft snapshots: " + snapshots, "roster_problem{kind=\"raft-snapshot\"}");

        Files.delete(snapshots);
        Files.createDirectory(snapshots);

        awaitNoProblem(site);
        assertThat(snapshots).isNotEmptyDirectory();
    }

    @Test
    @Tag("server")
    @Tag("gate")
    void aServerThatCannotStoreAnEntryHasStoppedApplyingTheLog() throws IOException {
        Site site = site("one");
        site.register("db", Site.persistent(1));
        Path obstacle = Files.createFile(folder.resolve("one/configs"));
        // Up to 64 MiB of contents wait in memory for their files.
        assertThatThrownBy(() -> IntStream.range(0, 20).forEach(i -> site.publish("c" + i, i + "x".repeat(4 << 20))))
                .hasMessageContaining("may still take effect");
        String series = "roster_problem{kind=\"log-not-applied\"}";
        awaitProblem(site, "has stopped applying the Raft log", series);
        site.roster("download-backup", folder.resolve("rescued").toString());

        Files.delete(obstacle);
        awaitNoProblem(site);
        site.publish("again", "x");
    }
}
