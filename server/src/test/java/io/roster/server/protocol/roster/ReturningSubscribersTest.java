// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.roster.proto.v1.ClientKind;
import io.roster.proto.v1.ClientMessage;
import io.roster.proto.v1.Hello;
import io.roster.proto.v1.OperatorGrpc;
import io.roster.proto.v1.Propagation;
import io.roster.proto.v1.Reply;
import io.roster.proto.v1.WaitForPropagationRequest;
import io.roster.server.client.EarlierState;
import io.roster.server.core.model.TrafficSettings;
import io.roster.server.fixture.TestNode;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What deregistrations and propagation reports say around a restart of the server. */
class ReturningSubscribersTest {

    private static final long WAIT_MS = 2_500;

    @ParameterizedTest
    @EnumSource(names = {"RESTORED", "OUTDATED"})
    void afterARestartADeregistrationIsUnconfirmedForATimeThatNewClientsDoNotProlong(EarlierState earlier) {
        try (NativeWireServer wire = server(earlier)) {
            assertWaitsInVain(wire, deregistering(wire));

            for (int second = 0; second < 6; second++) {
                wire.greets(ClientKind.CLIENT_KIND_CONNECTION);
                wire.node().advance(1_000);
            }

            assertConfirmed(deregistering(wire));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"NONE", "UNKNOWN"})
    void withoutSavedStateOnlyAReturningClientShowsARestart(EarlierState earlier) {
        try (NativeWireServer wire = server(earlier)) {
            assertConfirmed(deregistering(wire));

            TestStream returned = connect(wire, Hello.newBuilder().setSession(ByteString.copyFromUtf8("earlier")));
            returned.send(ClientMessages.deregister("orders"));

            assertWaitsInVain(wire, returned);
            assertThat(lastReply(returned).getCode()).isEqualTo(Reply.Code.CODE_NOT_FOUND);
        }
    }

    @Test
    void aStoppingServerConfirmsNothing() {
        try (NativeWireServer wire = server(EarlierState.NONE)) {
            TestStream subscriber = silentSubscriber(wire);
            TestStream waiting = deregistering(wire);

            wire.node().node().close();
            subscriber.halfCloses();

            assertWaitsInVain(wire, waiting);
            assertWaitsInVain(wire, deregistering(wire));
        }
    }

    @Test
    void aReportNamesTheRestartAndALongerWaitIncludesThoseThatReturn() {
        try (NativeWireServer wire = server(EarlierState.RESTORED)) {
            Future<Propagation> brief = report(wire, "orders", 500);
            Future<Propagation> orders = report(wire, "orders", 10_000);
            Future<Propagation> billing = report(wire, "billing", 10_000);

            wire.node().advance(4_000);
            silentSubscriber(wire);
            wire.node().advance(6_000);

            assertThat(NativeWireServer.answer(brief).getProblem()).contains("has just restarted");
            assertThat(NativeWireServer.answer(orders).getBehind()).isEqualTo(1);
            assertThat(NativeWireServer.answer(billing).getComplete()).isTrue();
        }
    }

    private static NativeWireServer server(EarlierState earlier) {
        var traffic = new TrafficSettings(WAIT_MS, TrafficSettings.NONE.zones(), TrafficSettings.NONE.addresses());
        return new NativeWireServer(new TestNode(1, NativeWireServer.LIMITS, 10_000, 1, node -> {}, earlier, traffic));
    }

    private static TestStream connect(NativeWireServer wire, Hello.Builder hello) {
        TestStream stream = wire.connects();
        stream.requestOk(ClientMessage.newBuilder().setHello(hello.setClientKind(ClientKind.CLIENT_KIND_CONNECTION)));
        return stream;
    }

    private static TestStream silentSubscriber(NativeWireServer wire) {
        TestStream stream = connect(wire, Hello.newBuilder().setSendsReceipts(true));
        stream.requestOk(ClientMessages.subscribe("orders"));
        return stream;
    }

    private static TestStream deregistering(NativeWireServer wire) {
        TestStream stream = connect(wire, Hello.newBuilder());
        stream.requestOk(ClientMessages.register("orders", ClientMessages.instance("127.0.0.7", 1)));
        stream.send(ClientMessages.deregister("orders"));
        wire.node().settle();
        return stream;
    }

    private static Future<Propagation> report(NativeWireServer wire, String service, long timeoutMs) {
        return wire.start(
                OperatorGrpc.getWaitForPropagationMethod(),
                WaitForPropagationRequest.newBuilder()
                        .setService(ClientMessages.service(service))
                        .setTimeoutMs(timeoutMs)
                        .build());
    }

    private static void assertConfirmed(TestStream provider) {
        assertThat(lastReply(provider).getRequestId()).isEqualTo(3);
        assertThat(lastReply(provider).getUnconfirmed()).isFalse();
    }

    private static void assertWaitsInVain(NativeWireServer wire, TestStream provider) {
        wire.node().settle();
        wire.node().advance(WAIT_MS - 1);
        assertThat(lastReply(provider).getUnconfirmed()).isFalse();
        wire.node().advance(1);
        assertThat(lastReply(provider).getUnconfirmed()).isTrue();
    }

    private static Reply lastReply(TestStream stream) {
        return stream.received().get(stream.received().size() - 1).getReply();
    }
}
