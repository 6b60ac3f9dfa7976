// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.limits;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors;
import com.google.protobuf.WireFormat;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.roster.it.fixture.Timeouts;
import io.roster.proto.v1.ClientMessage;
import io.roster.server.security.authentication.ApiToken;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** One connection to the gRPC port, for messages that are encoded already. */
final class GrpcPort implements AutoCloseable {

    private static final MethodDescriptor.Marshaller<ByteString> BYTES = new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(ByteString message) {
            return message.newInput();
        }

        @Override
        public ByteString parse(InputStream message) {
            try {
                return ByteString.readFrom(message);
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        }
    };

    private final ManagedChannel channel;
    private volatile CallOptions options = CallOptions.DEFAULT;

    GrpcPort(int port) {
        this(port, NettyChannelBuilder.DEFAULT_FLOW_CONTROL_WINDOW);
    }

    /** The server can send this many bytes of a call before they are read. */
    GrpcPort(int port, int windowBytes) {
        channel = NettyChannelBuilder.forAddress("127.0.0.1", port, InsecureChannelCredentials.create())
                .flowControlWindow(windowBytes)
                .directExecutor()
                .disableRetry()
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .build();
    }

    /** Compresses the messages of all further calls. */
    GrpcPort withGzip() {
        options = options.withCompression("gzip");
        return this;
    }

    /** A call that has begun. */
    static final class Started extends ClientCall.Listener<ByteString> {

        final CompletableFuture<Metadata> begun = new CompletableFuture<>();
        final CompletableFuture<ByteString> first = new CompletableFuture<>();
        final CompletableFuture<Status> end = new CompletableFuture<>();
        final ClientCall<ByteString, ByteString> call;
        volatile Consumer<ByteString> onNext = message -> {};

        private Started(ClientCall<ByteString, ByteString> call) {
            this.call = call;
        }

        @Override
        public void onHeaders(Metadata headers) {
            begun.complete(headers);
        }

        @Override
        public void onMessage(ByteString message) {
            first.complete(message);
            onNext.accept(message);
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            begun.complete(trailers);
            end.complete(status);
            first.completeExceptionally(status.asException());
        }
    }

    /** Begins a call and sends its first messages. */
    Started start(ApiToken token, String method, Duration timeout, List<ByteString> messages) {
        Started started = startWithoutReading(token, method, timeout, messages);
        started.call.request(Integer.MAX_VALUE);
        return started;
    }

    Started startWithoutReading(ApiToken token, String method, Duration timeout, List<ByteString> messages) {
        Started started = new Started(channel.newCall(
                MethodDescriptor.newBuilder(BYTES, BYTES)
                        .setFullMethodName(method)
                        .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                        .build(),
                options.withDeadlineAfter(timeout.toSeconds(), TimeUnit.SECONDS)));
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + token.secret());
        started.call.start(started, headers);

        messages.forEach(started.call::sendMessage);
        return started;
    }

    /** Sends a request. Waits for the end of the call, or for the first message of a watch. */
    Response send(ApiToken token, Descriptors.MethodDescriptor method, ByteString request) {
        Started started = start(token, name(method), Timeouts.EVENT, withHandshake(method, request));
        started.call.halfClose();
        if (method.isServerStreaming()
                && !method.isClientStreaming()
                && started.first.handle((message, failure) -> failure == null).join()) {
            started.call.cancel("the watch has begun", null);
            return new Response(Response.Kind.ACCEPTED, "");
        }
        Status status = started.end.join();
        Response.Kind kind = switch (status.getCode()) {
            case OK -> Response.Kind.ACCEPTED;
            case PERMISSION_DENIED -> Response.Kind.DENIED;
            case INTERNAL, UNKNOWN, CANCELLED, DEADLINE_EXCEEDED, UNAVAILABLE -> Response.Kind.FAILED;
            default -> Response.Kind.REJECTED;
        };
        return new Response(kind, status.getCode() + " " + status.getDescription());
    }

    private static List<ByteString> withHandshake(Descriptors.MethodDescriptor method, ByteString request) {
        boolean needsHello = method.getInputType().equals(ClientMessage.getDescriptor())
                && WireFormat.getTagFieldNumber(request.byteAt(0)) != ClientMessage.HELLO_FIELD_NUMBER;
        return needsHello
                ? List.of(
                        ValidValues.message(method.getInputType()).toByteString(),
                        ClientMessage.newBuilder()
                                .setRequestId(1)
                                .build()
                                .toByteString()
                                .concat(request))
                : List.of(request);
    }

    static String name(Descriptors.MethodDescriptor method) {
        return method.getService().getFullName() + '/' + method.getName();
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
