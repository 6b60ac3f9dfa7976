// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.grpc;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.grpc.ForwardingServerCallListener;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.roster.server.outcome.RegistryException;
import java.io.IOException;
import java.io.InputStream;

/**
 * Checks the requests of generated services: their size and number of elements before they are parsed. gRPC itself would
 * answer a malformed request with an internal error and log its stack trace; here the call ends with INVALID_ARGUMENT or
 * RESOURCE_EXHAUSTED. Methods with marshallers of their own check their messages themselves. Thread: any.
 */
final class CheckedRequests {

    private CheckedRequests() {}

    /** A request that was refused before it was parsed. */
    private record Refused(RegistryException refusal) {}

    /**
     * A service whose requests are checked.
     *
     * @param limit the name of the limit, for errors
     * @param maxBytes the longest request, after decompression
     */
    static ServerServiceDefinition of(ServerServiceDefinition service, String limit, int maxBytes) {
        GrpcServiceBuilder checked = new GrpcServiceBuilder(service.getServiceDescriptor());
        service.getMethods().forEach(method -> add(checked, method, limit, maxBytes));
        return checked.build();
    }

    private static <Q, R> void add(
            GrpcServiceBuilder service, ServerMethodDefinition<Q, R> method, String limit, int maxBytes) {
        MethodDescriptor<Q, R> known = method.getMethodDescriptor();
        if (known.getRequestMarshaller() instanceof PrototypeMarshaller<Q> generated
                && generated.getMessagePrototype() instanceof Message type) {
            service.add(
                    known.toBuilder(new Marshaller(type, limit, maxBytes), known.getResponseMarshaller())
                            .build(),
                    checked(method.getServerCallHandler()));
        } else {
            service.add(known, method.getServerCallHandler());
        }
    }

    @SuppressWarnings("unchecked") // The marshaller returns messages of the method's own type, or Refused.
    private static <Q, R> ServerCallHandler<Object, R> checked(ServerCallHandler<Q, R> handler) {
        return (call, headers) ->
                new Listener<>(call, handler.startCall((ServerCall<Q, R>) (ServerCall<?, R>) call, headers));
    }

    /** Passes valid requests on. */
    private static final class Listener<Q> extends ForwardingServerCallListener<Object> {

        private final ServerCall<Object, ?> call;
        private final ServerCall.Listener<Q> next;
        private boolean isRefused;

        Listener(ServerCall<Object, ?> call, ServerCall.Listener<Q> next) {
            this.call = call;
            this.next = next;
        }

        @Override
        @SuppressWarnings("unchecked")
        protected ServerCall.Listener<Object> delegate() {
            return (ServerCall.Listener<Object>) next;
        }

        @Override
        public void onMessage(Object message) {
            if (message instanceof Refused refused) {
                isRefused = true;
                GrpcErrors.close(call, refused.refusal());
            } else if (!isRefused) {
                delegate().onMessage(message);
            }
        }

        @Override
        public void onHalfClose() {
            if (!isRefused) {
                next.onHalfClose();
            }
        }
    }

    /** Parses requests of one type. */
    private record Marshaller(Message type, String limit, int maxBytes) implements MethodDescriptor.Marshaller<Object> {

        @Override
        public Object parse(InputStream stream) {
            try {
                byte[] bytes = RequestBytes.read(stream, maxBytes);
                if (bytes.length > maxBytes) {
                    return new Refused(RegistryException.exhausted(limit, maxBytes, "send a smaller message"));
                }
                PartialMessageTracer.reserve(ElementLimit.check(bytes, type.getDescriptorForType()));
                return type.getParserForType().parseFrom(bytes);
            } catch (RegistryException refusal) {
                return new Refused(refusal);
            } catch (InvalidProtocolBufferException malformed) {
                return new Refused(RegistryException.invalid(
                        "request",
                        String.valueOf(malformed.getMessage()),
                        "a " + type.getDescriptorForType().getFullName()));
            } catch (IOException failure) {
                return new Refused(RegistryException.invalid(
                        "request", String.valueOf(failure.getMessage()), "a message that can be decompressed"));
            }
        }

        @Override
        public InputStream stream(Object message) {
            return ((Message) message).toByteString().newInput();
        }
    }
}
