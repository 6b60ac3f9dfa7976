// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.client;

import ch.qos.logback.classic.Level;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.roster.server.cli.logging.Logging;
import io.roster.server.files.PrivateFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/**
 * Where a command finds a server.
 *
 * @param hostPort the main port or the gRPC port
 * @param trust null for plain text
 */
record ServerAddress(String hostPort, @Nullable TrustManagerFactory trust) {

    private static final Pattern FORM =
            Pattern.compile("(?:(https?)://|dns:///)?([\\w.-]+|\\[[\\w:.%]+])(?::([0-9]{1,5}))?(?:/|/nacos/?|/ui/?)?");

    /** Reads an address as people write it. */
    static ServerAddress of(String text, boolean isEncrypted, @Nullable Path authorities) {
        Matcher parts = FORM.matcher(text.strip());
        if (!parts.matches() || (parts.group(3) != null && Integer.parseInt(parts.group(3)) > 65_535)) {
            throw new CommandException(
                    "--server: " + text + " (expected: HOST:PORT or a URL, such as http://127.0.0.1:8848)");
        }
        boolean isHttps = "https".equals(parts.group(1));
        String port = Objects.requireNonNullElse(parts.group(3), isHttps ? "443" : "8848");
        return new ServerAddress(
                parts.group(2) + ':' + port, isHttps || isEncrypted || authorities != null ? trust(authorities) : null);
    }

    private static TrustManagerFactory trust(@Nullable Path authorities) {
        try {
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(authorities == null ? null : certificates(authorities));
            return trust;
        } catch (IOException unreadable) {
            throw new CommandException("--ca: " + PrivateFiles.problem(unreadable));
        } catch (GeneralSecurityException unusable) {
            throw new CommandException("--ca: " + authorities + " cannot be used (expected: certificates in PEM)");
        }
    }

    private static KeyStore certificates(Path file) throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        try (InputStream pem = Files.newInputStream(file)) {
            for (Certificate each : CertificateFactory.getInstance("X.509").generateCertificates(pem)) {
                store.setCertificateEntry("ca" + store.size(), each);
            }
        }
        return store;
    }

    HttpChannel overHttp() {
        if (trust == null) {
            return new HttpChannel(hostPort, null);
        }
        try {
            SSLContext tls = SSLContext.getInstance("TLS");
            tls.init(null, trust.getTrustManagers(), null);
            return new HttpChannel(hostPort, tls.getSocketFactory());
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException("every JDK has TLS", impossible);
        }
    }

    ManagedChannel overGrpc() {
        Logging.start(Level.ERROR);
        NettyChannelBuilder channel = NettyChannelBuilder.forTarget("dns:///" + hostPort)
                .maxInboundMessageSize(Connection.MAX_RESPONSE_BYTES);
        try {
            return (trust == null
                            ? channel.usePlaintext()
                            : channel.sslContext(GrpcSslContexts.forClient()
                                    .trustManager(trust)
                                    .build()))
                    .build();
        } catch (IOException | IllegalArgumentException unusable) {
            throw new CommandException("--server: " + hostPort + " cannot be used (" + unusable.getMessage() + ')');
        }
    }
}
