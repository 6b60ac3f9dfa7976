// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.udp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.roster.server.client.ClientInfo;
import io.roster.server.client.ConnectionBasedClient;
import io.roster.server.core.command.EphemeralCommand.ReplaceInstances;
import io.roster.server.core.model.Budget;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.Limits;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.View;
import io.roster.server.core.state.Registry;
import io.roster.server.fixture.TestNode;
import io.roster.server.loop.ManualEventLoop;
import io.roster.server.loop.ManualLoops;
import io.roster.server.outcome.Ack;
import io.roster.server.protocol.nacos.model.Switches;
import io.roster.server.push.AwaitedPolls;
import io.roster.server.push.PolledServices;
import io.roster.server.push.Propagation;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The test advances the time; the datagrams are real. */
class UdpPushTest {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final ServiceName SERVICE = new ServiceName("public", "G", "s");

    private final TestNode node = new TestNode(1, Limits.DEFAULT);
    private final ManualLoops loops = node.loops();
    private final ManualEventLoop loop = loops.get(0);
    private final Registry registry = node.registry();
    private final ConnectionBasedClient publisher = new ConnectionBasedClient("p", info("p"), loop.nowMs());
    private final Switches switches = new Switches(node.node().healthChecks(), 5_000);
    private final Budget memory = registry.budgets().heap();
    private final UdpPush push = new UdpPush(
            registry,
            node.fanouts(),
            node.node().polled(),
            node.node().awaitedPolls(),
            node.node().propagation(),
            switches,
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            2);
    private final AwaitedPolls awaited = node.node().awaitedPolls();
    private final Propagation propagation = node.node().propagation();
    private Predicate<ServiceName> readable = service -> true;
    private DatagramSocket reader;

    @BeforeEach
    void open() throws IOException {
        reader = new DatagramSocket(0, InetAddress.getLoopbackAddress());
        reader.setSoTimeout(60_000);
    }

    @AfterEach
    void close() {
        reader.close();
        push.close();
        loop.runUntilIdle();
    }

    private static ClientInfo info(String id) {
        return new ClientInfo("test", id, "", "", Map.of(), 0);
    }

    private void subscribe() {
        subscribe(SERVICE, registry.snapshot(SERVICE).revision());
    }

    private void subscribe(ServiceName service, long have) {
        UdpPush.Target target =
                new UdpPush.Target(InetAddress.getLoopbackAddress(), reader.getLocalPort(), service, "", View.ALL);
        push.subscribe(
                target,
                node.clients(),
                info("r"),
                new UdpPush.Poll(have, registry.snapshot(service).all().total() == 0, readable),
                registry.snapshot(service));
        loop.runUntilIdle();
    }

    private void publish(int instances) {
        List<Instance> all = new ArrayList<>();
        for (int i = 1; i <= instances; i++) {
            all.add(Instance.of("10.0.0." + i, 80));
        }
        registry.apply(new ReplaceInstances(SERVICE, publisher, all), Ack.ignored());
        loop.runUntilIdle();
    }

    private DatagramPacket receive() throws IOException {
        DatagramPacket packet = new DatagramPacket(new byte[65_536], 65_536);
        reader.receive(packet);
        return packet;
    }

    private static JsonNode frame(DatagramPacket packet) throws IOException {
        ByteArrayInputStream bytes = new ByteArrayInputStream(packet.getData(), 0, packet.getLength());
        boolean compressed = packet.getData()[0] == 0x1f;
        return compressed ? JSON.readTree(new GZIPInputStream(bytes)) : JSON.readTree(bytes);
    }

    private void acknowledge(DatagramPacket packet) throws IOException {
        String ack = "{\"type\":\"push-ack\",\"lastRefTime\":" + frame(packet).get("lastRefTime") + ",\"data\":\"\"}";
        byte[] bytes = ack.getBytes(StandardCharsets.UTF_8);
        reader.send(new DatagramPacket(bytes, bytes.length, packet.getSocketAddress()));
    }

    private boolean isConfirmed() {
        CompletableFuture<Boolean> confirmed = propagation.awaitConfirmations(SERVICE, 1);
        loop.runUntilIdle();
        loops.advance(100);
        assertThat(confirmed).isDone();
        return confirmed.join();
    }

