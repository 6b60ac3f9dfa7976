// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.ceiling;

import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerTransportFilter;
import io.grpc.Status;
import io.roster.bench.wire.NacosFrame;
import io.roster.bench.wire.NacosProtocol;
import io.roster.bench.wire.RawMessages;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The Nacos gRPC protocol of the ceiling server. It answers unary calls with prepared messages and sends pushes on
 * the stream of the same connection. Confined to the connection's loop.
 */
final class NacosCeiling extends ServerTransportFilter {

    private static final Attributes.Key<ConnectionState> STATE = Attributes.Key.create("state");

    private static final MethodDescriptor<byte[], PreparedMessage> REQUEST =
            method(MethodDescriptor.MethodType.UNARY, "Request/request");
    private static final MethodDescriptor<byte[], PreparedMessage> STREAM =
            method(MethodDescriptor.MethodType.BIDI_STREAMING, "BiRequestStream/requestBiStream");

    /**
     * The response to a server check. It is not recorded, because a client sends the check before it exists for the
     * recorder.
     */
    private static final PreparedMessage CHECK_RESPONSE = PreparedMessage.of(NacosProtocol.payload(
            "ServerCheckResponse",
            "{\"resultCode\":200,\"errorCode\":0,\"connectionId\":\"1700000000000_127.0.0.1_10000\","
                    + "\"supportAbilityNegotiation\":true,\"success\":true}"));

    private static final byte[] REGISTERS = "\"registerInstance\"".getBytes(StandardCharsets.US_ASCII);

    private static final int CHECK = kind("ServerCheckRequest");
    private static final int INSTANCE = kind("InstanceRequest");
    private static final int SUBSCRIBE = kind("SubscribeServiceRequest");

    private final Ceiling ceiling;

    NacosCeiling(Ceiling ceiling) {
        this.ceiling = ceiling;
    }

    private static MethodDescriptor<byte[], PreparedMessage> method(MethodDescriptor.MethodType type, String name) {
        return MethodDescriptor.<byte[], PreparedMessage>newBuilder()
                .setType(type)
                .setFullMethodName(name)
                .setRequestMarshaller(RawMessages.INSTANCE)
                .setResponseMarshaller(new PreparedMessageMarshaller())
                .build();
    }

    private static int kind(String type) {
        return NacosFrame.kindOf(NacosProtocol.payload(type, ""));
    }

    /** The state that all calls of a connection share. */
    private static final class ConnectionState {
        private @Nullable CeilingSubscriber subscriber;
    }

    @Override
    public Attributes transportReady(Attributes transport) {
        return transport.toBuilder().set(STATE, new ConnectionState()).build();
    }

    ServerServiceDefinition calls() {
        return ServerServiceDefinition.builder("Request")
                .addMethod(REQUEST, (call, headers) -> {
                    call.request(2);
                    return new UnaryCall(call);
                })
                .build();
    }

    ServerServiceDefinition streams() {
        return ServerServiceDefinition.builder("BiRequestStream")
                .addMethod(STREAM, (call, headers) -> {
                    PreparedMessage.open(call);
                    call.request(Integer.MAX_VALUE);
                    return new Stream(call);
                })
                .build();
    }

    private static ConnectionState state(ServerCall<byte[], PreparedMessage> call) {
        ConnectionState state = call.getAttributes().get(STATE);
        if (state == null) {
            throw new IllegalStateException("the call has no connection");
        }
        return state;
    }

    /** One unary call. */
    private final class UnaryCall extends ServerCall.Listener<byte[]> {

        private final ServerCall<byte[], PreparedMessage> call;

        UnaryCall(ServerCall<byte[], PreparedMessage> call) {
            this.call = call;
        }

        @Override
        public void onMessage(byte[] request) {
            int kind = NacosFrame.kindOf(request);
            List<PreparedMessage> responses = kind == CHECK ? List.of(CHECK_RESPONSE) : ceiling.responses(kind, 0);
            if (responses.isEmpty()) {
                call.close(Status.UNIMPLEMENTED, new Metadata());
                return;
            }
            call.sendHeaders(new Metadata());
            call.sendMessage(responses.get(0));
            call.close(Status.OK, new Metadata());
            CeilingSubscriber subscriber = state(call).subscriber;
            if (kind == SUBSCRIBE && subscriber != null) {
                ceiling.here().subscribe(service(request), subscriber);
                responses.subList(1, responses.size()).forEach(subscriber::send);
            } else if (kind == INSTANCE && NacosFrame.contains(request, REGISTERS)) {
                ceiling.onRegistered(() -> service(request));
            }
        }
    }

    private static ByteBuffer service(byte[] request) {
        int[] bounds = NacosFrame.serviceOf(request);
        return ByteBuffer.wrap(request, bounds[0], bounds[1] - bounds[0]).slice();
    }

    /** The stream of one connection. */
    private final class Stream extends ServerCall.Listener<byte[]> {

        private final ServerCall<byte[], PreparedMessage> call;
        private final CeilingLoop loop;
        private final CeilingSubscriber subscriber;

        Stream(ServerCall<byte[], PreparedMessage> call) {
            this.call = call;
            this.loop = ceiling.here();
            this.subscriber = new CeilingSubscriber(ceiling, call);
            state(call).subscriber = subscriber;
        }

        @Override
        public void onMessage(byte[] request) {
            ceiling.responses(NacosFrame.kindOf(request), 0).forEach(call::sendMessage);
        }

        @Override
        public void onReady() {
            subscriber.onReady();
        }

        @Override
        public void onHalfClose() {
            call.close(Status.OK, new Metadata());
            onCancel();
        }

        @Override
        public void onCancel() {
            loop.run(() -> loop.unsubscribe(subscriber));
        }
    }
}
