// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.grpc;

import io.grpc.MethodDescriptor;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import java.util.ArrayList;
import java.util.List;

/**
 * Builds a gRPC service with other marshallers than the generated code has. Reflection still shows the generated
 * schema. Used by one thread.
 */
public final class GrpcServiceBuilder {

    private final ServiceDescriptor.Builder descriptor;
    private final List<ServerMethodDefinition<?, ?>> bindings = new ArrayList<>();

    public GrpcServiceBuilder(ServiceDescriptor generated) {
        this.descriptor =
                ServiceDescriptor.newBuilder(generated.getName()).setSchemaDescriptor(generated.getSchemaDescriptor());
    }

    public <Q, R> GrpcServiceBuilder add(MethodDescriptor<Q, R> method, ServerCallHandler<Q, R> handler) {
        descriptor.addMethod(method);
        bindings.add(ServerMethodDefinition.create(method, handler));
        return this;
    }

    public ServerServiceDefinition build() {
        ServerServiceDefinition.Builder definition = ServerServiceDefinition.builder(descriptor.build());
        bindings.forEach(definition::addMethod);
        return definition.build();
    }
}
