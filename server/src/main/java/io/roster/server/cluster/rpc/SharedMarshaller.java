// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.rpc;

import com.google.protobuf.Message;
import io.grpc.BindableService;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.roster.server.transport.grpc.EncodedMessage;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/** Encodes a message once that is sent to several members in succession. Thread: any. */
final class SharedMarshaller<T extends Message> implements MethodDescriptor.Marshaller<T> {

    private final MethodDescriptor.Marshaller<T> plain;
    private volatile @Nullable Encoded<T> last;

    private record Encoded<T>(T message, EncodedMessage bytes) {}

    private SharedMarshaller(MethodDescriptor.Marshaller<T> plain) {
        this.plain = plain;
    }

    /** A service whose responses are encoded in this way if they have this type. */
    static <T extends Message> ServerServiceDefinition of(BindableService service, Class<T> response) {
        ServerServiceDefinition definition = service.bindService();
        ServiceDescriptor.Builder descriptor =
                ServiceDescriptor.newBuilder(definition.getServiceDescriptor().getName());
        var methods = definition.getMethods().stream()
                .map(method -> shared(method, response))
                .toList();
        methods.forEach(method -> descriptor.addMethod(method.getMethodDescriptor()));
        ServerServiceDefinition.Builder shared = ServerServiceDefinition.builder(descriptor.build());
        methods.forEach(shared::addMethod);
        return shared.build();
    }

    @SuppressWarnings("unchecked") // The type of the responses is checked.
    private static <Q, R, T extends Message> ServerMethodDefinition<Q, R> shared(
            ServerMethodDefinition<Q, R> method, Class<T> response) {
        MethodDescriptor<Q, R> descriptor = method.getMethodDescriptor();
        if (!(descriptor.getResponseMarshaller() instanceof MethodDescriptor.ReflectableMarshaller<R> marshaller)
                || marshaller.getMessageClass() != response) {
            return method;
        }
        var shared = new SharedMarshaller<>((MethodDescriptor.Marshaller<T>) marshaller);
        return ServerMethodDefinition.create(
                descriptor.toBuilder()
                        .setResponseMarshaller((MethodDescriptor.Marshaller<R>) shared)
                        .build(),
                method.getServerCallHandler());
    }

    @Override
    public InputStream stream(T message) {
        Encoded<T> encoded = last;
        if (encoded == null || encoded.message() != message) {
            encoded = new Encoded<>(message, EncodedMessage.of(message.toByteArray()));
            last = encoded;
        }
        return encoded.bytes().stream();
    }

    @Override
    public T parse(InputStream stream) {
        return plain.parse(stream);
    }
}
