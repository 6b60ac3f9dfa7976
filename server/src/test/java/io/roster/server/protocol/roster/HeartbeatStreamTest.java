// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster;

import static io.roster.proto.v1.ClientKind.CLIENT_KIND_IP_PORT;
import static io.roster.server.protocol.roster.ClientMessages.instance;
import static io.roster.server.protocol.roster.ClientMessages.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.proto.v1.ClientMessage;
import io.roster.proto.v1.HeartbeatRequest;
import io.roster.proto.v1.Register;
import io.roster.proto.v1.RegisterInstanceRequest;
import io.roster.proto.v1.RegistryGrpc;
import io.roster.proto.v1.Reply;
import io.roster.proto.v1.ServiceRef;
import io.roster.server.core.model.ServiceName;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Streams of kind CLIENT_KIND_IP_PORT. Each instance belongs to its address and is kept alive by the heartbeats of the
 * stream.
 */
class HeartbeatStreamTest {

    private final NativeWireServer wire = new NativeWireServer();
    private final TestStream stream = wire.greets(CLIENT_KIND_IP_PORT);

    @AfterEach
    void close() {
        wire.close();
    }

    @Test
    void oneHeartbeatRenewsAllInstancesOfTheStream() {
        stream.requestOk(ClientMessages.register("orders", instance("10.0.0.1", 80), instance("10.0.0.2", 80)));
        stream.requestOk(ClientMessages.register("bills", instance("10.0.0.1", 80)));
        for (int i = 0; i < 20; i++) {
            wire.node().advance(10_000);
            stream.requestOk(ClientMessages.heartbeat());
        }
        assertThat(wire.node().list("orders")).containsExactly("10.0.0.1:80", "10.0.0.2:80");
        assertThat(wire.node().list("bills")).containsExactly("10.0.0.1:80");
    }

    @Test
    void instancesStayUntilTheirHeartbeatTimeoutAfterTheStreamEnds() {
        stream.requestOk(ClientMessages.register("orders", instance("10.0.0.1", 80)));
        stream.cancels();
        assertThat(wire.node().list("orders")).containsExactly("10.0.0.1:80");
        wire.node().advance(15_000);
        assertThat(wire.node().list("orders")).containsExactly("10.0.0.1:80 unhealthy");
        wire.node().advance(15_000);
        assertThat(wire.node().list("orders")).isEmpty();
    }

    @Test
    void instancesExpireAlsoAfterManyHeartbeats() {
        stream.requestOk(ClientMessages.register("orders", instance("10.0.0.1", 80), instance("10.0.0.2", 80)));
        beats(60_000);
        wire.node().advance(14_999);
        assertThat(wire.node().list("orders")).containsExactly("10.0.0.1:80", "10.0.0.2:80");
        wire.node().advance(5_001);
        assertThat(wire.node().list("orders")).containsExactly("10.0.0.1:80 unhealthy", "10.0.0.2:80 unhealthy");
        wire.node().advance(15_000);
        assertThat(wire.node().list("orders")).isEmpty();
    }

    @Test
    void anInstanceOfAnotherClientExpiresWhileTheStreamSendsHeartbeats() {
        stream.requestOk(ClientMessages.register("orders", instance("10.0.0.1", 80)));
        beats(60_000);
        wire.call(
                RegistryGrpc.getRegisterInstanceMethod(),
                RegisterInstanceRequest.newBuilder()
                        .setService(ClientMessages.service("orders"))
                        .setInstance(instance("10.0.0.2", 80))
                        .build());
        assertThat(wire.node().list("orders")).containsExactly("10.0.0.1:80", "10.0.0.2:80");
        beats(20_000);
        assertThat(wire.node().list("orders")).containsExactly("10.0.0.1:80", "10.0.0.2:80 unhealthy");
        beats(15_000);
        assertThat(wire.node().list("orders")).containsExactly("10.0.0.1:80");
    }

    /** Sends a heartbeat every 5 s. */
    private void beats(long forMs) {
        for (long passed = 0; passed < forMs; passed += 5_000) {
            wire.node().advance(5_000);
            stream.requestOk(ClientMessages.heartbeat());
        }
    }

