// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.grpc;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.rpc.ErrorDetailsProto;
import com.google.rpc.StatusProto;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.protobuf.ProtoFileDescriptorSupplier;
import io.grpc.protobuf.services.ProtoReflectionService;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import java.util.List;
import java.util.stream.Stream;

/**
 * The reflection services, with which tools read the schemas of all services. They also know the types of the error
 * details, so that tools can show the details of a refusal.
 */
final class ReflectionServices {

    private ReflectionServices() {}

    static List<ServerServiceDefinition> definitions() {
        SchemaComments comments = new SchemaComments();
        return Stream.of(withErrorDetails(ProtoReflectionServiceV1.newInstance().bindService()), v1Alpha())
                .map(service -> ServerInterceptors.intercept(service, comments))
                .toList();
    }

    /** Older tools use this version of the protocol; gRPC marks it as deprecated. */
    @SuppressWarnings("deprecation")
    private static ServerServiceDefinition v1Alpha() {
        return ProtoReflectionService.newInstance().bindService();
    }

    /**
     * Reflection finds only the files of services and the files that these import. No service imports the error
     * details, because errors contain them as {@code google.protobuf.Any}. So this service gets a file that imports
     * them together with its own schema.
     */
    private static ServerServiceDefinition withErrorDetails(ServerServiceDefinition reflection) {
        ServiceDescriptor service = reflection.getServiceDescriptor();
        if (!(service.getSchemaDescriptor() instanceof ProtoFileDescriptorSupplier own)) {
            return reflection;
        }
        FileDescriptor file = importing(
                "roster/reflection.proto",
                own.getFileDescriptor(),
                StatusProto.getDescriptor(),
                ErrorDetailsProto.getDescriptor());
        ServiceDescriptor.Builder descriptor = ServiceDescriptor.newBuilder(service.getName())
                .setSchemaDescriptor((ProtoFileDescriptorSupplier) () -> file);
        service.getMethods().forEach(descriptor::addMethod);
        ServerServiceDefinition.Builder definition = ServerServiceDefinition.builder(descriptor.build());
        reflection.getMethods().forEach(definition::addMethod);
        return definition.build();
    }

    private static FileDescriptor importing(String name, FileDescriptor... files) {
        FileDescriptorProto.Builder file =
                FileDescriptorProto.newBuilder().setName(name).setSyntax("proto3");
        for (FileDescriptor imported : files) {
            file.addDependency(imported.getName());
        }
        try {
            return FileDescriptor.buildFrom(file.build(), files);
        } catch (Descriptors.DescriptorValidationException invalid) {
            throw new IllegalStateException(name + " is invalid", invalid);
        }
    }
}
