// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.rpc;

import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.roster.server.transport.grpc.PeerAddress;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/** Lets the calls of the cluster port know who calls: the address, and the subject of the certificate if there is one. Stateless. */
final class MemberPeer implements ServerInterceptor {

    private static final Context.Key<Attributes> CONNECTION = Context.key("connection");

    /** The caller of the present call, for people. */
    static String current() {
        Attributes connection = CONNECTION.get();
        if (connection == null) {
            return "unknown";
        }
        String address = PeerAddress.of(connection).address();
        SSLSession session = connection.get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
        try {
            return session == null
                    ? address
                    : address + " (" + session.getPeerPrincipal().getName() + ')';
        } catch (SSLPeerUnverifiedException none) {
            return address;
        }
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        return Contexts.interceptCall(
                Context.current().withValue(CONNECTION, call.getAttributes()), call, headers, next);
    }
}