    @Test
    void aLateHeartbeatMakesAllInstancesHealthyAgain() {
        stream.requestOk(ClientMessages.register("orders", instance("10.0.0.1", 80), instance("10.0.0.2", 80)));
        wire.node().advance(15_000);
        assertThat(wire.node().list("orders")).containsExactly("10.0.0.1:80 unhealthy", "10.0.0.2:80 unhealthy");
        stream.requestOk(ClientMessages.heartbeat());
        assertThat(wire.node().list("orders")).containsExactly("10.0.0.1:80", "10.0.0.2:80");
    }

    @Test
    void afterALateRegistrationAHeartbeatStillRenewsTheOtherInstances() {
        stream.requestOk(ClientMessages.register("orders", instance("10.0.0.1", 80), instance("10.0.0.2", 80)));
        wire.node().advance(15_000);
        stream.requestOk(ClientMessages.register("orders", instance("10.0.0.1", 80)));
        stream.requestOk(ClientMessages.heartbeat());
        assertThat(wire.node().list("orders")).containsExactly("10.0.0.1:80", "10.0.0.2:80");
    }

    @Test
    void afterTheHeartbeatOfAnotherClientAHeartbeatStillRenewsTheOtherInstances() {
        stream.requestOk(ClientMessages.register("orders", instance("10.0.0.1", 80), instance("10.0.0.2", 80)));
        wire.node().advance(15_000);
        wire.call(
                RegistryGrpc.getHeartbeatMethod(),
                HeartbeatRequest.newBuilder()
                        .setService(ClientMessages.service("orders"))
                        .setInstance(key("10.0.0.1", 80))
                        .build());
        stream.requestOk(ClientMessages.heartbeat());
        assertThat(wire.node().list("orders")).containsExactly("10.0.0.1:80", "10.0.0.2:80");
    }

    @Test
    void theReplyToAHeartbeatNamesExpiredInstances() {
        stream.requestOk(ClientMessages.register("orders", instance("10.0.0.1", 80)));
        wire.node().advance(30_000);
        Reply reply = stream.request(ClientMessages.heartbeat());
        assertThat(reply.getCode()).isEqualTo(Reply.Code.CODE_NOT_FOUND);
        assertThat(reply.getMessage()).contains("register again");
        assertThat(reply.getNotRegisteredList()).singleElement().satisfies(lost -> {
            assertThat(lost.getService().getName()).isEqualTo("orders");
            assertThat(lost.getInstance().getIp()).isEqualTo("10.0.0.1");
        });
        stream.requestOk(ClientMessages.register("orders", instance("10.0.0.1", 80)));
        stream.requestOk(ClientMessages.heartbeat());
        assertThat(wire.node().list("orders")).containsExactly("10.0.0.1:80");
    }

    @Test
    void aNewStreamTakesOverTheInstancesThatItRegisters() {
        stream.requestOk(ClientMessages.register("orders", instance("10.0.0.1", 80)));
        stream.cancels();
        wire.node().advance(10_000);
        TestStream next = wire.greets(CLIENT_KIND_IP_PORT);
        next.requestOk(ClientMessages.register("orders", instance("10.0.0.1", 80)));
        wire.node().advance(10_000);
        assertThat(wire.node().list("orders")).containsExactly("10.0.0.1:80");
        assertThat(wire.node().revision("orders")).isEqualTo(1);
        assertThat(wire.node().registry().stats().claims()).isEqualTo(1);
    }

    @Test
    void aStreamAtItsLimitMayUpdateItsInstances() {
        for (int port = 1; port <= NativeWireServer.LIMITS.instancesPerClient(); port++) {
            stream.requestOk(ClientMessages.register("orders", instance("10.0.0.1", port)));
        }
        stream.requestOk(
                ClientMessages.register("orders", instance("10.0.0.1", 1).setWeight(2)));
        Reply more = stream.request(ClientMessages.register("orders", instance("10.0.0.2", 1)));
        assertThat(more.getCode()).isEqualTo(Reply.Code.CODE_RESOURCE_EXHAUSTED);
        assertThat(more.getMessage()).startsWith("instances-per-client: limit of 5");
    }

    @Test
    void aHeartbeatDoesNotRenewDeregisteredInstances() {
        stream.requestOk(ClientMessages.register("orders", instance("10.0.0.1", 80), instance("10.0.0.2", 80)));
        stream.requestOk(ClientMessages.deregister("orders", key("10.0.0.1", 80)));
        wire.node().advance(15_000);
        stream.requestOk(ClientMessages.heartbeat());
        assertThat(wire.node().list("orders")).containsExactly("10.0.0.2:80");
        stream.requestOk(ClientMessages.deregister("orders"));
        assertThat(stream.request(ClientMessages.deregister("orders")).getCode())
                .isEqualTo(Reply.Code.CODE_NOT_FOUND);
    }

