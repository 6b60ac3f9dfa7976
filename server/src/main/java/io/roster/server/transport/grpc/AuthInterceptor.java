// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.grpc;

import io.grpc.Attributes;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.AccessControl;
import io.roster.server.security.Caller;
import io.roster.server.security.Credentials;
import io.roster.server.security.Permission;
import io.roster.server.security.Principal;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates the caller of each call by the token in its metadata or the certificate of its connection, and
 * authorizes the call. Only installed when authentication is on. Thread: any.
 */
final class AuthInterceptor implements ServerInterceptor {

    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    private final AccessControl access;
    private final Permission permission;

    AuthInterceptor(AccessControl access, Permission permission) {
        this.access = access;
        this.permission = permission;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        if (permission == Permission.NONE) {
            return next.startCall(call, headers);
        }
        String method = call.getMethodDescriptor().getFullMethodName();
        Principal principal;
        try {
            principal = principal(call.getAttributes(), headers, method);
            Caller caller = access.caller(
                    principal, PeerAddress.of(call.getAttributes()).address());
            access.authorizeCall(caller, permission, method);
        } catch (RegistryException refusal) {
            call.close(
                    Status.fromCode(Status.Code.valueOf(refusal.code().name())).withDescription(refusal.getMessage()),
                    new Metadata());
            return new ServerCall.Listener<>() {};
        }
        return next.startCall(principal == null ? call : new Authenticated<>(call, principal), headers);
    }

    private @Nullable Principal principal(Attributes call, Metadata headers, String method) {
        String token = Credentials.bearer(headers.get(AUTHORIZATION));
        if (token == null) {
            X509Certificate certificate = certificate(call.get(Grpc.TRANSPORT_ATTR_SSL_SESSION));
            return certificate == null ? null : access.authenticateCertificate(certificate);
        }
        try {
            return access.authenticateToken(token);
        } catch (RegistryException refusal) {
            access.auditUnknownCredentials(PeerAddress.of(call).address(), method, refusal);
            throw refusal;
        }
    }

    private static @Nullable X509Certificate certificate(@Nullable SSLSession session) {
        if (session == null) {
            return null;
        }
        try {
            Certificate[] chain = session.getPeerCertificates();
            return chain.length > 0 && chain[0] instanceof X509Certificate certificate ? certificate : null;
        } catch (SSLPeerUnverifiedException none) {
            return null;
        }
    }

    /** A call whose caller is known. */
    private static final class Authenticated<Q, R> extends SimpleForwardingServerCall<Q, R> {

        private final Attributes attributes;

        Authenticated(ServerCall<Q, R> call, Principal principal) {
            super(call);
            this.attributes = call.getAttributes().toBuilder()
                    .set(CallerAttributes.PRINCIPAL, principal)
                    .build();
        }

        @Override
        public Attributes getAttributes() {
            return attributes;
        }
    }
}
