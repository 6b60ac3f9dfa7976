// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.rpc;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors.CheckedForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusException;

/**
 * Lets a call fail with UNAVAILABLE if it begins while another thread calls {@code ManagedChannel.enterIdle}. In that
 * race, grpc-java 1.86 throws "Resolution is pending" from the call's start, where no caller expects an exception.
 * Stateless; thread: any.
 */
final class IdleRaceGuard implements ClientInterceptor {

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        return new CheckedForwardingClientCall<>(next.newCall(method, options)) {
            @Override
            protected void checkedStart(Listener<A> listener, Metadata headers) throws StatusException {
                try {
                    delegate().start(listener, headers);
                } catch (IllegalStateException idle) {
                    throw Status.UNAVAILABLE
                            .withDescription("the connection is being replaced")
                            .withCause(idle)
                            .asException();
                }
            }
        };
    }
}
