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
import io.roster.server.transport.StaleReads;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** Warns once if a response says that it may be stale. Thread: any. */
final class StaleWarning implements ClientInterceptor {

    private final Consumer<String> warn;
    private final AtomicBoolean hasWarned = new AtomicBoolean();

    StaleWarning(Consumer<String> warn) {
        this.warn = warn;
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
            @Override
            public void start(Listener<R> responses, Metadata headers) {
                super.start(warning(responses), headers);
            }
        };
    }

    private <R> ClientCall.Listener<R> warning(ClientCall.Listener<R> responses) {
        return new SimpleForwardingClientCallListener<>(responses) {
            @Override
            public void onClose(Status status, Metadata trailers) {
                if (Boolean.parseBoolean(trailers.get(StaleReads.TRAILER)) && hasWarned.compareAndSet(false, true)) {
                    warn.accept("this may be stale: the server has no quorum, or has not caught up with the leader");
                }
                super.onClose(status, trailers);
            }
        };
    }
}
