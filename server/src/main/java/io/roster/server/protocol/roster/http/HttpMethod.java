// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.http;

import com.google.protobuf.DescriptorProtos.MethodOptions.IdempotencyLevel;
import com.google.protobuf.Descriptors;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import io.roster.proto.v1.DrainAllRequest;
import io.roster.server.outcome.RegistryException;
import io.roster.server.transport.PartialMessageBudget;
import io.roster.server.transport.StaleReads;
import io.roster.server.transport.grpc.CallerAttributes;
import io.roster.server.transport.grpc.ElementLimit;
import io.roster.server.transport.http.Exchange;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A unary gRPC method that is called over HTTP. It runs the same code as a call over gRPC. Immutable; thread: any.
 *
 * @param <Q> the request
 * @param <R> the response, which may be encoded already
 */
final class HttpMethod<Q, R> {

    /** Longer than any valid request without the content of a configuration; one instance with its metadata is the longest. */
    private static final int MAX_REQUEST_BYTES = 64 << 10;

    /** The exception: a drain repeats its dry run, which lists up to 1,000 services. */
    private static final int MAX_DRAIN_BYTES = 512 << 10;

    private static final int LONG_JSON_BYTES = 1 << 20;

    /** Held by the thread that reads a long message. */
    private static final Object LONG_JSON = new Object();

    /** The memory of a message for each byte of its encoding, by estimate. */
    private static final long HEAP_PER_BYTE = 4;

    private static final String JSON = "application/json";
    private static final String PROTO = "application/proto";

    private final ServerMethodDefinition<Q, R> definition;
    private final MethodDescriptor<Q, R> method;
    private final Descriptors.MethodDescriptor schema;
    private final Message requestType;

    /** The fields that may be large. If there are some, only the port limits the size of a request. */
    private final Set<List<String>> contents;

    HttpMethod(ServerMethodDefinition<Q, R> definition) {
        this.definition = definition;
        this.method = definition.getMethodDescriptor();
        this.schema = ((ProtoMethodDescriptorSupplier) Objects.requireNonNull(method.getSchemaDescriptor()))
                .getMethodDescriptor();
        this.contents = LargeJson.contentsOf(schema.getInputType());
        this.requestType = (Message) Objects.requireNonNull(
                ((MethodDescriptor.PrototypeMarshaller<Q>) method.getRequestMarshaller()).getMessagePrototype());
    }

    /** The name, such as {@code roster.v1.Operator/GetServer}. */
    String name() {
        return method.getFullMethodName();
    }

    /** Whether a call changes nothing. */
    boolean isSafe() {
        return schema.getOptions().getIdempotencyLevel() == IdempotencyLevel.NO_SIDE_EFFECTS;
    }

    void answerPost(Exchange exchange) {
        String type = mediaType(exchange.header("Content-Type"));
        if (!type.equals(JSON) && !type.equals(PROTO)) {
            throw new MessageError(
                    415, "invalid_argument", "Content-Type: " + type + " (expected: " + JSON + " or " + PROTO + ")");
        }
        call(exchange, exchange.takeBody(), type.equals(JSON));
    }

    /** The message is in the parameter {@code message}; without one it is empty. */
    void answerGet(Exchange exchange) {
        boolean isJson = !exchange.parameters().text("encoding", "json").equals("proto");
        String text = exchange.parameters().text("message", isJson ? "{}" : "");
        boolean isBase64 = exchange.parameters().flag("base64", false);
        call(exchange, isBase64 ? decode(text) : text.getBytes(StandardCharsets.UTF_8), isJson);
    }

    private static byte[] decode(String base64) {
        try {
            return Base64.getUrlDecoder().decode(base64);
        } catch (IllegalArgumentException malformed) {
            throw RegistryException.invalid("message", "not readable", "URL-safe base64");
        }
    }

