// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.api;

import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.roster.server.client.PrincipalUsages;
import io.roster.server.config.ReadIndex;
import io.roster.server.outcome.Futures;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.AccessControl;
import io.roster.server.security.principal.Caller;
import io.roster.server.transport.grpc.CallerAttributes;
import io.roster.server.transport.grpc.GrpcErrors;
import io.roster.server.transport.grpc.GrpcServiceBuilder;
import io.roster.server.transport.grpc.OutboundMarshaller;
import io.roster.server.worker.Lane;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Builds a service of the native protocol. Each unary call counts to the requests of its caller. What its body throws, or its
 * future fails with, becomes the status of the call. Used by one thread; the calls run on any.
 */
public final class UnaryMethods {

    private static final Logger log = LoggerFactory.getLogger(UnaryMethods.class);

    private final AccessControl access;
    private final PrincipalUsages usages;
    private final ReadIndex readIndex;
    private final GrpcServiceBuilder service;

    public UnaryMethods(
            AccessControl access, PrincipalUsages usages, ReadIndex readIndex, ServiceDescriptor generated) {
        this.access = access;
        this.usages = usages;
        this.readIndex = readIndex;
        this.service = new GrpcServiceBuilder(generated);
    }

    /** The service, to add streams and to build it. */
    public GrpcServiceBuilder service() {
        return service;
    }

    /** Adds a call that returns its response. */
    public <Q, R> void now(MethodDescriptor<Q, R> method, BiFunction<Q, Caller, R> body) {
        later(method, (request, caller) -> CompletableFuture.completedFuture(body.apply(request, caller)));
    }

    /** Adds a call whose response is empty. */
    public <Q, R> void empty(MethodDescriptor<Q, R> method, BiFunction<Q, Caller, CompletableFuture<?>> body) {
        R empty = OutboundMarshaller.emptyResponse(method);
        later(method, (request, caller) -> body.apply(request, caller).thenApply(done -> empty));
    }

    /** Adds a call that takes long: it runs in a lane, within its caller's share. */
    public <Q, R> void slow(
            MethodDescriptor<Q, R> method, Lane lane, BiFunction<Q, Caller, CompletableFuture<R>> body) {
        later(
                method,
                (request, caller) -> CompletableFuture.completedFuture(request)
                        .thenComposeAsync(same -> body.apply(same, caller), lane.of(caller.budgetName())));
    }

    /** Adds a call that waits for other threads or servers. */
    public <Q, R> void waiting(MethodDescriptor<Q, R> method, Lane lane, BiFunction<Q, Caller, R> body) {
        slow(method, lane, (request, caller) -> CompletableFuture.completedFuture(body.apply(request, caller)));
    }

    /** Adds a call whose response comes later. */
    public <Q, R> void later(MethodDescriptor<Q, R> method, BiFunction<Q, Caller, CompletableFuture<R>> body) {
        service.add(method, (call, headers) -> {
            Caller caller = CallerAttributes.of(access, call.getAttributes());
            StaleMarker<Q, R> marked = new StaleMarker<>(call);
            return ServerCalls.<Q, R>asyncUnaryCall((request, response) -> {
                        try {
                            usages.countRequest(caller.authenticatedName());

                            CompletableFuture<R> result;
                            if (CallConsistency.needsCurrentData(method, request)) {
                                result = readIndex
                                        .whenCurrent()
                                        .thenRun(marked::confirm)
                                        .thenCompose(current -> body.apply(request, caller));
                            } else if (CallConsistency.prefersCurrentData(method)) {
                                result = readIndex
                                        .beforeRead()
                                        .thenAccept(marked::markIf)
                                        .thenCompose(waited -> body.apply(request, caller));
                            } else {
                                marked.markIf(method.isSafe() && readIndex.mayBeStale());
                                result = body.apply(request, caller);
                            }
                            var unused = result.whenComplete((message, failure) -> answer(response, message, failure));
                        } catch (RuntimeException | Error failure) {
                            fail(response, failure);
                        }
                    })
                    .startCall(marked, headers);
        });
    }

    private static <R> void answer(StreamObserver<R> call, R message, @Nullable Throwable failure) {
        try {
            Futures.rethrow(failure);
            call.onNext(message);
            call.onCompleted();
        } catch (RuntimeException | Error unanswered) {
            // The future would keep an error to itself, and the caller would get no answer.
            fail(call, unanswered);
        }
    }

    private static void fail(StreamObserver<?> call, Throwable failure) {
        if (failure instanceof RegistryException refusal) {
            call.onError(GrpcErrors.statusWithCause(refusal));
        } else {
            log.error("a call failed", failure);
            call.onError(GrpcErrors.statusWithCause(RegistryException.serverFailed()));
        }
    }
}
