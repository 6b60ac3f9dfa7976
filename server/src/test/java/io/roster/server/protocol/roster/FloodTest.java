// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster;

import static io.roster.proto.v1.ClientKind.CLIENT_KIND_CONNECTION;
import static io.roster.server.protocol.roster.ClientMessages.instance;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.roster.proto.v1.Reply;
import io.roster.proto.v1.ServerMessage;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Clients that send too much or do not read. */
class FloodTest {

    private final NativeWireServer wire = new NativeWireServer();

    @AfterEach
    void close() {
        wire.close();
    }

    @Test
    void aMessageOverTheLimitIsRefusedAndTheStreamStaysOpen() {
        TestStream stream = wire.greets(CLIENT_KIND_CONNECTION);
        Reply reply = stream.request(ClientMessages.register(
                "orders", instance("10.0.0.1", 80).putMetadata("k", "v".repeat(NativeWireServer.MAX_MESSAGE_BYTES))));
        assertThat(reply.getCode()).isEqualTo(Reply.Code.CODE_RESOURCE_EXHAUSTED);
        assertThat(reply.getMessage())
                .startsWith("max-message-bytes: limit of 100000")
                .contains("send smaller batches");
        assertThat(wire.node().registry().stats().claims()).isZero();
        stream.assertOpen();
    }

    @Test
    void subscriptionsOverTheLimitAreRefusedAndTheStreamStaysOpen() {
        TestStream stream = wire.greets(CLIENT_KIND_CONNECTION);
        List<Reply.Code> codes = new ArrayList<>();
        for (int i = 0; i < 10_000; i++) {
            stream.send(ClientMessages.subscribe("s" + i));
        }
        wire.node().settle();
        stream.received().stream()
                .filter(ServerMessage::hasReply)
                .skip(1)
                .forEach(message -> codes.add(message.getReply().getCode()));
        assertThat(codes).hasSize(10_000);
        assertThat(codes.subList(0, 1_000)).containsOnly(Reply.Code.CODE_OK);
        assertThat(codes.subList(1_000, 10_000)).containsOnly(Reply.Code.CODE_RESOURCE_EXHAUSTED);
        assertThat(wire.node().fanouts().subscriptionCount()).isEqualTo(1_000);
        assertThat(wire.node().registry().stats().heldServices()).isEqualTo(1_000);
        stream.assertOpen();
        stream.requestOk(ClientMessages.unsubscribe("s0"));
        stream.requestOk(ClientMessages.subscribe("s5000"));
    }

    @Test
    void aSlowConsumerReceivesOnlyTheNewestList() {
        TestStream slow = wire.connectsWithoutReading();
        slow.send(ClientMessages.hello(CLIENT_KIND_CONNECTION));
        slow.send(ClientMessages.subscribe("orders"));
        wire.node().settle();
        TestStream provider = wire.greets(CLIENT_KIND_CONNECTION);
        for (int i = 1; i <= 500; i++) {
            provider.requestOk(
                    ClientMessages.register("orders", instance("10.0.0.1", 80).setWeight(i)));
        }
        for (int i = 0; i < 1_000; i++) {
            slow.send(ClientMessages.heartbeat());
        }
        wire.node().settle();
        assertThat(slow.received()).isEmpty();
        slow.reads(100);
        slow.send(ClientMessages.heartbeat());
        wire.node().settle();
        assertThat(slow.received()).hasSize(100);
        slow.reads(1_000_000);
        assertThat(slow.received().stream().filter(ServerMessage::hasReply)).hasSize(1_003);
        assertThat(slow.pushes()).hasSizeLessThanOrEqualTo(2);
        assertThat(slow.pushes())
                .last()
                .satisfies(last -> assertThat(
                                last.hasDiff()
                                        ? last.getDiff().getToRevision()
                                        : last.getSnapshot().getRevision())
                        .isEqualTo(500));
    }

    @Test
    void theServerStopsReadingFromASlowConsumer() {
        TestStream slow = wire.connectsWithoutReading();
        slow.send(ClientMessages.hello(CLIENT_KIND_CONNECTION));
        wire.node().settle();
        for (int i = 0; i < 1_000; i++) {
            slow.send(ClientMessages.subscribe("s" + i));
        }
        wire.node().settle();
        assertThat(wire.node().fanouts().subscriptionCount()).isLessThanOrEqualTo(64);
        slow.reads(1_000_000);
        assertThat(wire.node().fanouts().subscriptionCount()).isEqualTo(1_000);
    }