    @Test
    void aStreamCanDeregisterInstancesOfAnEarlierStream() {
        stream.requestOk(ClientMessages.register("orders", instance("10.0.0.1", 80)));
        stream.cancels();
        TestStream next = wire.greets(CLIENT_KIND_IP_PORT);
        next.requestOk(ClientMessages.deregister("orders", key("10.0.0.1", 80)));
        assertThat(wire.node().list("orders")).isEmpty();
    }

    @Test
    void messagesOfAReplacedStreamAreIgnored() {
        stream.requestOk(ClientMessages.register("orders", instance("10.0.0.1", 80)));
        TestStream next = wire.connects();
        next.requestOk(
                ClientMessages.hello(CLIENT_KIND_IP_PORT, stream.welcome().getSession()));
        assertThat(next.welcome().getResumed()).isFalse();
        assertThat(next.welcome().getSession()).isEqualTo(stream.welcome().getSession());
        next.requestOk(
                ClientMessages.register("orders", instance("10.0.0.1", 80).setWeight(2)));
        stream.send(ClientMessages.deregister("orders", key("10.0.0.1", 80)));
        wire.node().settle();
        assertThat(stream.end()).isNotNull();
        assertThat(wire.node().list("orders")).containsExactly("10.0.0.1:80 weight 2.0");
        wire.node().advance(10_000);
        next.requestOk(ClientMessages.heartbeat());
        wire.node().advance(10_000);
        assertThat(wire.node().list("orders")).containsExactly("10.0.0.1:80 weight 2.0");
    }

    @Test
    void unreadMessagesOfAReplacedStreamAreIgnored() {
        NativeWireServer two = new NativeWireServer(2);
        TestStream first = two.greets(CLIENT_KIND_IP_PORT);
        first.requestOk(ClientMessages.register("orders", instance("10.0.0.1", 80)));
        TestStream next = two.connects();
        next.send(ClientMessages.hello(CLIENT_KIND_IP_PORT, first.welcome().getSession()));
        next.send(ClientMessages.register("orders", instance("10.0.0.1", 80)));
        first.send(ClientMessages.deregister("orders", key("10.0.0.1", 80)));
        two.node().settle();
        assertThat(first.end()).isNotNull();
        assertThat(two.node().list("orders")).containsExactly("10.0.0.1:80");
        two.close();
    }

    @Test
    void aHeartbeatDuringTheRemovalOfAServiceIsAnswered() {
        stream.requestOk(ClientMessages.register("orders", instance("10.0.0.1", 80)));
        stream.requestOk(ClientMessages.register("bills", instance("10.0.0.2", 80)));
        wire.node().advance(15_000);
        stream.send(ClientMessages.deregister("orders", key("10.0.0.1", 80)));
        assertThat(stream.request(ClientMessages.heartbeat()).getCode())
                .isIn(Reply.Code.CODE_OK, Reply.Code.CODE_NOT_FOUND);
        assertThat(wire.node().list("bills")).containsExactly("10.0.0.2:80");
    }

    /** Otherwise a client that may write only in one namespace could keep dead instances of another listed. */
    @Test
    void aHeartbeatInOneNamespaceRenewsNoInstanceOfAnother() {
        stream.requestOk(ClientMessages.register("orders", instance("10.0.0.1", 80)));
        ServiceRef elsewhere =
                ServiceRef.newBuilder().setNamespace("dev").setName("orders").build();
        stream.requestOk(ClientMessage.newBuilder()
                .setRegister(Register.newBuilder().setService(elsewhere).addInstances(instance("10.0.0.1", 80))));
        stream.cancels();
        for (int i = 0; i < 4; i++) {
            wire.node().advance(10_000);
            wire.call(
                    RegistryGrpc.getHeartbeatMethod(),
                    HeartbeatRequest.newBuilder()
                            .setService(elsewhere)
                            .setInstance(key("10.0.0.1", 80))
                            .build());
        }
        assertThat(wire.node().list("orders")).isEmpty();
        assertThat(wire.node()
                        .registry()
                        .snapshot(new ServiceName("dev", "DEFAULT_GROUP", "orders"))
                        .all()
                        .total())
                .isEqualTo(1);
    }
}
