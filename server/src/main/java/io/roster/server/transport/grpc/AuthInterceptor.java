// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.grpc;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.AccessControl;
import io.roster.server.security.RejectedClients;
import io.roster.server.security.authentication.Credentials;
import io.roster.server.security.principal.Caller;
import io.roster.server.security.principal.Permission;
import io.roster.server.security.principal.Principal;
import io.roster.server.transport.netty.Connections;
import java.security.cert.X509Certificate;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates the caller of each call by the token in its metadata or the certificate of its connection, and
 * authorizes the call. Only installed when authentication is on. Thread: any.
 */
record AuthInterceptor(AccessControl access, ProtectedService service) implements ServerInterceptor {

    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        if (service.permission() == Permission.NONE) {
            return next.startCall(call, headers);
        }
        String method = call.getMethodDescriptor().getFullMethodName();
        Principal principal;
        try {
            principal = principal(call.getAttributes(), headers, method);
            Caller caller = access.caller(
                    principal, PeerAddress.of(call.getAttributes()).address());
            access.authorizeCall(caller, service.permission(), method);
        } catch (RegistryException refusal) {
            if (RejectedClients.NATIVE_CALLS.contains(method)) {
                access.rejected()
                        .onResult(
                                access.caller(
                                        null,
                                        PeerAddress.of(call.getAttributes()).address()),
                                null,
                                refusal);
            }
            GrpcErrors.close(call, refusal);
            return new ServerCall.Listener<>() {};
        }
        if (principal == null) {
            return next.startCall(call, headers);
        }
        ServerCall<Q, R> known = new AttributedCall<>(call, CallerAttributes.PRINCIPAL, principal);
        boolean isStream = call.getMethodDescriptor().getType() != MethodDescriptor.MethodType.UNARY;
        return next.startCall(isStream ? new AttributedCall<>(known, CallerAttributes.ACCESS, access) : known, headers);
    }

    private @Nullable Principal principal(Attributes call, Metadata headers, String method) {
        String token = Credentials.bearer(headers.get(AUTHORIZATION));
        if (token == null || token.equals(Credentials.PLACEHOLDER)) {
            X509Certificate certificate = Connections.certificate(call.get(Grpc.TRANSPORT_ATTR_SSL_SESSION));
            Principal certified =
                    certificate == null ? null : access.authenticator().authenticateCertificate(certificate);
            return certified == null && service.ofClients().contains(method)
                    ? access.anonymous().admit(token, PeerAddress.of(call).address())
                    : certified;
        }
        Principal outdated = service.ofOpenStreams().contains(method)
                ? access.authenticator().outdatedLogin(token)
                : null;
        return outdated != null
                ? outdated
                : access.authenticator()
                        .authenticateToken(token, PeerAddress.of(call).address(), method);
    }
}
