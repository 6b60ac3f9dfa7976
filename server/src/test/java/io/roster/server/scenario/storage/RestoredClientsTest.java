// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.roster.proto.v1.AcknowledgeConfigRequest;
import io.roster.proto.v1.ConfigEvent;
import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.ConfigListener;
import io.roster.proto.v1.ConfigSelector;
import io.roster.proto.v1.Configuration;
import io.roster.proto.v1.ListConfigListenersRequest;
import io.roster.proto.v1.WatchConfigsRequest;
import io.roster.proto.xds.AggregatedDiscoveryServiceGrpc;
import io.roster.proto.xds.ClusterLoadAssignment;
import io.roster.proto.xds.DiscoveryRequest;
import io.roster.proto.xds.DiscoveryResponse;
import io.roster.server.fixture.Eventually;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.client.NacosPeer;
import io.roster.server.fixture.client.ReceivedStream;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.storage.raft.DurableFiles;
import io.roster.server.storage.raft.ratis.RatisLog;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Clients that return to restored, empty and lagging servers. {@code RestoredSdksTest} has the SDKs. */
@Tag("server")
@Tag("gate")
class RestoredClientsTest extends Sites {

    private static final DurableFiles FILES = new DurableFiles(RatisLog::open, RatisLog::read, RatisLog::lock);
    private static final String MD5_OF_A = "0cc175b9c0f1b6a831c399e269772661";

    @Test
    void eachRestoreReachesWatchesAndReusesNoRevision() throws Exception {
        Site former = site("first");
        publish(former, "app", "good");
        FILES.backUp(folder.resolve("first"), folder.resolve("backup"));
        for (String name : List.of("second", "third")) {
            long discarded = publish(former, "other", "discarded");
            publish(former, "app", "a");
            long seen = publish(former, "later", "a");
            // Two real restores are never in the same second.
            long second = Instant.now().getEpochSecond();
            Eventually.eventually(() -> Instant.now().getEpochSecond() > second);
            FILES.restore(folder.resolve("backup"), folder.resolve(name));
            Site restored = site(name);
            publish(restored, "other", "new");

            assertThatThrownBy(() -> restored.configs()
                            .publish(Site.publication("other", "stale")
                                    .setExpectedRevision(discarded)
                                    .build()))
                    .hasMessageStartingWith("ABORTED");
            assertThat(batch(watch(restored, after(seen, "app", "later"))))
                    .containsExactlyInAnyOrder("resync", "app=good", "later removed");
            assertThat(batch(watch(
                            restored,
                            after(seen).addSelectors(ConfigSelector.newBuilder().setPrefix(true)))))
                    .containsExactly("resync", "app=good", "other=new");
            assertNacosClientsRead(restored, "app", true);
            assertNacosClientsRead(restored, "later", true);
            former = restored;
        }
    }

    @Test
    void aReportAboutDiscardedContentDoesNotCountForItsRevision() throws Exception {
        Site site = site("empty");
        ReceivedStream<ConfigEvent> events =
                watch(site, after(1, "app").setResyncRevision(1).setWatchId(7));
        assertThat(batch(events)).containsExactly("unconfirmed");
        site.configs()
                .acknowledge(AcknowledgeConfigRequest.newBuilder()
                        .setWatchId(7)
                        .setKey(Site.config("app"))
                        .setRevision(1)
                        .build());

        assertThat(publish(site, "app", "other")).isOne();

        assertThat(batch(events)).containsExactly("app=other");
        Site.eventually(() -> assertThat(states(site, "app")).containsExactly(ConfigListener.State.STATE_DELIVERED));
        assertThat(batch(watch(site, after(1, "app"))))
                .as("an ordinary resumption")
                .isEmpty();
    }

    @Test
    void anEmptyServerRemovesNothingThatItNeverHad() throws Exception {
        Site empty = site("empty");
        ReceivedStream<ConfigEvent> events = watch(empty, after(100, "app", "other"));
        assertThat(batch(events)).containsExactly("unconfirmed");
        assertThat(states(empty, "app")).containsExactly(ConfigListener.State.STATE_BEHIND);
        assertNacosClientsRead(empty, "app", false);

        publish(empty, "other", "new");
        assertThat(batch(events)).containsExactly("unconfirmed", "other=new");
        assertThat(states(empty, "app")).containsOnly(ConfigListener.State.STATE_BEHIND);
        assertNacosClientsRead(empty, "app", false);

        publish(empty, "app", "new");
        assertThat(batch(events)).containsExactly("app=new");
        empty.delete("app");
        assertThat(batch(events)).containsExactly("app removed");
        assertNacosClientsRead(empty, "app", true);
    }

