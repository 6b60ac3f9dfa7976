// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster;

import static io.roster.proto.v1.ClientKind.CLIENT_KIND_CONNECTION;
import static io.roster.server.protocol.roster.ClientMessages.instance;
import static io.roster.server.protocol.roster.ClientMessages.key;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.roster.proto.v1.ClientMessage;
import io.roster.proto.v1.DrainRequest;
import io.roster.proto.v1.DrainResponse;
import io.roster.proto.v1.GetPropagationRequest;
import io.roster.proto.v1.Hello;
import io.roster.proto.v1.OperatorGrpc;
import io.roster.proto.v1.Propagation;
import io.roster.proto.v1.Receipt;
import io.roster.proto.v1.Reply;
import io.roster.proto.v1.ServerMessage;
import io.roster.proto.v1.SubscriberProgress.State;
import io.roster.proto.v1.WaitForPropagationRequest;
import io.roster.server.fixture.SubscriberClient;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Whether a change has reached the subscribers. */
class PropagationTest {

    @AutoClose
    private final NativeWireServer wire = new NativeWireServer();

    private final TestStream provider = wire.greets(CLIENT_KIND_CONNECTION);

    PropagationTest() {
        provider.requestOk(ClientMessages.register("orders", instance("10.0.0.1", 80)));
    }

    /** A subscriber that can confirm lists. */
    private TestStream confirmingSubscriber() {
        TestStream stream = wire.connects();
        stream.requestOk(ClientMessage.newBuilder()
                .setHello(Hello.newBuilder()
                        .setClientKind(CLIENT_KIND_CONNECTION)
                        .setApp("shop")
                        .setSendsReceipts(true)));
        stream.requestOk(ClientMessages.subscribe("orders"));
        return stream;
    }

    private static long requestedReceipt(TestStream stream) {
        return stream.received().stream()
                .filter(ServerMessage::hasReceiptRequest)
                .mapToLong(message -> message.getReceiptRequest().getNumber())
                .max()
                .orElse(0);
    }

    private void confirms(TestStream stream, long number) {
        stream.send(ClientMessage.newBuilder().setReceipt(Receipt.newBuilder().setNumber(number)));
        wire.node().settle();
    }

    private Future<Propagation> waits(long revision, long timeoutMs) {
        return wire.start(
                OperatorGrpc.getWaitForPropagationMethod(),
                WaitForPropagationRequest.newBuilder()
                        .setService(ClientMessages.service("orders"))
                        .setRevision(revision)
                        .setTimeoutMs(timeoutMs)
                        .build());
    }

    private Propagation afterTimeout(Future<Propagation> answer) {
        wire.node().advance(1_000);
        return NativeWireServer.answer(answer);
    }

    @Test
    void aSubscriberHasAListWhenItHasConfirmedIt() {
        TestStream subscriber = confirmingSubscriber();
        Future<Propagation> answer = waits(0, 1_000);
        wire.node().advance(100);
        assertThat(answer).isNotDone();
        confirms(subscriber, requestedReceipt(subscriber));
        wire.node().advance(100);
        Propagation propagation = NativeWireServer.answer(answer);
        assertThat(propagation.getComplete()).isTrue();
        assertThat(propagation.getRevision()).isEqualTo(1);
        assertThat(propagation.getProgress(0).getState()).isEqualTo(State.STATE_CONFIRMED);
        assertThat(propagation.getProgress(0).getApp()).isEqualTo("shop");
    }

    @Test
    void aSubscriberWithoutAConfirmationIsNamed() {
        confirmingSubscriber();
        Propagation propagation = afterTimeout(waits(0, 1_000));
        assertThat(propagation.getComplete()).isFalse();
        assertThat(propagation.getBehind()).isEqualTo(1);
        assertThat(propagation.getProgress(0).getState()).isEqualTo(State.STATE_UNCONFIRMED);
        assertThat(propagation.getProgress(0).getSentRevision()).isEqualTo(1);
    }

