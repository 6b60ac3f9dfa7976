// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.wire;

import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.channel.EventLoop;
import io.grpc.stub.ClientCalls;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The transport of a Nacos 2.x client. Its unary calls and its stream share a connection, by which the server
 * identifies the client. The handshake has two steps, a server check and the setup of the stream; the setup's
 * acknowledgement is reported as the reply. Confined to its loop.
 */
final class NacosTransport implements ClientTransport {

    private static final MethodDescriptor<byte[], byte[]> REQUEST =
            RawMessages.method(MethodDescriptor.MethodType.UNARY, "Request/request");
    private static final MethodDescriptor<byte[], byte[]> STREAM =
            RawMessages.method(MethodDescriptor.MethodType.BIDI_STREAMING, "BiRequestStream/requestBiStream");

    private static final byte[] SETUP = type("ConnectionSetupRequest");
    private static final byte[] ACKNOWLEDGED = type("SetupAckRequest");
    private static final byte[] SUBSCRIBED = type("SubscribeServiceResponse");
    private static final byte[] DETECTION = type("ClientDetectionRequest");

    private static final byte[] WILL_ACKNOWLEDGE = type("\"supportAbilityNegotiation\":true");

    private static final byte[] HEALTH_CHECK =
            NacosProtocol.payload("HealthCheckRequest", "{\"headers\":{},\"module\":\"internal\"}");

    /** After so long without a request, Nacos's clients send a health check. */
    private static final long IDLE_MS = 5_000;

    private final GrpcConnection connection;
    private final TransportListener listener;
    private int helloSlot;
    private boolean isIdle;
    private @Nullable Future<?> healthChecks;
    private volatile boolean hasEnded;

    NacosTransport(GrpcConnection connection, TransportListener listener) {
        this.connection = connection;
        this.listener = listener;
    }

    private static byte[] type(String name) {
        return name.getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public EventLoop loop() {
        return connection.loop();
    }

    @Override
    public void send(byte[] request, int slot) {
        isIdle = false;
        if (NacosFrame.is(request, SETUP)) {
            // At a fixed rate, each client keeps its phase. With a delay, all that were due during a stall would stay
            // in lockstep.
            healthChecks = loop().scheduleAtFixedRate(
                            this::checkHealth,
                            ThreadLocalRandom.current().nextLong(IDLE_MS),
                            IDLE_MS,
                            TimeUnit.MILLISECONDS);
            helloSlot = slot;
            byte[] check = NacosProtocol.payload("ServerCheckRequest", "{\"headers\":{},\"module\":\"internal\"}");
            connection.request(REQUEST, check, listener, response -> {
                open(request);
                if (!NacosFrame.contains(response, WILL_ACKNOWLEDGE)) {
                    askUntilKnown();
                }
            });
        } else {
            connection.request(REQUEST, request, listener, response -> replied(slot, response));
        }
    }

    /** A server that does not acknowledge the setup refuses requests until it has read it. */
    private void askUntilKnown() {
        connection.request(REQUEST, HEALTH_CHECK, listener, response -> {
            if (NacosFrame.isSuccess(response)) {
                listener.onReply(helloSlot, response);
            } else {
                askUntilKnown();
            }
        });
    }

    /** The answer is ignored: the ceiling server has none. */
    private void checkHealth() {
        if (hasEnded) {
            Objects.requireNonNull(healthChecks).cancel(false);
        } else if (isIdle) {
            var unused = ClientCalls.futureUnaryCall(connection.call(REQUEST), HEALTH_CHECK);
        }
        isIdle = true;
    }

    private void replied(int slot, byte[] response) {
        // With this protocol, the reply to a subscription contains the first list.
        if (NacosFrame.is(response, SUBSCRIBED)) {
            listener.onPush(response);
        }
        listener.onReply(slot, response);
    }

    private void open(byte[] setup) {
        ClientCall<byte[], byte[]> opened = connection.call(STREAM);
        opened.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(byte[] push) {
                        received(opened, push);
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        listener.onEnd(Statuses.text(status));
                    }
                },
                new Metadata());
        opened.request(Integer.MAX_VALUE);
        opened.sendMessage(setup);
    }

    private void received(ClientCall<byte[], byte[]> opened, byte[] push) {
        byte[] head = Gzip.head(push);
        if (NacosFrame.is(head, ACKNOWLEDGED)) {
            listener.onReply(helloSlot, NacosProtocol.payload("SetupAckRequest", "{\"resultCode\":200}"));
            return;
        }
        boolean detection = NacosFrame.is(head, DETECTION);
        String type = detection ? "ClientDetectionResponse" : "NotifySubscriberResponse";
        String id = NacosFrame.requestId(head);
        opened.sendMessage(NacosProtocol.payload(
                type, "{\"resultCode\":200,\"errorCode\":0,\"requestId\":\"" + id + "\",\"success\":true}"));
        if (!detection) {
            listener.onPush(push);
        }
    }

    @Override
    public void reset() {
        hasEnded = true;
        connection.reset();
    }

    @Override
    public void freeze() {
        hasEnded = true;
        connection.freeze();
    }

    @Override
    public void close() {
        hasEnded = true;
        connection.close();
    }
}
