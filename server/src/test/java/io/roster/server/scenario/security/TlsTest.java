// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContextBuilder;
import io.grpc.stub.ClientCalls;
import io.roster.proto.v1.ListServicesRequest;
import io.roster.proto.v1.RegistryGrpc;
import io.roster.server.RosterServer;
import io.roster.server.fixture.TestCertificates;
import io.roster.server.settings.ConfigException;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.assertj.core.api.ThrowableAssert;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A server with TLS on both ports. */
class TlsTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    @TempDir
    Path folder;

    private final TestCertificates authority = new TestCertificates("Roster tests");
    private @Nullable RosterServer server;
    private Path trusted = Path.of("");
    private RosterServer.Builder builder = RosterServer.builder();

    @BeforeEach
    void configure() {
        trusted = authority.certificateIn(folder.resolve("ca.pem"));
        TestCertificates.Issued issued = authority.issue("CN=server");
        builder = RosterServer.builder()
                .port(0)
                .set(Setting.SHUTDOWN_GRACE, 0)
                .set(Setting.TLS_CERT, issued.certificateIn(folder.resolve("server.pem")))
                .set(Setting.TLS_KEY, issued.keyIn(folder.resolve("server.key")));
    }

    @AfterEach
    void stop() {
        if (server != null) {
            server.close();
        }
    }

    private RosterServer start() throws IOException {
        RosterServer started = builder.start();
        server = started;
        return started;
    }

    @Test
    void bothPortsServeClientsThatTrustTheServersAuthority() throws Exception {
        RosterServer running = start();
        assertThat(http(running, authority.clientContext(null))).isEqualTo(200);
        assertThat(grpc(running, null)).isEqualTo(Status.Code.OK);
    }

    @Test
    void bothPortsRefusePlainText() throws Exception {
        RosterServer running = start();
        assertThatExceptionOfType(IOException.class)
                .isThrownBy(() -> HttpClient.newHttpClient()
                        .send(
                                HttpRequest.newBuilder(
                                                URI.create("http://127.0.0.1:" + running.port() + "/health/live"))
                                        .timeout(TIMEOUT)
                                        .build(),
                                HttpResponse.BodyHandlers.ofString()));
        ManagedChannel plain = NettyChannelBuilder.forAddress("127.0.0.1", running.grpcPort())
                .usePlaintext()
                .build();
        assertThat(listServices(plain)).isEqualTo(Status.Code.UNAVAILABLE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1", "TLSv1.1"})
    void olderTlsVersionsAreRefused(String version) throws Exception {
        RosterServer running = start();
        for (int port : new int[] {running.port(), running.grpcPort()}) {
            assertThatExceptionOfType(SSLException.class).isThrownBy(() -> handshake(port, version));
        }
        handshake(running.port(), "TLSv1.2");
        handshake(running.grpcPort(), "TLSv1.2");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA256",
                "TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA384",
                "TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA",
                "TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA"
            })
    void cipherSuitesWithoutAuthenticatedEncryptionAreRefused(String cipher) throws Exception {
        RosterServer running = start();
        for (int port : new int[] {running.port(), running.grpcPort()}) {
            assertThatExceptionOfType(SSLException.class).isThrownBy(() -> handshake(port, "TLSv1.2", cipher));
            handshake(port, "TLSv1.2", "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256");
        }
    }

    private void handshake(int port, String version, String... ciphers) throws IOException, GeneralSecurityException {
        try (SSLSocket socket = (SSLSocket)
                authority.clientContext(null).getSocketFactory().createSocket(InetAddress.getLoopbackAddress(), port)) {
            socket.setEnabledProtocols(new String[] {version});
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setApplicationProtocols(new String[] {"h2", "http/1.1"});
            if (ciphers.length > 0) {
                parameters.setCipherSuites(ciphers);
            }
            socket.setSSLParameters(parameters);
            socket.startHandshake();
            assertThat(socket.getSession().getProtocol()).isEqualTo(version);
        }
    }

    @Test
    void aRequiredClientCertificateMustBeFromTheTrustedAuthority() throws Exception {
        builder.set(Setting.TLS_CLIENT_CA, trusted);
        RosterServer running = start();
        TestCertificates.Issued ours = authority.issue("CN=ours");
        assertThat(grpc(running, ours)).isEqualTo(Status.Code.OK);
        assertThat(http(running, authority.clientContext(ours))).isEqualTo(200);
        TestCertificates.Issued foreign = new TestCertificates("Others").issue("CN=theirs");
        TestCertificates.Issued expired = authority.issue("CN=late", Duration.ofHours(-1));
        for (TestCertificates.Issued wrong : new TestCertificates.@Nullable Issued[] {null, foreign, expired}) {
            assertThat(grpc(running, wrong)).isEqualTo(Status.Code.UNAVAILABLE);
            assertThatExceptionOfType(IOException.class)
                    .isThrownBy(() -> http(running, authority.clientContext(wrong)));
        }
    }

    @Test
    void anOptionalClientCertificateMayBeMissingButNotUntrusted() throws Exception {
        builder.set(Setting.TLS_CLIENT_CA, trusted).set(Setting.TLS_CLIENT_AUTH, "optional");
        RosterServer running = start();
        TestCertificates.Issued foreign = new TestCertificates("Others").issue("CN=theirs");
        assertThat(grpc(running, null)).isEqualTo(Status.Code.OK);
        assertThat(http(running, authority.clientContext(null))).isEqualTo(200);
        assertThat(grpc(running, foreign)).isEqualTo(Status.Code.UNAVAILABLE);
        assertThatExceptionOfType(IOException.class).isThrownBy(() -> http(running, authority.clientContext(foreign)));
    }

    @Test
    void newConnectionsUseARenewedCertificateWithoutARestart() throws Exception {
        RosterServer running = start();
        assertThat(subject(running.port())).isEqualTo("CN=server");
        TestCertificates.Issued next = authority.issue("CN=renewed");
        next.certificateIn(folder.resolve("server.pem"));
        next.keyIn(folder.resolve("server.key"));
        for (int attempt = 0; attempt < 200 && !subject(running.port()).equals("CN=renewed"); attempt++) {
            TimeUnit.MILLISECONDS.sleep(50);
        }
        assertThat(subject(running.port())).isEqualTo("CN=renewed");
        assertThat(subject(running.grpcPort())).isEqualTo("CN=renewed");
    }

    @Test
    void inconsistentTlsSettingsAreRefused() {
        refused(
                builder.set(Setting.TLS_CLIENT_AUTH, "optional")::start,
                "tls-client-auth",
                "only together with --tls-client-ca");
        refused(
                builder.set(Setting.TLS_CLIENT_AUTH, "").set(Setting.TLS_KEY, "")::start,
                "tls-cert",
                "only together with --tls-key");
        refused(builder.set(Setting.TLS_CLIENT_AUTH, "perhaps")::start, "perhaps", "none, optional or required");
    }

    private static void refused(ThrowableAssert.ThrowingCallable step, String... expected) {
        assertThatExceptionOfType(ConfigException.class)
                .isThrownBy(step)
                .satisfies(refusal -> assertThat(refusal.getMessage()).contains(expected));
    }

    private String subject(int port) throws IOException, GeneralSecurityException {
        try (SSLSocket socket = (SSLSocket)
                authority.clientContext(null).getSocketFactory().createSocket(InetAddress.getLoopbackAddress(), port)) {
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setApplicationProtocols(new String[] {"h2", "http/1.1"});
            socket.setSSLParameters(parameters);
            socket.startHandshake();
            return ((X509Certificate) socket.getSession().getPeerCertificates()[0])
                    .getSubjectX500Principal()
                    .toString();
        }
    }

    private static int http(RosterServer running, SSLContext tls) throws IOException, InterruptedException {
        return HttpClient.newBuilder()
                .sslContext(tls)
                .build()
                .send(
                        HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + running.port() + "/health/live"))
                                .timeout(TIMEOUT)
                                .build(),
                        HttpResponse.BodyHandlers.ofString())
                .statusCode();
    }

    private Status.Code grpc(RosterServer running, TestCertificates.@Nullable Issued issued) throws IOException {
        SslContextBuilder context = GrpcSslContexts.forClient().trustManager(trusted.toFile());
        if (issued != null) {
            context.keyManager(issued.keys().getPrivate(), issued.certificate());
        }
        return listServices(NettyChannelBuilder.forAddress("127.0.0.1", running.grpcPort())
                .sslContext(context.build())
                .build());
    }

    private static Status.Code listServices(ManagedChannel channel) {
        try {
            ClientCalls.blockingUnaryCall(
                    channel,
                    RegistryGrpc.getListServicesMethod(),
                    CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS),
                    ListServicesRequest.getDefaultInstance());
            return Status.Code.OK;
        } catch (StatusRuntimeException failure) {
            return failure.getStatus().getCode();
        } finally {
            channel.shutdownNow();
        }
    }
}
