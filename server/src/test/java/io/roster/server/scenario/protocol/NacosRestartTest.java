// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.roster.proto.v1.DrainRequest;
import io.roster.proto.v1.DrainResponse;
import io.roster.proto.v1.EndStartupGraceRequest;
import io.roster.proto.v1.Propagation;
import io.roster.proto.v1.WaitForPropagationRequest;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.client.NacosPeer;
import io.roster.server.fixture.client.Peer;
import io.roster.server.fixture.server.ShiftedClocks;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.loop.Threads;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Instance lists and propagation reports while a restarted server waits for its Nacos clients. */
@Tag("server")
@Tag("gate")
class NacosRestartTest extends Sites {

    private static final Map<Setting, Object> SETTINGS =
            Map.of(Setting.WARM_START, true, Setting.STARTUP_GRACE, "5m", Setting.DEREGISTRATION_WAIT, 0);

    private static final String POLLERS = "registry.pollers";

    private final ShiftedClocks clocks = new ShiftedClocks();

    @Test
    void aDisabledInstanceDoesNotReturnWhenItsProviderShutsDown() throws Exception {
        try (Site first = start()) {
            register(first, true);
        }
        Site second = start();
        assertThat(second.ports("orders")).containsExactly(1);
        NacosPeer provider = register(second, false);
        assertThat(second.ports("orders")).isEmpty();

        provider.shutDown();

        Site.eventually(
                () -> assertThat(second.parts().registry().stats().claims()).isZero());
        assertThat(second.ports("orders")).isEmpty();
    }

    @Test
    void noListIsConfirmedUntilSubscribersThatPollCanHaveReturned() throws IOException {
        Site second = restartWithSubscriber();

        clocks.skip(Duration.ofSeconds(10));
        assertThat(propagation(second).getComplete()).isFalse();
        assertThat(propagation(second).getProblem()).contains("Nacos 1.x clients can take a minute");

        clocks.skip(Duration.ofSeconds(50));
        assertThat(propagation(second).getComplete()).isTrue();
        Site.eventually(() -> assertThat(directory().resolve(POLLERS)).doesNotExist());
    }

    @Test
    void otherServicesDoNotWaitForThem() throws IOException {
        Site second = restartWithSubscriber();

        clocks.skip(Duration.ofSeconds(10));

        assertThat(propagation(second, "billing").getComplete()).isTrue();
    }

    /** Release 0.8 creates the file without content. */
    @ParameterizedTest
    @ValueSource(strings = {"", "damaged"})
    void allServicesWaitIfTheFileIsEmptyOrDamaged(String content) throws IOException {
        try (Site first = start()) {
            subscribe(first, directory());
        }
        Files.writeString(directory().resolve("registry.pollers"), content);
        Site second = start();

        clocks.skip(Duration.ofSeconds(10));
        assertThat(propagation(second, "billing").getProblem()).contains("Nacos 1.x");

        clocks.skip(Duration.ofSeconds(50));
        assertThat(propagation(second, "billing").getComplete()).isTrue();
    }

    @Test
    void aDrainOutlastsTheWaitForTheSubscribersOfAStoppedMember() throws IOException {
        List<Integer> ports = List.of(Ports.free(), Ports.free(), Ports.free());
        List<Site> members = cluster(ports, Map.of(Setting.WARM_START, true, Setting.STARTUP_GRACE, 0));
        Site other = members.get(1);
        other.register("orders", Site.persistent(1));
        subscribe(members.get(0), folder.resolve("member-" + ports.get(0)));
        Site.eventually(
                () -> assertThat(folder.resolve("member-" + ports.get(1)).resolve(POLLERS))
                        .exists());

        members.get(0).close();
        Site.eventually(() -> assertThat(propagation(other).getProblem()).contains("Nacos 1.x"));
        CompletableFuture<DrainResponse> overTheApi = CompletableFuture.supplyAsync(
                () -> other.operator()
                        .drain(DrainRequest.newBuilder()
                                .setService(Site.service("orders"))
                                .setInstance(Site.key(1))
                                .build()),
                Threads.oneEach("drain"));
        assertThat(propagation(other, "billing").getProblem()).doesNotContain("Nacos 1.x");

        assertThat(other.roster("drain", "orders", Site.key(1).getIp() + ":1")).contains("Drained.");
        assertThat(overTheApi.join().getPropagation().getComplete()).isTrue();
    }

    @Test
    void anOperatorCanEndTheWaitForThem() throws IOException {
        Site second = restartWithSubscriber();

        var unused = second.operator().endStartupGrace(EndStartupGraceRequest.getDefaultInstance());

        assertThat(propagation(second).getProblem()).doesNotContain("Nacos 1.x");
    }

    @Test
    void aServerThatHadNoneDoesNotWaitForThem() throws IOException {
        start().close();
        Site second = start();

        clocks.skip(Duration.ofSeconds(10));

        assertThat(propagation(second).getComplete()).isTrue();
    }

    @Test
    void aMemberDoesNotWaitForThemIfOthersHaveServedMeanwhile() throws IOException {
        List<Integer> ports = List.of(Ports.free(), Ports.free(), Ports.free());
        Site first = cluster(ports, SETTINGS).get(0);
        subscribe(first, folder.resolve("member-" + ports.get(0)));
        first.close();

        Site second = opened(member(ports.get(0), ports, SETTINGS));

        // The other members may have learned of the subscriber. They then wait until it polls again, which is correct.
        assertThat(propagation(second).getProblem()).doesNotContain("Nacos 1.x clients can take a minute");
    }

    private Site restartWithSubscriber() throws IOException {
        try (Site first = start()) {
            subscribe(first, directory());
        }
        return start();
    }

    private Site start() throws IOException {
        return opened(new Site(directory(), SETTINGS, clocks::of));
    }

    private Path directory() {
        return folder.resolve("server");
    }

    /** Subscribes as a Nacos 1.x client does. */
    private void subscribe(Site site, Path directory) throws IOException {
        int port =
                opened(new DatagramSocket(0, InetAddress.getLoopbackAddress())).getLocalPort();
        Site.eventually(() -> {
            assertThat(Peer.at("127.0.0.1")
                            .http(site.port(), "GET /nacos/v1/ns/instance/list?serviceName=orders&udpPort=" + port))
                    .contains("hosts");
            assertThat(directory.resolve(POLLERS)).exists();
        });
    }

    private NacosPeer register(Site site, boolean isEnabled) throws InterruptedException {
        ManagedChannel channel = NettyChannelBuilder.forAddress(
                        "127.0.0.1", site.server().grpcPort())
                .usePlaintext()
                .build();
        opened(channel::shutdownNow);
        NacosPeer provider = new NacosPeer(channel, "127.0.0.1");
        assertThat(provider.ask(
                        "InstanceRequest",
                        "{'serviceName':'orders','groupName':'DEFAULT_GROUP','type':'registerInstance',"
                                + "'instance':{'ip':'127.0.0.1','port':1,'enabled':" + isEnabled + "}}"))
                .contains("\"resultCode\":200");
        return provider;
    }

    private static Propagation propagation(Site site) {
        return propagation(site, "orders");
    }

    private static Propagation propagation(Site site, String service) {
        return site.operator()
                .waitForPropagation(WaitForPropagationRequest.newBuilder()
                        .setService(Site.service(service))
                        .setTimeoutMs(1)
                        .build());
    }
}
