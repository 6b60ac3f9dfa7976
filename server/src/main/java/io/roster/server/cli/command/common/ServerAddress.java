// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.common;

import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.roster.server.cli.logging.Logging;
import io.roster.server.files.PrivateFiles;
import io.roster.server.security.files.UnusableFileException;
import io.roster.server.security.tls.ClientCertificate;
import io.roster.server.security.tls.PemFile;
import io.roster.server.shared.HostResolver;
import io.roster.server.text.Endpoint;
import io.roster.server.text.Host;
import io.roster.server.text.Text;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/**
 * Where a command finds a server.
 *
 * @param hostPort the main port or the gRPC port
 * @param path the sub-path behind a proxy, such as {@code /registry}; else empty
 * @param trust null for plain text
 * @param keys what the command presents if the server asks for a certificate
 */
public record ServerAddress(
        String hostPort, String path, @Nullable TrustManagerFactory trust, ClientKeys keys) {

    private static final Map<String, Integer> DEFAULT_PORTS = Map.of("", 8848, "dns", 8848, "http", 8848, "https", 443);

    private static final int MAX_CA_BYTES = 16 << 20;

    private static final String NACOS_PATH = "/nacos";

    /** A sub-path, and then the page of the console that people copy with the address. */
    private static final Pattern PATH = Pattern.compile("([\\w.~%/-]*?)(?:/ui)?(?:/index\\.html)?/*(?:#.*)?");

    /** Reads an address as people write it. */
    static ServerAddress of(String text, boolean isEncrypted, @Nullable InputFile authorities) {
        Endpoint typed = Endpoint.parse(text);
        Integer defaultPort = typed == null ? null : DEFAULT_PORTS.get(typed.scheme());
        Matcher path = PATH.matcher(typed == null ? "" : typed.path());
        if (typed == null || defaultPort == null || !typed.host().matches("[\\w:.%-]+") || !path.matches()) {
            // More than a host, a port and a path may include a password.
            String shown = text.matches("[^@?#;=]*") ? text : "an address with a user or parameters";
            throw new CommandException(
                    "--server: " + shown + " (expected: HOST:PORT or a URL, such as http://127.0.0.1:8848)");
        }
        boolean usesTls = typed.scheme().equals("https") || isEncrypted || authorities != null;
        if (usesTls && Host.bare(typed.host()).contains("_")) {
            throw new CommandException("--server: " + typed.host() + ": " + HostResolver.UNVERIFIABLE);
        }
        return new ServerAddress(
                Text.address(typed.host(), typed.portOr(defaultPort)),
                path.group(1),
                usesTls ? trust(authorities) : null,
                new ClientKeys(null));
    }

    /** Another server, without a proxy, but with the same certificates. */
    public ServerAddress at(String host, int port) {
        return new ServerAddress(Text.address(host, port), "", trust, keys);
    }

    /** The same address for mutual TLS. */
    ServerAddress presenting(ClientCertificate certificate) {
        return new ServerAddress(hostPort, path, trust, new ClientKeys(certificate));
    }

    private static TrustManagerFactory trust(@Nullable InputFile authorities) {
        try {
            if (authorities != null) {
                return new PemFile("--ca", authorities.path(), authorities.read(MAX_CA_BYTES)).trust();
            }
            TrustManagerFactory ofJvm = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            ofJvm.init((KeyStore) null);
            return ofJvm;
        } catch (UnusableFileException invalid) {
            throw new CommandException(String.valueOf(invalid.getMessage()));
        } catch (IOException unreadable) {
            throw new CommandException("--ca: " + PrivateFiles.problem(unreadable));
        } catch (GeneralSecurityException unusable) {
            throw new CommandException("Java's trust store cannot be used: " + unusable.getMessage());
        }
    }

    /** A valid address for an error message. It names the port if the user has not. */
    static String shown(String text) {
        Endpoint typed = Objects.requireNonNull(Endpoint.parse(text));
        String scheme = typed.scheme().startsWith("http") ? typed.scheme() + "://" : "";
        ServerAddress address = of(text, false, null);
        boolean maySurprise = typed.scheme().equals("http") && typed.port() == Endpoint.NO_PORT;
        return scheme
                + address.hostPort
                + address.path
                + (maySurprise ? " (the default port; for port 80, write :80)" : "");
    }

    /** Where the server may be: {@code /nacos} is usually the path of its Nacos API, but a proxy may forward no other. */
    List<ServerAddress> candidates() {
        return path.endsWith(NACOS_PATH)
                ? List.of(new ServerAddress(hostPort, path.substring(0, path.lastIndexOf('/')), trust, keys), this)
                : List.of(this);
    }

    /** The host and the port, after a name lookup. */
    public InetSocketAddress resolved() {
        Endpoint server = Objects.requireNonNull(Endpoint.parse(hostPort));
        try {
            return new InetSocketAddress(InetAddress.getByName(server.host()), server.port());
        } catch (UnknownHostException unknown) {
            throw new CommandException("--server: " + hostPort + " has an unknown host");
        }
    }

    HttpChannel overHttp() {
        // At FINE, the JDK logs each request with its token. Without this file it logs nothing, and the start is
        // faster.
        if (System.getProperty("java.util.logging.config.file") != null) {
            Logging.startForCommand();
        }
        if (trust == null) {
            return new HttpChannel(hostPort + path, null);
        }
        try {
            SSLContext tls = SSLContext.getInstance("TLS");
            tls.init(new KeyManager[] {keys}, trust.getTrustManagers(), null);
            return new HttpChannel(hostPort + path, tls.getSocketFactory());
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException("every JDK has TLS", impossible);
        }
    }

    ManagedChannel overGrpc() {
        Logging.startForCommand();
        Endpoint server = Objects.requireNonNull(Endpoint.parse(hostPort));
        NettyChannelBuilder channel = HostResolver.channelTo(server.host(), server.port(), trust != null)
                // A stream would otherwise wait forever for a server that has vanished.
                .keepAliveTime(20, TimeUnit.SECONDS)
                .keepAliveTimeout(10, TimeUnit.SECONDS)
                .maxInboundMessageSize(Connection.MAX_RESPONSE_BYTES);
        SslContext tls = grpcTls();
        return (tls == null ? channel.usePlaintext() : channel.sslContext(tls)).build();
    }

    /** The TLS settings for gRPC, or null for plain text. */
    public @Nullable SslContext grpcTls() {
        try {
            return trust == null
                    ? null
                    : GrpcSslContexts.forClient()
                            .trustManager(trust)
                            .keyManager(keys)
                            .build();
        } catch (IOException | IllegalArgumentException unusable) {
            throw new CommandException("--server: " + hostPort + " cannot be used (" + unusable.getMessage() + ')');
        }
    }
}