    @Test
    void aListCountsAsReceivedWhenItWasSentToAClientThatCannotConfirmIt() {
        wire.greets(CLIENT_KIND_CONNECTION).requestOk(ClientMessages.subscribe("orders"));
        Propagation propagation = wire.call(
                OperatorGrpc.getGetPropagationMethod(),
                GetPropagationRequest.newBuilder()
                        .setService(ClientMessages.service("orders"))
                        .build());
        assertThat(propagation.getComplete()).isTrue();
        assertThat(propagation.getSubscribers()).isEqualTo(1);
        assertThat(propagation.getProgress(0).getState()).isEqualTo(State.STATE_SENT);
    }

    @Test
    void aSlowConsumerIsNamedUntilItReads() {
        SubscriberClient slow = wire.node().reader("slow");
        slow.subscribes("orders");
        wire.node().settle();
        slow.stalls();
        provider.requestOk(ClientMessages.register("orders", instance("10.0.0.2", 80)));
        wire.node().advance(400);
        Propagation propagation = afterTimeout(waits(2, 1_000));
        assertThat(propagation.getProgress(0).getState()).isEqualTo(State.STATE_SLOW);
        assertThat(propagation.getProgress(0).getSentRevision()).isEqualTo(1);
        assertThat(propagation.getProgress(0).getBehindMs()).isEqualTo(1_400);
        Future<Propagation> answer = waits(2, 1_000);
        slow.reads();
        wire.node().advance(100);
        assertThat(NativeWireServer.answer(answer).getComplete()).isTrue();
    }

    @Test
    void aSubscriberWhoseStreamHasBrokenMayStillUseItsListForFiveSeconds() {
        TestStream subscriber = confirmingSubscriber();
        subscriber.cancels();
        Propagation propagation = afterTimeout(waits(0, 1_000));
        assertThat(propagation.getComplete()).isFalse();
        assertThat(propagation.getProgress(0).getState()).isEqualTo(State.STATE_DISCONNECTED);
        Future<Propagation> answer = waits(0, 10_000);
        wire.node().advance(4_100);
        assertThat(NativeWireServer.answer(answer).getComplete()).isTrue();
    }

    @Test
    void aSubscriberThatHasReturnedIsNoLongerDisconnected() {
        confirmingSubscriber().cancels();
        TestStream returned = confirmingSubscriber();
        Future<Propagation> answer = waits(0, 1_000);
        confirms(returned, requestedReceipt(returned));
        wire.node().advance(100);
        Propagation propagation = NativeWireServer.answer(answer);
        assertThat(propagation.getSubscribers()).isEqualTo(1);
        assertThat(propagation.getComplete()).isTrue();
    }

    @Test
    void aSubscriberThatLosesItsConnectionDuringTheWaitIsNotForgotten() {
        TestStream subscriber = confirmingSubscriber();
        Future<Propagation> answer = waits(0, 10_000);
        wire.node().advance(100);
        subscriber.cancels();
        wire.node().advance(1_000);
        assertThat(answer).as("it may still use its list").isNotDone();
        TestStream returned = confirmingSubscriber();
        wire.node().advance(1_000);
        assertThat(answer).as("it has not confirmed its new list").isNotDone();
        confirms(returned, requestedReceipt(returned));
        wire.node().advance(200);
        assertThat(NativeWireServer.answer(answer).getComplete()).isTrue();
    }

    @Test
    void aFrozenSubscriberDoesNotCountAsConfirmedWhenTheWaitOutlastsItsConnection() {
        TestStream frozen = confirmingSubscriber();
        Future<Propagation> answer = waits(0, 15_000);
        wire.node().advance(4_000);
        frozen.cancels();
        wire.node().advance(10_500);

        Propagation propagation = afterTimeout(answer);

        assertThat(propagation.getComplete()).isFalse();
        assertThat(propagation.getProgress(0).getState()).isEqualTo(State.STATE_DISCONNECTED);
        assertThat(afterTimeout(waits(0, 1_000)).getComplete())
                .as("a repeated wait")
                .isTrue();
    }

