// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.grpc;

import io.grpc.Attributes;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ServerCall;

/** A call with an attribute that does not apply to its whole connection. */
final class AttributedCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
    private final Attributes attributes;

    <T> AttributedCall(ServerCall<Q, R> call, Attributes.Key<T> key, T value) {
        super(call);
        this.attributes = call.getAttributes().toBuilder().set(key, value).build();
    }

    @Override
    public Attributes getAttributes() {
        return attributes;
    }
}
