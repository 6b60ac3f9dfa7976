// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.wire;

import io.grpc.Metadata;
import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.ChannelPipeline;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** The TLS settings and the access token of the clients. Immutable. */
public final class Security {

    /** Plain text without a token. */
    public static final Security NONE = new Security(null, null, "");

    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    private final @Nullable SslContext grpc;
    private final @Nullable SslContext http;
    private final String token;

    private Security(@Nullable SslContext grpc, @Nullable SslContext http, String token) {
        this.grpc = grpc;
        this.http = http;
        this.token = token;
    }

    /**
     * Creates the settings.
     *
     * @param authority the trusted certificate authorities, PEM, or null for plain text
     * @param token the access token, or empty for none
     * @throws IllegalArgumentException if the file contains no certificates
     * @throws SSLException if the certificates cannot be used
     */
    public static Security of(@Nullable Path authority, String token) throws SSLException {
        if (authority == null) {
            return new Security(null, null, token);
        }
        return new Security(
                GrpcSslContexts.forClient().trustManager(authority.toFile()).build(),
                SslContextBuilder.forClient().trustManager(authority.toFile()).build(),
                token);
    }

    /**
     * The settings for the protocols over gRPC.
     *
     * @param tls null for plain text
     */
    public static Security forGrpc(@Nullable SslContext tls, String token) {
        return new Security(tls, null, token);
    }

    /** The access token, or empty if there is none. */
    String token() {
        return token;
    }

    void applyTo(NettyChannelBuilder channel) {
        if (grpc == null) {
            channel.usePlaintext();
        } else {
            channel.sslContext(grpc);
        }
    }

    /** Adds TLS to a pipeline. The handler that counts the network traffic must come first. */
    void applyTo(ChannelPipeline pipeline, InetSocketAddress server) {
        if (http != null) {
            pipeline.addLast(http.newHandler(pipeline.channel().alloc(), server.getHostString(), server.getPort()));
        }
    }

    /** New headers for one call. */
    Metadata headers() {
        Metadata headers = new Metadata();
        if (!token.isEmpty()) {
            headers.put(AUTHORIZATION, "Bearer " + token);
        }
        return headers;
    }
}
