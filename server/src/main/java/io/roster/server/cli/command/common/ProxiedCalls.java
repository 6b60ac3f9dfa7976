// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.common;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Sends gRPC calls to the sub-path of a proxy, and names the cause if they do not reach the server. Thread: any.
 *
 * @param probe see {@link HttpChannel#probe}
 */
record ProxiedCalls(String path, @Nullable Status probe, ClientKeys keys) implements ClientInterceptor {

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        // gRPC adds the first slash.
        String name = (path + '/' + method.getFullMethodName()).substring(1);
        return new SimpleForwardingClientCall<>(
                next.newCall(method.toBuilder().setFullMethodName(name).build(), options)) {
            @Override
            public void start(Listener<R> responses, Metadata headers) {
                super.start(explaining(responses), headers);
            }
        };
    }

    private <R> ClientCall.Listener<R> explaining(ClientCall.Listener<R> responses) {
        return new SimpleForwardingClientCallListener<>(responses) {
            private boolean hasReachedServer;

            @Override
            public void onHeaders(Metadata headers) {
                hasReachedServer = true;
                super.onHeaders(headers);
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
                super.onClose(hasReachedServer ? status : explained(status), trailers);
            }
        };
    }

    /** gRPC has no codes for the failures of its transport, only these descriptions. */
    private Status explained(Status status) {
        String text = String.valueOf(status.getDescription()).split("\n", 2)[0];
        boolean isFromTransport =
                status.getCause() != null || text.matches("(HTTP status code|Network closed|Failed ALPN|RST_STREAM).*");
        boolean hasWrongPath = text.matches("Method not found: .*/roster\\.v1\\..*");
        String advice = keys.advice();
        if (probe == null && isFromTransport && advice != null) {
            return Status.UNAVAILABLE.withCause(new IOException(advice));
        }
        if (probe == null || !(isFromTransport || hasWrongPath)) {
            return status;
        }
        String cause = probe.isOk()
                ? "HTTP/1.1 works, but this command needs gRPC: " + text + "; a proxy must forward HTTP/2"
                        + (path.isEmpty() ? "" : " and remove " + path) + ", see proxies.md"
                : probe.getDescription();
        return Status.UNAVAILABLE.withCause(new IOException(cause));
    }
}
