// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.Status;
import io.roster.proto.v1.AuthGrpc;
import io.roster.server.transport.grpc.ProtectedService;
import java.util.function.BooleanSupplier;

/** Rejects new calls while a server sends its clients away, because its lists would be wrong. Thread: any. */
record DismissalGate(BooleanSupplier isDismissing) implements ServerInterceptor {

    private static final Status REJECTION = Status.UNAVAILABLE.withDescription(
            "this server was removed from its cluster, or lacks the cluster's durable data; use another one");

    /** The service behind this gate. Logins stay open, so that operators can ask the server what is wrong. */
    ProtectedService around(ProtectedService service) {
        return service.definition().getServiceDescriptor().getName().equals(AuthGrpc.SERVICE_NAME)
                ? service
                : new ProtectedService(
                        ServerInterceptors.intercept(service.definition(), this),
                        service.permission(),
                        service.ofOpenStreams(),
                        service.ofClients());
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        if (!isDismissing.getAsBoolean()) {
            return next.startCall(call, headers);
        }
        call.close(REJECTION, new Metadata());
        return new ServerCall.Listener<>() {};
    }
}
