// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.netty;

import com.google.common.net.InetAddresses;
import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandlerContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.ApplicationProtocolConfig;
import io.grpc.netty.shaded.io.netty.handler.ssl.ApplicationProtocolNames;
import io.grpc.netty.shaded.io.netty.handler.ssl.ClientAuth;
import io.grpc.netty.shaded.io.netty.handler.ssl.OptionalSslHandler;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SupportedCipherSuiteFilter;
import io.roster.server.security.tls.ServerTls;
import io.roster.server.transport.PlainTextClients;
import java.io.IOException;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/** The TLS configuration of the ports in the form that Netty needs. Thread: any. */
public final class TlsContexts {

    private TlsContexts() {}

    /** For the main port. A client that can speak both gets HTTP/1.1. */
    public static SslContext forHttp(ServerTls tls) throws IOException {
        return build(
                SslContextBuilder.forServer(tls.keys())
                        .applicationProtocolConfig(new ApplicationProtocolConfig(
                                ApplicationProtocolConfig.Protocol.ALPN,
                                ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                                ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                                ApplicationProtocolNames.HTTP_1_1,
                                ApplicationProtocolNames.HTTP_2)),
                tls);
    }

    /**
     * The first handler of a connection.
     *
     * @param plainText null if clients must use TLS
     */
    public static ChannelHandler handler(SslContext tls, @Nullable PlainTextClients plainText, Channel connection) {
        if (plainText == null) {
            return tls.newHandler(connection.alloc());
        }
        return new OptionalSslHandler(tls) {
            @Override
            protected @Nullable ChannelHandler newNonSslHandler(ChannelHandlerContext context) {
                String host = InetAddresses.toAddrString(
                        Connections.client(connection).getAddress());
                plainText.onConnect(host);
                var unused = connection.closeFuture().addListener(end -> plainText.onDisconnect(host));
                return null;
            }
        };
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
