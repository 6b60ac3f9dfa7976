// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.call;

import io.grpc.MethodDescriptor;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.roster.server.protocol.ProtocolContext;
import io.roster.server.security.Caller;
import io.roster.server.transport.grpc.CallerAttributes;
import io.roster.server.transport.grpc.GrpcServiceBuilder;

/** Adds unary methods to a service. Each call counts to the requests of its caller. Thread: any. */
public final class UnaryMethods {

    private final ProtocolContext shared;

    public UnaryMethods(ProtocolContext shared) {
        this.shared = shared;
    }

    /** The body of a call. What it throws becomes the status of the call. */
    @FunctionalInterface
    public interface Body<Q, R> {
        void answer(Q request, StreamObserver<R> call, Caller caller);
    }

    public <Q, R> void add(GrpcServiceBuilder service, MethodDescriptor<Q, R> method, Body<Q, R> body) {
        service.add(method, (call, headers) -> {
            Caller caller = CallerAttributes.of(shared.access(), call.getAttributes());
            return ServerCalls.<Q, R>asyncUnaryCall((request, answer) -> UnaryReplies.guard(answer, () -> {
                        shared.clients().usages().countRequest(caller.authenticatedName());
                        body.answer(request, answer, caller);
                    }))
                    .startCall(call, headers);
        });
    }
}