    @Test
    void aSlowConsumerIsDisconnectedAfterFiveMinutesWithAReason() {
        TestStream slow = wire.connectsWithoutReading();
        slow.send(ClientMessages.hello(CLIENT_KIND_CONNECTION));
        slow.send(ClientMessages.register("orders", instance("10.0.0.1", 80)));
        for (int i = 0; i < 100; i++) {
            slow.send(ClientMessages.heartbeat());
        }
        wire.node().advance(295_000);
        assertThat(wire.node().list("orders")).hasSize(1);
        wire.node().advance(5_000);
        assertThat(wire.node().list("orders")).isEmpty();
        assertThat(wire.node().clients().count()).isZero();
        assertThat(wire.node().fanouts().slowConsumersDisconnected()).isEqualTo(1);
        slow.reads(1_000_000);
        wire.node().settle();
        Status end = slow.end();
        assertThat(end == null ? null : end.getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
        assertThat(end == null ? null : end.getDescription()).contains("not read for 300000 ms");
    }

    @Test
    void theStreamsOfAnAddressAreLimited() {
        List<TestStream> streams = new ArrayList<>();
        for (int i = 0; i < NativeWireServer.MAX_STREAMS; i++) {
            streams.add(wire.greets(CLIENT_KIND_CONNECTION));
        }
        TestStream tooMany = wire.connects();
        Status end = tooMany.end();
        assertThat(end == null ? null : end.getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
        assertThat(end == null ? null : end.getDescription()).contains("streams-per-address: limit of 10");
        streams.get(0).cancels();
        wire.greets(CLIENT_KIND_CONNECTION).assertOpen();
    }

    @Test
    void malformedMessagesAreRefusedAndTheStreamStaysOpen() {
        RawStream raw = wire.connectsRaw();
        raw.send(ClientMessages.hello(CLIENT_KIND_CONNECTION)
                .setRequestId(1)
                .build()
                .toByteArray());
        raw.send(new byte[] {8, 7, (byte) 0xff, (byte) 0xff});
        raw.send(ClientMessages.heartbeat().setRequestId(8).build().toByteArray());
        assertThat(raw.replies())
                .extracting(Reply::getCode)
                .containsExactly(Reply.Code.CODE_OK, Reply.Code.CODE_INVALID_ARGUMENT, Reply.Code.CODE_OK);
        assertThat(raw.replies().get(1).getRequestId()).isEqualTo(7);
    }

    @Test
    void aCommandRefusedByAFullMailboxChangesNothing() {
        NativeWireServer two = new NativeWireServer(2);
        TestStream stream = two.greets(CLIENT_KIND_CONNECTION);
        two.node().loops().all().forEach(loop -> loop.mailboxLimit(0));
        List<Reply> refused = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            Reply reply = stream.request(ClientMessages.register("s" + i, ClientMessages.instance("10.0.0.1", 80)));
            if (reply.getCode() != Reply.Code.CODE_OK) {
                refused.add(reply);
            }
        }
        assertThat(refused)
                .as("commands for services of another loop")
                .isNotEmpty()
                .hasSizeLessThan(5);
        assertThat(refused).allSatisfy(reply -> {
            assertThat(reply.getCode()).isEqualTo(Reply.Code.CODE_RESOURCE_EXHAUSTED);
            assertThat(reply.getMessage()).startsWith("the server is overloaded");
            assertThat(reply.getRetryAfterMs()).isPositive();
        });
        assertThat(two.node().registry().stats().claims()).isEqualTo(5 - refused.size());
        two.node().loops().all().forEach(loop -> loop.mailboxLimit(1));
        for (int i = 0; i < 5; i++) {
            stream.requestOk(ClientMessages.register("s" + i, ClientMessages.instance("10.0.0.1", 80)));
        }
        assertThat(two.node().registry().stats().claims()).isEqualTo(5);
        stream.halfCloses();
        assertThat(two.node().registry().stats().claims()).isZero();
        two.close();
    }
}
