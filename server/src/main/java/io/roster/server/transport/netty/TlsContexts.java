// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.netty;

import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.netty.handler.ssl.ClientAuth;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SupportedCipherSuiteFilter;
import io.roster.server.security.tls.ServerTls;
import java.io.IOException;
import javax.net.ssl.X509ExtendedTrustManager;

/** The TLS configuration of the ports in the form that Netty needs. Thread: any. */
public final class TlsContexts {

    private TlsContexts() {}

    /** For HTTP/1.1. */
    public static SslContext forHttp(ServerTls tls) throws IOException {
        return build(SslContextBuilder.forServer(tls.keys()), tls);
    }

    /** For gRPC, which negotiates HTTP/2. */
    public static SslContext forGrpc(ServerTls tls) throws IOException {
        return build(GrpcSslContexts.configure(SslContextBuilder.forServer(tls.keys())), tls);
    }

    private static SslContext build(SslContextBuilder context, ServerTls tls) throws IOException {
        ClientAuth clientAuth = switch (tls.clientAuth()) {
            case NONE -> ClientAuth.NONE;
            case OPTIONAL -> ClientAuth.OPTIONAL;
            case REQUIRED -> ClientAuth.REQUIRE;
        };
        context.protocols(ServerTls.PROTOCOLS)
                .ciphers(ServerTls.CIPHERS, SupportedCipherSuiteFilter.INSTANCE)
                .clientAuth(clientAuth);
        X509ExtendedTrustManager trust = tls.trust();
        return (trust == null ? context : context.trustManager(trust)).build();
    }
}