    private static String mediaType(@Nullable String header) {
        String type = header == null ? "none" : header;
        int end = type.indexOf(';');
        return (end < 0 ? type : type.substring(0, end)).strip().toLowerCase(Locale.ROOT);
    }

    private void call(Exchange exchange, byte[] body, boolean isJson) {
        Q request = request(exchange, body, isJson);
        ServerCall.Listener<Q> listener = definition
                .getServerCallHandler()
                .startCall(
                        new UnaryCall<>(
                                method,
                                CallerAttributes.of(exchange.caller().principal(), exchange.peer()),
                                value -> exchange.setHeader(StaleReads.HEADER, value),
                                response -> send(exchange, response, isJson),
                                failure -> exchange.continueLater(() -> exchange.fail(failure))),
                        new Metadata());
        listener.onMessage(request);
        listener.onHalfClose();
    }

    @SuppressWarnings("unchecked") // The prototype of the method's own marshaller has this type.
    private Q request(Exchange exchange, byte[] body, boolean isJson) {
        int maxBytes = requestType instanceof DrainAllRequest ? MAX_DRAIN_BYTES : MAX_REQUEST_BYTES;
        if (body.length > maxBytes && contents.isEmpty()) {
            throw RegistryException.exhausted("bytes of a message", maxBytes, "send less");
        }
        try {
            if (!isJson) {
                exchange.reserve(ElementLimit.check(body, schema.getInputType()));
                return (Q) requestType.getParserForType().parseFrom(body);
            }
            Message.Builder message = requestType.newBuilderForType();
            if (body.length > MAX_REQUEST_BYTES) {
                exchange.reserve(LargeJson.check(body, contents));
            }
            if (body.length > 0) {
                merge(body, message);
            }
            Message request = message.build();
            if (body.length > PartialMessageBudget.SMALL_BYTES && body.length <= MAX_REQUEST_BYTES) {
                // Its tree was small, but many such messages can wait at once.
                exchange.reserve(ElementLimit.check(request.toByteArray(), schema.getInputType()));
            }
            return (Q) request;
        } catch (InvalidProtocolBufferException malformed) {
            throw RegistryException.invalid(
                    "message",
                    String.valueOf(malformed.getMessage()),
                    "a " + schema.getInputType().getFullName());
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    /** Long messages are read one after the other: meanwhile they need several times their length. */
    private static void merge(byte[] json, Message.Builder message) throws IOException {
        Reader text = new InputStreamReader(new ByteArrayInputStream(json), StandardCharsets.UTF_8);
        if (json.length > LONG_JSON_BYTES) {
            synchronized (LONG_JSON) {
                JsonFormat.parser().merge(text, message);
            }
        } else {
            JsonFormat.parser().merge(text, message);
        }
    }

    /**
     * Encodes the response on a thread of the port, because it may be long. A content is encoded by the thread that has read it;
     * see {@link io.roster.server.protocol.ContentReads}.
     */
    private void send(Exchange exchange, R response, boolean isJson) {
        Runnable send = () -> exchange.encode(200, isJson ? JSON : PROTO, body -> write(response, isJson, body));
        if (JsonResponses.hasContent(response)) {
            exchange.guard(send);
        } else if (method.isSafe() && response instanceof Message decoded) {
            exchange.guard(() -> {
                exchange.reserveResult(HEAP_PER_BYTE * decoded.getSerializedSize());
                exchange.continueLater(send);
            });
        } else {
            exchange.continueLater(send);
        }
    }

    private void write(R response, boolean isJson, OutputStream body) throws IOException {
        if (response instanceof Message decoded) {
            if (isJson) {
                JsonResponses.write(decoded, body);
            } else {
                decoded.writeTo(body);
            }
            return;
        }
        // Lists are encoded already.
        try (InputStream encoded = method.streamResponse(response)) {
            if (isJson) {
                JsonResponses.transcode(schema.getOutputType(), encoded, body);
            } else {
                encoded.transferTo(body);
            }
        }
    }
}
