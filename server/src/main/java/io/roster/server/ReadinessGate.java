// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Rejects requests with a retryable error while a member starts, lacks its durable data, or is removed. Clients would
 * believe its "not found", its "denied" and its lists, so the gate comes before authentication. Only health checks
 * pass, and what an operator needs to find the cause. Thread: any.
 *
 * @param reason the text of the error
 */
record ReadinessGate(BooleanSupplier isClosed, Supplier<String> reason) implements ServerInterceptor {

    private static final Set<String> OPEN_PATHS = Set.of(
            "/roster.v1.Auth/Login", "/roster.v1.Operator/GetServer", "/roster.v1.Operator/ListMembers", "/metrics");

    private static final List<String> GRPC_OWN = List.of("/grpc.health.", "/grpc.reflection.");

    /** Whether the route or the gRPC method with this path responds while the gate is closed. */
    static boolean lets(String path) {
        return OPEN_PATHS.contains(path) || GRPC_OWN.stream().anyMatch(path::startsWith);
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        if (!isClosed.getAsBoolean() || lets('/' + call.getMethodDescriptor().getFullMethodName())) {
            return next.startCall(call, headers);
        }
        call.close(Status.UNAVAILABLE.withDescription(reason.get()), new Metadata());
        return new ServerCall.Listener<>() {};
    }
}