    private void assertNothingReceived() throws IOException {
        reader.setSoTimeout(50);
        assertThatThrownBy(this::receive).isInstanceOf(SocketTimeoutException.class);
        reader.setSoTimeout(60_000);
    }

    @Test
    void aListAfterTheClockWasSetBackIsNotOlder() throws IOException {
        long beforeMs = loop.wallClockMs();
        loops.setWallClock(-3_600_000);
        loops.advance(2_000);
        subscribe();
        publish(1);

        JsonNode list = JSON.readTree(frame(receive()).get("data").asText());
        assertThat(list.get("lastRefTime").asLong()).isGreaterThan(beforeMs);
    }

    @Test
    void aChangeIsSentAsOneDatagramWithTheWholeList() throws IOException {
        subscribe();
        publish(1);

        JsonNode frame = frame(receive());
        assertThat(frame.get("type").asText()).isEqualTo("dom");
        assertThat(frame.get("lastRefTime").asLong()).isLessThan(1L << 53);
        JsonNode list = JSON.readTree(frame.get("data").asText());
        assertThat(list.get("name").asText()).isEqualTo("G@@s");
        assertThat(list.get("clusters").asText()).isEmpty();
        assertThat(list.get("hosts")).hasSize(1);
        assertNothingReceived();
    }

    @Test
    void longDatagramsAreCompressed() throws IOException {
        subscribe();
        publish(20);

        DatagramPacket packet = receive();
        assertThat(packet.getData()).startsWith(0x1f, 0x8b);
        assertThat(JSON.readTree(frame(packet).get("data").asText()).get("hosts"))
                .hasSize(20);
    }

    @Test
    void anUnacknowledgedDatagramIsRepeatedOnce() throws IOException {
        subscribe();
        publish(1);
        JsonNode first = frame(receive());

        loops.advance(9_400);
        assertNothingReceived();
        loops.advance(1_200);
        assertThat(frame(receive())).isEqualTo(first);
        subscribe();
        loops.advance(12_000);
        assertNothingReceived();
    }

    @Test
    void anAcknowledgedDatagramIsNotRepeated() throws IOException {
        subscribe();
        publish(1);
        acknowledge(receive());

        loops.advance(12_000);
        assertNothingReceived();
    }

    @Test
    void aSubscriberThatStopsPollingIsRemoved() throws IOException {
        publish(3);
        int timersBefore = loop.timers();
        subscribe();
        loops.advance(14_000);
        subscribe();
        loops.advance(14_000);
        publish(1);
        acknowledge(receive());

        loops.advance(2_000);
        assertThat(loop.timers()).as("timers").isEqualTo(timersBefore);
        publish(2);
        assertNothingReceived();
    }

    @Test
    void theSubscriberOfAnEmptyServiceStaysThroughItsBackoff() throws IOException {
        subscribe();
        loops.advance(40_000);
        publish(1);
        acknowledge(receive());

        loops.advance(24_000);
        publish(2);
        acknowledge(receive());

        loops.advance(2_000);
        publish(3);
        assertNothingReceived();
    }

    @Test
    void aStoppedSubscriberOfAnEmptyServiceDoesNotFailADeregistration() {
        subscribe();
        loops.advance(20_000);
        publish(1);

        CompletableFuture<Boolean> confirmed = propagation.awaitConfirmations(SERVICE, 2_500);
        loops.advance(1_000);
        assertThat(confirmed).isNotDone();
        publish(0);
        loops.advance(1_400);

        assertThat(confirmed).isCompletedWithValue(true);
    }

    @Test
    void aChangeOfPermissionsEndsOnlyTheSubscriptionsThatHaveLostAccess() throws IOException {
        Set<ServiceName> granted = new HashSet<>(Set.of(SERVICE));
        readable = granted::contains;
        subscribe();

        push.reauthorize();
        assertThat(isConfirmed()).isTrue();
        publish(1);
        assertThat(frame(receive()).get("data").asText()).contains("10.0.0.1");

        granted.clear();
        push.reauthorize();
        publish(2);
        assertNothingReceived();
        assertThat(isConfirmed()).isTrue();
    }

    @Test
    void aPollThatWasAuthorizedBeforeARevocationDoesNotSubscribe() throws IOException {
        readable = service -> false;
        subscribe();
        publish(1);

        assertNothingReceived();
    }

