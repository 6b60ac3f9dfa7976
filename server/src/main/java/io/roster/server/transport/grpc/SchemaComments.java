// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.grpc;

import com.google.common.base.Suppliers;
import com.google.common.io.Resources;
import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.DescriptorProtos.SourceCodeInfo;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.reflection.v1.FileDescriptorResponse;
import io.grpc.reflection.v1.ServerReflectionResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.function.Supplier;

/**
 * Adds the comments of the API's proto files to the responses of reflection, so that {@code grpcurl describe} shows
 * them. The descriptors in generated classes have none. Thread: any.
 */
final class SchemaComments implements ServerInterceptor {

    private static final String RESOURCE = "/roster/v1/comments.desc";

    /** Loaded from the jar at the first use, like a class, because most servers never get such a call. */
    private final Supplier<List<FileComments>> files = Suppliers.memoize(SchemaComments::load);

    /**
     * Two encoded fields of a file's descriptor. An encoded descriptor begins with its name, and appending a field
     * sets it, so a response needs no parsing.
     */
    private record FileComments(ByteString name, ByteString comments) {

        static FileComments of(FileDescriptorProto file) {
            SourceCodeInfo.Builder comments = SourceCodeInfo.newBuilder();
            file.getSourceCodeInfo().getLocationList().stream()
                    .filter(location -> location.hasLeadingComments() || location.hasTrailingComments())
                    .forEach(comments::addLocation);
            return new FileComments(
                    FileDescriptorProto.newBuilder()
                            .setName(file.getName())
                            .build()
                            .toByteString(),
                    FileDescriptorProto.newBuilder()
                            .setSourceCodeInfo(comments)
                            .build()
                            .toByteString());
        }
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        ServerCall<Q, R> commented = new SimpleForwardingServerCall<>(call) {
            @Override
            @SuppressWarnings("unchecked") // gRPC serves both versions of the protocol with the classes of v1.
            public void sendMessage(R response) {
                super.sendMessage((R) withComments((ServerReflectionResponse) response));
            }
        };
        return next.startCall(commented, headers);
    }

    private ServerReflectionResponse withComments(ServerReflectionResponse response) {
        if (!response.hasFileDescriptorResponse()) {
            return response;
        }
        FileDescriptorResponse.Builder commented = FileDescriptorResponse.newBuilder();
        for (ByteString file : response.getFileDescriptorResponse().getFileDescriptorProtoList()) {
            commented.addFileDescriptorProto(file.concat(commentsOf(file)));
        }
        return response.toBuilder().setFileDescriptorResponse(commented).build();
    }

    private ByteString commentsOf(ByteString file) {
        return files.get().stream()
                .filter(known -> file.startsWith(known.name()))
                .map(FileComments::comments)
                .findFirst()
                .orElse(ByteString.EMPTY);
    }

    private static List<FileComments> load() {
        try {
            byte[] descriptors = Resources.toByteArray(Resources.getResource(SchemaComments.class, RESOURCE));
            return FileDescriptorSet.parseFrom(descriptors).getFileList().stream()
                    .map(FileComments::of)
                    .toList();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
