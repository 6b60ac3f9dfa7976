// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.grpc.InsecureServerCredentials;
import io.grpc.Server;
import io.grpc.ServerCredentials;
import io.grpc.TlsServerCredentials;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.testing.TlsTesting;
import io.roster.client.RosterException.Code;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What a program learns when the TLS handshake with the server fails. */
@Timeout(300)
final class TlsErrorTest {
    @TempDir
    Path directory;

    @Test
    void aTimeoutNamesTheServerWhoseCertificateIsNotTrusted() throws IOException {
        Server server = start(TlsServerCredentials.create(certificate("server1.pem"), certificate("server1.key")));

        assertThat(failure(server, "badserver.pem"))
                .hasMessageMatching(".*cannot connect to 127.0.0.1:[1-9][0-9]*: TLS error: certificate not trusted: "
                        + "unable to find valid certification path to requested target.*");
    }

    @Test
    void aTimeoutSaysThatTheCertificateIsForAnotherHost() throws IOException {
        Server server = start(TlsServerCredentials.create(certificate("server1.pem"), certificate("server1.key")));

        assertThat(failure(server, "ca.pem"))
                .hasMessageContaining("TLS error: certificate not trusted: ")
                .hasMessageContaining("matching IP address 127.0.0.1");
    }

    @Test
    void aTimeoutSaysThatTheServerDoesNotSpeakTls() throws IOException {
        Server server = start(InsecureServerCredentials.create());

        assertThat(failure(server, "ca.pem"))
                .hasMessageContaining("TLS error: the server does not use TLS on this port")
                .message()
                .doesNotContainPattern("[0-9a-f]{20}");
    }

    /** Calls the server as a client that trusts these authorities, and returns the exception. */
    private RosterException failure(Server server, String authorities) throws IOException {
        Path file = directory.resolve(authorities);
        try (InputStream in = certificate(authorities)) {
            Files.copy(in, file);
        }
        try (RosterClient client = RosterClient.builder()
                .servers("127.0.0.1:" + server.getPort())
                .tls(file)
                .timeout(Duration.ofMillis(200))
                .build()) {
            // The first calls may time out before the handshake has failed, and on a busy machine the handshake too.
            while (true) {
                RosterException failure = catchThrowableOfType(
                        RosterException.class, () -> client.registerInstance("orders", "10.0.0.7", 1));
                assertThat(failure.code()).isEqualTo(Code.TIMEOUT);
                String message = String.valueOf(failure.getMessage());
                if (message.contains("last error") && !message.contains("the handshake timed out")) {
                    return failure;
                }
            }
        } finally {
            server.shutdownNow();
        }
    }

    private static Server start(ServerCredentials credentials) throws IOException {
        return NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), credentials)
                .addService(new FakeServer())
                .build()
                .start();
    }

    private static InputStream certificate(String name) {
        return TlsTesting.loadCert(name);
    }
}
