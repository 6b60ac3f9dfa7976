// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.grpc;

import com.google.protobuf.Any;
import com.google.rpc.BadRequest;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.roster.server.outcome.RegistryException;
import java.util.Objects;

/** Translates errors of the registry to gRPC statuses, for all gRPC APIs. */
public final class GrpcErrors {

    private GrpcErrors() {}

    /**
     * Translates a refusal to the status of a call. A BadRequest detail contains the invalid field; a trailer contains
     * the retry time (gRFC A6).
     */
    public static StatusRuntimeException status(RegistryException refusal) {
        return StatusProto.toStatusRuntimeException(message(refusal), RetryPushback.of(refusal.retryAfterMs()));
    }

    /** The same with the refusal as the cause of the status. gRPC does not send it; calls over HTTP read it. */
    public static StatusException statusWithCause(RegistryException refusal) {
        return StatusProto.toStatusException(message(refusal), RetryPushback.of(refusal.retryAfterMs()), refusal);
    }

    private static com.google.rpc.Status message(RegistryException refusal) {
        com.google.rpc.Status.Builder status = com.google.rpc.Status.newBuilder()
                .setCode(Status.Code.valueOf(refusal.code().name()).value())
                .setMessage(refusal.text());
        if (!refusal.field().isEmpty()) {
            status.addDetails(Any.pack(BadRequest.newBuilder()
                    .addFieldViolations(BadRequest.FieldViolation.newBuilder()
                            .setField(refusal.field())
                            .setDescription(refusal.text()))
                    .build()));
        }
        return status.build();
    }

    /** Ends a call with a refusal. */
    static void close(ServerCall<?, ?> call, RegistryException refusal) {
        StatusRuntimeException status = status(refusal);
        call.close(status.getStatus(), Objects.requireNonNullElseGet(status.getTrailers(), Metadata::new));
    }
}
