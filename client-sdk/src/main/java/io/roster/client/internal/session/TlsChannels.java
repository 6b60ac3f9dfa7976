// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.session;

import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.grpc.netty.NettySslContextChannelCredentials;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslProvider;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509KeyManager;
import javax.net.ssl.X509TrustManager;

/**
 * Opens channels with the TLS of the JDK. gRPC would prefer its native library, which crashes the JVM on musl
 * (grpc-java#11660). Each channel gets its own context, because a resumed TLS session would keep a former certificate.
 * Any thread.
 */
public final class TlsChannels implements ChannelFactory {

    private final Consumer<SslContextBuilder> certificates;

    private TlsChannels(Consumer<SslContextBuilder> certificates) {
        this.certificates = certificates;
    }

    /** Trusts the CAs of the JDK. */
    public static TlsChannels withTrustStore() {
        return new TlsChannels(context -> {});
    }

    /** Trusts these CAs. */
    static TlsChannels of(X509Certificate[] authorities) {
        return new TlsChannels(context -> context.trustManager(authorities));
    }

    /** Also presents a certificate. */
    static TlsChannels of(X509Certificate[] chain, PrivateKey key, X509Certificate[] authorities) {
        return new TlsChannels(context -> context.trustManager(authorities).keyManager(key, chain));
    }

    /** Uses the first X.509 manager of each array, as the JDK does. */
    public static TlsChannels of(KeyManager[] keys, TrustManager[] trust) {
        return new TlsChannels(context -> {
            context.trustManager(new FixedTrustManagerFactory(first(X509TrustManager.class, trust)
                    .orElseThrow(() -> new IllegalArgumentException("there is no X509TrustManager"))));
            first(X509KeyManager.class, keys).ifPresent(context::keyManager);
        });
    }

    /**
     * Checks the certificates. Netty's thread-local values would keep the application's class loader for as long as the
     * calling thread lives (grpc-java#6692), so this runs on a thread of its own.
     *
     * @throws IllegalArgumentException if they cannot be used
     */
    public TlsChannels checked() {
        try {
            CompletableFuture.runAsync(this::context, task -> new Thread(task, "roster-tls-check").start())
                    .join();
            return this;
        } catch (CompletionException failure) {
            Throwable cause = failure.getCause();
            throw new IllegalArgumentException(cause == null ? null : cause.getMessage(), cause);
        }
    }

    @Override
    public ManagedChannel open(ServerAddress address) {
        return ChannelFactory.secured(NettySslContextChannelCredentials.create(context()))
                .open(address);
    }

    private SslContext context() {
        SslContextBuilder context = GrpcSslContexts.configure(SslContextBuilder.forClient(), SslProvider.JDK);
        certificates.accept(context);
        try {
            return context.build();
        } catch (SSLException unusable) {
            throw new IllegalArgumentException(unusable.getMessage(), unusable);
        }
    }

    private static <T> Optional<T> first(Class<T> type, Object[] managers) {
        return Arrays.stream(managers).filter(type::isInstance).map(type::cast).findFirst();
    }
}
