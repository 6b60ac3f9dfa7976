// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.client;

import ch.qos.logback.classic.Level;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.roster.server.cli.logging.Logging;
import io.roster.server.files.PrivateFiles;
import io.roster.server.security.SettingFiles;
import io.roster.server.text.Endpoint;
import io.roster.server.text.Text;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.Map;
import java.util.concurrent.TimeUnit;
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

    private static final Map<String, Integer> DEFAULT_PORTS = Map.of("", 8848, "dns", 8848, "http", 8848, "https", 443);

    /** The paths of the Nacos API and of the console, which people copy with the address. */
    private static final Pattern IGNORED_PATH = Pattern.compile("/?|/nacos/?|/ui/?(#.*)?");

    /** Reads an address as people write it. */
    static ServerAddress of(String text, boolean isEncrypted, @Nullable Path authorities) {
        Endpoint typed = Endpoint.parse(text);
        Integer defaultPort = typed == null ? null : DEFAULT_PORTS.get(typed.scheme());
        if (typed == null
                || defaultPort == null
                || !typed.host().matches("[\\w:.%-]+")
                || !IGNORED_PATH.matcher(typed.path()).matches()) {
            // More than a host, a port and a path may include a password.
            String shown = text.matches("[^@?#;=]*") ? text : "an address with a user or parameters";
            throw new CommandException(
                    "--server: " + shown + " (expected: HOST:PORT or a URL, such as http://127.0.0.1:8848)");
        }
        boolean isHttps = typed.scheme().equals("https");
        return new ServerAddress(
                Text.address(typed.host(), typed.portOr(defaultPort)),
                isHttps || isEncrypted || authorities != null ? trust(authorities) : null);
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
        try (InputStream pem = new ByteArrayInputStream(SettingFiles.withoutByteOrderMark(Files.readAllBytes(file)))) {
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
                // A stream would otherwise wait forever for a server that has vanished.
                .keepAliveTime(20, TimeUnit.SECONDS)
                .keepAliveTimeout(10, TimeUnit.SECONDS)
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
