// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.rpc;

import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.netty.handler.ssl.ClientAuth;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.roster.server.security.tls.ServerTls;
import java.io.IOException;

/** TLS 1.3 between the servers of a cluster: both sides present a certificate. Stateless; thread: any. */
final class ClusterTls {

    private static final String PROTOCOL = "TLSv1.3";

    private ClusterTls() {}

    /** For the calls that this server receives. */
    static SslContext server(ServerTls tls) throws IOException {
        return GrpcSslContexts.configure(SslContextBuilder.forServer(tls.keys()))
                .protocols(PROTOCOL)
                .clientAuth(ClientAuth.REQUIRE)
                .trustManager(tls.trust())
                .build();
    }

    /** For the calls that this server makes. The certificate must name the host of the called server. */
    static SslContext client(ServerTls tls) throws IOException {
        return GrpcSslContexts.forClient()
                .protocols(PROTOCOL)
                .keyManager(tls.keys())
                .trustManager(tls.trust())
                .build();
    }
}