    @Test
    void membersOfARestoredClusterTakeClientsBackOnlyWithAQuorum() throws Exception {
        Site first = site("first");
        publish(first, "app", "good");
        FILES.backUp(folder.resolve("first"), folder.resolve("backup"));
        long seen = publish(first, "app", "a");
        List<Integer> ports = List.of(Ports.free(), Ports.free(), Ports.free());
        FILES.restore(folder.resolve("backup"), folder.resolve("member-" + ports.get(0)));
        List<Site> members = cluster(ports, Map.of());
        members.forEach(member -> member.awaitContent("app", "good"));
        Site.eventually(() -> publish(members.get(0), "other", "new"));
        long ahead = publish(members.get(0), "other", "newer") + 1;
        for (Site member : members) {
            assertThat(batch(watch(member, after(seen, "app", "later"))))
                    .containsExactlyInAnyOrder("resync", "app=good", "later removed");
        }
        Site last = members.get(2);
        ReceivedStream<ConfigEvent> withQuorum = watch(last, after(ahead, "app"));
        assertThat(batch(withQuorum)).containsExactly("unconfirmed");
        assertThat(batch(withQuorum)).containsExactly("resync", "app=good");

        members.get(0).close();
        members.get(1).close();

        Iterator<ConfigEvent> without = last.configs()
                .withDeadlineAfter(3, TimeUnit.SECONDS)
                .watch(after(ahead, "app").build());
        assertThatThrownBy(() -> without.forEachRemaining(
                        event -> assertThat(event.hasConfig()).isFalse()))
                .hasMessageStartingWith("DEADLINE_EXCEEDED");
        Site.eventually(() -> assertThat(poll(last, "app")).isEmpty());
        assertNacosClientsRead(last, "app", false);
    }

    @Test
    void xdsClientsGetTheRestoredInstances() throws Exception {
        Site first = site("first");
        first.register("db", Site.persistent(1));
        FILES.backUp(folder.resolve("first"), folder.resolve("backup"));
        first.register("db", Site.persistent(2));
        String version = endpoints(first, "").getVersionInfo();
        FILES.restore(folder.resolve("backup"), folder.resolve("second"));
        Site restored = site("second");
        restored.register("db", Site.persistent(3));

        DiscoveryResponse response = endpoints(restored, version);

        assertThat(response.getVersionInfo()).isNotEqualTo(version);
        assertThat(response.getResources(0)
                        .unpack(ClusterLoadAssignment.class)
                        .getEndpoints(0)
                        .getLbEndpointsList())
                .extracting(each ->
                        each.getEndpoint().getAddress().getSocketAddress().getPortValue())
                .containsExactly(1, 3);
    }

    private static long publish(Site site, String name, String content) {
        return site.configs().publish(Site.publication(name, content).build()).getRevision();
    }

    private static WatchConfigsRequest.Builder after(long revision, String... names) {
        WatchConfigsRequest.Builder request = WatchConfigsRequest.newBuilder().setAfterRevision(revision);
        Stream.of(names).forEach(name -> request.addSelectorsBuilder().setDataId(name));
        return request;
    }

    private static ReceivedStream<ConfigEvent> watch(Site site, WatchConfigsRequest.Builder request) {
        ReceivedStream<ConfigEvent> events = new ReceivedStream<>();
        ConfigGrpc.newStub(site.configs().getChannel()).watch(request.build(), events);
        return events;
    }

    /** The flags and configurations up to the next revision. */
    private static List<String> batch(ReceivedStream<ConfigEvent> events) throws InterruptedException {
        List<String> all = new ArrayList<>();
        ConfigEvent event;
        do {
            event = events.next();
            if (event.getResync()) {
                all.add("resync");
            }
            if (event.getUnconfirmed()) {
                all.add("unconfirmed");
            }
            if (event.hasConfig()) {
                Configuration config = event.getConfig();
                all.add(config.getKey().getDataId() + (config.getRemoved() ? " removed" : "=" + config.getContent()));
            }
        } while (event.getRevision() == 0);
        return all;
    }

    private static Stream<ConfigListener.State> states(Site site, String name) {
        return site
                .configs()
                .listListeners(ListConfigListenersRequest.newBuilder()
                        .setKey(Site.config(name))
                        .build())
                .getListenersList()
                .stream()
                .map(ConfigListener::getState);
    }

    /** Whether clients with the content "a" are told to read again, over gRPC and over HTTP. */
    private void assertNacosClientsRead(Site site, String name, boolean isExpected) throws InterruptedException {
        ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", site.port())
                .usePlaintext()
                .build();
        opened(channel::shutdownNow);
        String response = new NacosPeer(channel, "127.0.0.1")
                .ask(
                        "ConfigBatchListenRequest",
                        "{'configListenContexts':[{'dataId':'" + name + "','group':'DEFAULT_GROUP','md5':'" + MD5_OF_A
                                + "'}]}");
        assertThat(response).contains("changedConfigs");
        assertThat(response.contains(name)).as(response).isEqualTo(isExpected);
        assertThat(poll(site, name).contains(name)).isEqualTo(isExpected);
    }

    private static String poll(Site site, String name) {
        URI uri = URI.create("http://127.0.0.1:" + site.port() + "/nacos/v1/cs/configs/listener?Listening-Configs="
                + name + "%02DEFAULT_GROUP%02" + MD5_OF_A + "%01");
        HttpResponse<String> response = HttpClient.newHttpClient()
                .sendAsync(
                        HttpRequest.newBuilder(uri)
                                .POST(HttpRequest.BodyPublishers.noBody())
                                .build(),
                        HttpResponse.BodyHandlers.ofString(UTF_8))
                .join();
        assertThat(response.statusCode()).isEqualTo(200);
        return response.body();
    }

    private static DiscoveryResponse endpoints(Site site, String version) throws InterruptedException {
        ReceivedStream<DiscoveryResponse> responses = new ReceivedStream<>();
        AggregatedDiscoveryServiceGrpc.newStub(site.configs().getChannel())
                .streamAggregatedResources(responses)
                .onNext(DiscoveryRequest.newBuilder()
                        .setTypeUrl("type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment")
                        .addResourceNames("db")
                        .setVersionInfo(version)
                        .build());
        return responses.next();
    }
}
