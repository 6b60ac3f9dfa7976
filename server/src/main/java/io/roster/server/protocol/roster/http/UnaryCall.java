// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.http;

import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.roster.server.transport.StaleReads;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A unary call that did not come over gRPC. The method answers it from any thread, but only from one.
 *
 * @param <Q> the request
 * @param <R> the response
 */
final class UnaryCall<Q, R> extends ServerCall<Q, R> {

    private final MethodDescriptor<Q, R> method;
    private final Attributes attributes;
    private final Consumer<String> onStale;
    private final Consumer<R> onResponse;
    private final Consumer<MessageError> onFailure;
    private volatile @Nullable R response;

    /**
     * @param attributes name the caller
     * @param onStale gets the value of the header about stale reads before the answer, if there is one
     */
    UnaryCall(
            MethodDescriptor<Q, R> method,
            Attributes attributes,
            Consumer<String> onStale,
            Consumer<R> onResponse,
            Consumer<MessageError> onFailure) {
        this.method = method;
        this.attributes = attributes;
        this.onStale = onStale;
        this.onResponse = onResponse;
        this.onFailure = onFailure;
    }

    @Override
    public void request(int messages) {}

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public void sendMessage(R message) {
        response = message;
    }

    @Override
    public void close(Status status, Metadata trailers) {
        Optional.ofNullable(trailers.get(StaleReads.TRAILER)).ifPresent(onStale);
        if (status.isOk()) {
            onResponse.accept(Objects.requireNonNull(response, "a call without a response"));
        } else {
            onFailure.accept(MessageError.of(status, trailers));
        }
    }

    @Override
    public boolean isCancelled() {
        return false;
    }

    @Override
    public MethodDescriptor<Q, R> getMethodDescriptor() {
        return method;
    }

    @Override
    public Attributes getAttributes() {
        return attributes;
    }
}