    @Test
    void theCallerOfTheLastPollCounts() throws IOException {
        Set<ServiceName> ofOldLogin = new HashSet<>(Set.of(SERVICE));
        readable = ofOldLogin::contains;
        subscribe();
        readable = service -> true;
        subscribe();

        ofOldLogin.clear();
        push.reauthorize();
        publish(1);

        assertThat(frame(receive()).get("data").asText()).contains("10.0.0.1");
    }

    @Test
    void aClientThatMayComeFromALostMemberIsAwaitedForItsPollAndMustAcknowledgeAPush() throws IOException {
        publish(1);
        subscribe();
        loops.advance(60_000);
        assertNothingReceived();
        assertThat(isConfirmed()).isTrue();

        // Its later polls have gone to the other member.
        PolledServices polled = node.node().polled();
        polled.onReport(2, polled.own());
        awaited.onMemberLost();
        loops.advance(10_000);
        assertThat(isConfirmed()).isFalse();

        subscribe();
        DatagramPacket list = receive();
        loops.advance(2_000);
        assertThat(isConfirmed()).isFalse();

        acknowledge(list);
        loops.advance(500);
        assertThat(isConfirmed()).isTrue();
    }

    @Test
    void withoutSuchClientsALostMemberDelaysNothing() {
        awaited.onMemberLost();

        assertThat(isConfirmed()).isTrue();
    }

    @Test
    void aRestartedServerPushesTheListToClientsThatReturn() throws IOException {
        node.node().returning().onEarlierRun();
        publish(1);
        loops.advance(10_000);

        subscribe();

        assertThat(frame(receive()).get("data").asText()).contains("10.0.0.1");
    }

    @Test
    void thePollAfterAPushDoesNotConfirmALostDatagram() throws IOException {
        subscribe();
        publish(1);
        acknowledge(receive());
        loops.advance(500);
        publish(2);

        subscribe();
        assertThat(isConfirmed()).isFalse();

        subscribe();
        assertThat(isConfirmed()).isTrue();
    }

    @Test
    void subscribersOverTheLimitGetNoPushes() throws IOException {
        for (String name : List.of("a", "b", "s")) {
            subscribe(new ServiceName("public", "G", name), 0);
        }
        publish(1);

        assertNothingReceived();
    }

    @Test
    void subscribersGetNoPushesWhenTheMemoryIsUsedUp() throws IOException {
        leaveRoomFor(0);
        subscribe();
        leaveRoomFor(100_000);
        publish(1);
        assertNothingReceived();
    }

    @Test
    void aPollWithoutASubscriptionIsCountedAndItsListIsCachedUntilTheNextOne() {
        publish(2);
        leaveRoomFor(0);
        subscribe();
        loops.advance(2_500);
        publish(1);
        subscribe();

        assertThat(cachedForMs()).isEqualTo(switches.cacheMs() - 2_500);
        assertThat(node.fanouts().rejectedPolls().sum()).isEqualTo(2);
        assertThat(isConfirmed()).as("a deregistration does not wait for it").isTrue();
    }

    @Test
    void aPollThatFindsRoomForOnlyAPartOfItsSubscriptionLeavesNothingBehind() {
        publish(1);
        for (int room = 0; room < 1_800; room += 100) {
            leaveRoomFor(room);
            long before = memory.used();

            subscribe();

            assertThat(node.fanouts().rejectedPolls().sumThenReset()).isOne();
            loops.advance(120_000);
            assertThat(memory.used()).isEqualTo(before);
        }
    }

    /** Another account uses the rest of the memory. */
    private void leaveRoomFor(long bytes) {
        memory.count("other", memory.max() - memory.used() - bytes);
    }

    @Test
    void aPollWithASubscriptionIsNotWaitedOut() {
        publish(2);
        subscribe();
        publish(1);

        assertThat(cachedForMs()).isZero();
        assertThat(node.fanouts().rejectedPolls().sum()).isZero();
    }

    private long cachedForMs() {
        return propagation.cacheExpiry(SERVICE).delayAt(loop.nowMs()).leftMs();
    }

    @Test
    void pushesCanBeDisabled() throws IOException {
        switches.set("pushEnabled", "false");
        subscribe();
        publish(1);

        assertNothingReceived();
    }
}
