// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.roster.server.settings.ServerConfig;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.Optional;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;

/**
 * Asks a member on its main port whether it has joined its cluster. With TLS it trusts the member's certificate and sends none.
 *
 * @param config the settings of the member
 */
record MemberProbe(ServerConfig config) {

    /**
     * Whether the member is ready and has the registrations of so many others. With authentication, only the readiness route is open
     * to anonymous requests. It tells whether the member is connected to a quorum.
     */
    boolean isConnectedTo(int members) {
        try {
            Optional<String> readiness = get("/health/ready");
            if (readiness.isEmpty()
                    || new ObjectMapper().readTree(readiness.get()).has("cluster")) {
                return false;
            }
            return !config.text(Setting.USERS).isEmpty() || connectedMembers() >= members;
        } catch (ConnectException notListening) {
            return false;
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private long connectedMembers() throws IOException {
        return get("/metrics")
                .orElse("")
                .lines()
                .filter(line -> line.matches("roster_member_connected\\{.*} 1(\\.0)?"))
                .count();
    }

    /** The body of the response; empty if its status is not 200. */
    private Optional<String> get(String path) throws IOException {
        String scheme = config.text(Setting.TLS_CERT).isEmpty() ? "http" : "https";
        String host = config.isLoopback() ? config.bind() : "127.0.0.1";
        HttpURLConnection connection =
                (HttpURLConnection) URI.create(scheme + "://" + host + ':' + config.port() + path)
                        .toURL()
                        .openConnection(Proxy.NO_PROXY);
        if (connection instanceof HttpsURLConnection secure) {
            secure.setSSLSocketFactory(trusting(Path.of(config.text(Setting.TLS_CERT))));
        }
        // Tests count the connections of a server.
        connection.setRequestProperty("Connection", "close");
        connection.setReadTimeout((int) Timeouts.EVENT.toMillis());
        try {
            return connection.getResponseCode() == 200
                    ? Optional.of(new String(connection.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                    : Optional.empty();
        } finally {
            connection.disconnect();
        }
    }

    private static SSLSocketFactory trusting(Path certificate) throws IOException {
        try (InputStream pem = Files.newInputStream(certificate)) {
            KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
            trusted.load(null, null);
            trusted.setCertificateEntry(
                    "member", CertificateFactory.getInstance("X.509").generateCertificate(pem));
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(trusted);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return context.getSocketFactory();
        } catch (GeneralSecurityException unusable) {
            throw new IOException(unusable);
        }
    }
}