    @Test
    void ifTooManyWaitADrainIsAnsweredAtOnce() {
        confirmingSubscriber();
        for (int i = 0; i < 100; i++) {
            assertThat(waits(0, 10_000)).isNotDone();
        }
        RejectedStream.by(
                () -> NativeWireServer.answer(waits(0, 10_000)),
                Status.Code.RESOURCE_EXHAUSTED,
                "",
                "waits for subscribers");

        Propagation report =
                wire.call(OperatorGrpc.getDrainMethod(), drain().build()).getPropagation();
        assertThat(report.getComplete()).isFalse();
        assertThat(report.getProblem()).contains("too many calls wait for subscribers");
    }

    @Test
    void aSubscriberThatHasLeftDoesNotCount() {
        confirmingSubscriber().halfCloses();
        Propagation propagation = NativeWireServer.answer(waits(0, 1_000));
        assertThat(propagation.getSubscribers()).isZero();
        assertThat(propagation.getComplete()).isTrue();
    }

    @Test
    void theAnswerWaitsForARevisionThatIsNotPublishedYet() {
        Future<Propagation> answer = waits(2, 1_000);
        wire.node().advance(100);
        assertThat(answer).isNotDone();
        provider.requestOk(ClientMessages.register("orders", instance("10.0.0.2", 80)));
        wire.node().advance(100);
        assertThat(NativeWireServer.answer(answer).getComplete()).isTrue();
        Propagation never = afterTimeout(waits(9, 1_000));
        assertThat(never.getComplete()).isFalse();
        assertThat(never.getProblem()).isEqualTo("revision 9 has not been published; the latest is 2");
    }

    @Test
    void aDrainedInstanceIsInNoListOfAnySubscriber() {
        TestStream subscriber = confirmingSubscriber();
        Future<DrainResponse> answer = wire.start(OperatorGrpc.getDrainMethod(), drain().build());
        assertThat(wire.node().list("orders")).isEmpty();
        assertThat(answer).isNotDone();
        confirms(subscriber, requestedReceipt(subscriber));
        wire.node().advance(100);
        DrainResponse drained = NativeWireServer.answer(answer);
        assertThat(drained.getPropagation().getComplete()).isTrue();
        assertThat(drained.getOverride().getEnabled()).isFalse();
    }

    @Test
    void aDrainedInstanceCanStayListedWithoutWeight() {
        DrainResponse drained = wire.call(
                OperatorGrpc.getDrainMethod(), drain().setKeepListed(true).build());
        assertThat(drained.getOverride().getWeight()).isZero();
        assertThat(drained.getOverride().hasEnabled()).isFalse();
        assertThat(wire.node().list("orders")).containsExactly("10.0.0.1:80 weight 0.0");
    }

    private static DrainRequest.Builder drain() {
        return DrainRequest.newBuilder()
                .setService(ClientMessages.service("orders"))
                .setInstance(key("10.0.0.1", 80));
    }

    @Test
    void wrongRequestsAreRefused() {
        RejectedStream.by(
                () -> wire.call(
                        OperatorGrpc.getDrainMethod(),
                        drain().setInstance(key("10.0.0.9", 80)).build()),
                Status.Code.NOT_FOUND,
                "",
                "10.0.0.9:80");
        RejectedStream.by(
                () -> wire.call(
                        OperatorGrpc.getDrainMethod(),
                        drain().setTimeoutMs(30_001).build()),
                Status.Code.INVALID_ARGUMENT,
                "timeout_ms",
                "timeout_ms: 30001 (expected: 1 to 30000)");
        RejectedStream.by(
                () -> wire.call(
                        OperatorGrpc.getWaitForPropagationMethod(),
                        WaitForPropagationRequest.newBuilder()
                                .setService(ClientMessages.service("orders"))
                                .setEpoch(1)
                                .build()),
                Status.Code.FAILED_PRECONDITION,
                "",
                "the server has restarted since");
    }

    @Test
    void aReceiptThatWasNotRequestedIsRefused() {
        TestStream subscriber = confirmingSubscriber();
        Reply reply = subscriber.request(
                ClientMessage.newBuilder().setReceipt(Receipt.newBuilder().setNumber(7)));
        assertThat(reply.getCode()).isEqualTo(Reply.Code.CODE_INVALID_ARGUMENT);
        assertThat(reply.getField()).isEqualTo("receipt.number");
        subscriber.assertOpen();
    }
}
