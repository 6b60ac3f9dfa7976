// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.grpc;

import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.roster.server.transport.TrustedProxies;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;

/** Gives a call from a trusted proxy the client address in its metadata, before anything uses it. Thread: any. */
record ForwardedCalls(TrustedProxies proxies) implements ServerInterceptor {
    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        InetSocketAddress peer = GrpcConnection.of(call.getAttributes()).client();
        InetSocketAddress client = peer == null ? null : proxies.clientOf(peer, name -> values(headers, name));
        if (client == null || client.equals(peer)) {
            return next.startCall(call, headers);
        }
        return next.startCall(new AttributedCall<>(call, Grpc.TRANSPORT_ATTR_REMOTE_ADDR, client), headers);
    }

    private static Iterable<String> values(Metadata headers, String name) {
        return Objects.requireNonNullElse(
                headers.getAll(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER)), List.of());
    }
}
