// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster;

import static io.roster.proto.v1.ClientKind.CLIENT_KIND_CONNECTION;
import static io.roster.server.protocol.roster.ClientMessages.instance;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.proto.v1.ClientMessage;
import io.roster.proto.v1.Have;
import io.roster.proto.v1.Subscribe;
import io.roster.server.client.StartupGrace;
import io.roster.server.fixture.TestNode;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Rare cases of startup grace. The common ones are in {@code transcripts/startup-grace}. */
class StartupGraceTest {

    private final NativeWireServer wire = NativeWireServer.settling(10_000);
    private final TestStream consumer = wire.greets(CLIENT_KIND_CONNECTION);
    private final TestStream provider = wire.greets(CLIENT_KIND_CONNECTION);

    @AfterEach
    void close() {
        wire.close();
    }

    @Test
    void onlySubscribersWithAListFromBeforeTheRestartReceiveAMarkedList() {
        provider.requestOk(ClientMessages.register("orders", instance("10.0.0.1", 80)));
        consumer.requestOk(subscribe(TestNode.EPOCH, 1));
        TestStream other = wire.greets(CLIENT_KIND_CONNECTION);
        other.requestOk(ClientMessages.subscribe("orders"));
        assertThat(other.pushes().get(0).getSnapshot().getStartupGrace()).isFalse();
        wire.node().advance(10_000);
        assertThat(consumer.pushes()).isEmpty();
        assertThat(other.pushes()).hasSize(1);
    }

    @Test
    void aRepeatedSubscriptionReceivesAMarkedListToo() {
        provider.requestOk(ClientMessages.register("orders", instance("10.0.0.1", 80)));
        consumer.requestOk(subscribe(TestNode.EPOCH - 1, 7));
        consumer.requestOk(ClientMessages.subscribe("orders"));
        long digest = wire.node().snapshot("orders").all().digest();
        assertThat(consumer.pushes())
                .hasSize(2)
                .allMatch(push -> push.getSnapshot().getStartupGrace()
                        && push.getSnapshot().getDigest() == digest);
        wire.node().advance(10_000);
        assertThat(consumer.pushes()).hasSize(3);
        assertThat(consumer.pushes().get(2).getSnapshot().getStartupGrace()).isFalse();
    }

    @Test
    void startupGraceLastsAsLongAsClientsConnect() {
        for (int i = 0; i < 5; i++) {
            wire.node().advance(9_000);
            assertThat(remainingMs()).isPositive();
        }
        wire.node().advance(10_000);
        assertThat(remainingMs()).isZero();
    }

    @Test
    void manyFailedAttemptsDoNotHideTheClientsThatFollow() {
        for (int i = 0; i < 500; i++) {
            wire.node().provider("attempt").disconnects();
        }

        startupGraceLastsAsLongAsClientsConnect();
    }

    @Test
    void manyConnectionsWithoutAHandshakeExtendItButProbesDoNot() {
        AtomicLong connections = new AtomicLong();
        StartupGrace grace = wire.node().node().startupGrace();
        grace.watchConnections(connections::get);
        for (int second = 0; second < 30; second++) {
            assertThat(grace.isOver()).as("after %d s", second).isFalse();
            connections.addAndGet(second < 20 ? 50 : 3);
            wire.node().advance(1_000);
        }
        assertThat(grace.isOver()).isTrue();
    }

    @Test
    void aProcessPauseIsNoQuietTime() {
        wire.node().advance(1_000);
        wire.node().loops().freeze(10_000);
        wire.node().advance(9_000);

        assertThat(remainingMs()).isPositive();
    }

    /** Returns the rest of startup grace, as a new client receives it. */
    private long remainingMs() {
        return wire.greets(CLIENT_KIND_CONNECTION).welcome().getStartupGraceMs();
    }

    private static ClientMessage.Builder subscribe(long epoch, long revision) {
        return ClientMessage.newBuilder()
                .setSubscribe(Subscribe.newBuilder()
                        .setService(ClientMessages.service("orders"))
                        .setHave(Have.newBuilder().setEpoch(epoch).setRevision(revision)));
    }
}
