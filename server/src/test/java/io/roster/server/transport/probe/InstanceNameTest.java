// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.probe;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.grpc.Grpc;
import io.grpc.InsecureServerCredentials;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerCredentials;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.TlsServerCredentials;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import io.roster.server.core.model.CheckedNetworks;
import io.roster.server.core.model.ClusterSettings;
import io.roster.server.core.model.HealthCheck;
import io.roster.server.fixture.TestCertificates;
import io.roster.server.health.probe.ProbeResult;
import io.roster.server.health.probe.ProbeResult.Outcome;
import io.roster.server.health.probe.Prober.Closing;
import io.roster.server.transport.netty.NettyEventLoops;
import io.roster.server.worker.Workers;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The names that real servers on this machine get from a check, and the reasons for failed TLS handshakes. */
class InstanceNameTest {

    private static final InetSocketAddress ANY_PORT = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    private static final TestCertificates CA = new TestCertificates("unknown");
    private static final TestCertificates.Issued CERTIFICATE = CA.issue("CN=somewhere.else");

    private final NettyEventLoops loops = new NettyEventLoops(1, 100);
    private final NetworkProber prober = new NetworkProber(loops, CheckedNetworks.LOOPBACK, new Workers());
    private final List<AutoCloseable> opened = new ArrayList<>();

    /** The Host header or authority of each request, and its SNI if it came over TLS. */
    private final List<String> received = new CopyOnWriteArrayList<>();

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
        prober.close();
        loops.close();
    }

    @Test
    void aVirtualHostIsCheckedUnderItsRegisteredName() throws Exception {
        int port = virtualHost("localhost");
        assertThat(probe("localhost", port, "http:/").detail()).isEqualTo("HTTP status 200");
        assertThat(probe("127.0.0.1", port, "http:/").detail()).isEqualTo("HTTP status 404");
        assertThat(received).containsExactly("localhost:" + port, "127.0.0.1:" + port);
    }

    @ParameterizedTest
    @CsvSource({
        "'', localhost:PORT",
        "A:b|host: shop.test, shop.test",
        "Host:shop.test:81, localhost:PORT",
        "Host:, localhost:PORT"
    })
    void aNacosCheckerSendsTheHostThatNacosSends(String headers, String host) throws Exception {
        int port = virtualHost("localhost");
        Map<String, String> checker = Map.of("type", "HTTP", "path", "/", "headers", headers);
        HealthCheck nacos = new ClusterSettings(80, true, checker, Map.of()).check();
        probe("localhost", port, nacos.toString());
        assertThat(received).containsExactly(host.replace("PORT", String.valueOf(port)));
    }

    @ParameterizedTest
    @CsvSource({
        "localhost, '', localhost:PORT [localhost]",
        "127.0.0.1, '', 127.0.0.1:PORT []",
        "[::ffff:127.0.0.1], '', [::ffff:127.0.0.1]:PORT []",
        "127.0.0.1, ;header=Host:shop.test, shop.test [shop.test]",
        "localhost, ;header=hOST:Shop.Test:8443, Shop.Test:8443 [shop.test]",
        "localhost, ;header=Host:old.test;header=host:shop.test, shop.test [shop.test]",
        "localhost, ;header=Host:shop.test.:8443, shop.test.:8443 [shop.test]",
        "localhost, ;header=Host:shop_web.test, shop_web.test []",
        "localhost, ;header=Host:127.0.0.2:8443, 127.0.0.2:8443 []",
        "localhost, ;header=Host:[::1]:8443, [::1]:8443 []"
    })
    void everyTypeSendsTheSameName(String host, String options, String names, @TempDir Path folder) throws Exception {
        int https = tlsServer(parameters -> {});
        int grpcs = grpcServer(tls(folder).build());
        int grpc = grpcServer(InsecureServerCredentials.create());
        assertThat(probe(host, https, "https:/" + options).detail()).isEqualTo("HTTP status 200");
        assertThat(probe(host, grpcs, "grpcs" + options).detail()).isEqualTo("status SERVING");
        assertThat(probe(host, grpc, "grpc" + options).detail()).isEqualTo("status SERVING");
        assertThat(received)
                .containsExactly(
                        names.replace("PORT", String.valueOf(https)),
                        names.replace("PORT", String.valueOf(grpcs)),
                        names.replace("PORT", String.valueOf(grpc)).split(" ", -1)[0]);
    }

    @Test
    void aGrpcServerThatChecksTheAuthorityDecidesByName() throws Exception {
        int port = grpcServer(InsecureServerCredentials.create());
        assertThat(probe("127.0.0.1", port, "grpc;header=Host:shop.test").outcome())
                .isEqualTo(Outcome.PASSED);
        assertThat(probe("127.0.0.1", port, "grpc;header=Host:other.test").detail())
                .isEqualTo("gRPC status PERMISSION_DENIED");
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void aNameThatPassedDoesNotHelpAnotherAtTheSameAddress(String protocol) throws Exception {
        int port = tlsServer(parameters -> {
            parameters.setProtocols(new String[] {protocol});
            parameters.setSNIMatchers(List.of(SNIHostName.createSNIMatcher("shop\\.test")));
        });
        assertThat(probe("127.0.0.1", port, "https:/;header=Host:shop.test").outcome())
                .isEqualTo(Outcome.PASSED);
        for (String type : List.of("https:/", "grpcs")) {
            assertThat(probe("127.0.0.1", port, type + ";header=Host:other.test"))
                    .as(type)
                    .extracting(ProbeResult::outcome, ProbeResult::detail, ProbeResult::isDropped)
                    .containsExactly(
                            Outcome.FAILED,
                            "the TLS handshake failed: the instance does not know the server name (unrecognized_name)",
                            false);
        }
    }

    /** With TLS 1.3, the client has finished its handshake when the server rejects it. */
    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void aRequiredClientCertificateIsTheReason(String protocol) throws Exception {
        int port = tlsServer(parameters -> {
            parameters.setProtocols(new String[] {protocol});
            parameters.setApplicationProtocols(new String[] {"h2"});
            parameters.setNeedClientAuth(true);
        });
        for (String type : List.of("https:/", "grpcs")) {
            ProbeResult result = probe("localhost", port, type);
            assertThat(result.outcome()).as(type).isEqualTo(Outcome.FAILED);
            assertThat(result.detail()).as(type).contains("client certificate");
        }
    }

    @Test
    void aGrpcServerWithMutualTlsGivesTheSameReason(@TempDir Path folder) throws Exception {
        int port = grpcServer(tls(folder)
                .trustManager(CA.certificateIn(folder.resolve("ca.pem")).toFile())
                .clientAuth(TlsServerCredentials.ClientAuth.REQUIRE)
                .build());
        assertThat(probe("localhost", port, "grpcs").detail()).contains("client certificate");
    }

    @Test
    void anOptionalClientCertificateIsNoFailure() throws Exception {
        int port = tlsServer(parameters -> parameters.setWantClientAuth(true));
        assertThat(probe("localhost", port, "https:/").detail()).isEqualTo("HTTP status 200");
    }

    @ParameterizedTest
    @ValueSource(strings = {"https:/", "grpcs"})
    void aPlainTextResponseIsNamedButNotShown(String type) throws Exception {
        int port = serve(new ServerSocket(), socket -> {
            socket.getOutputStream().write("HTTP/1.1 400 secret certificate_required\r\n\r\n".getBytes(US_ASCII));
            socket.getInputStream().transferTo(OutputStream.nullOutputStream());
        });
        assertThat(probe("localhost", port, type))
                .extracting(ProbeResult::outcome, ProbeResult::detail)
                .containsExactly(Outcome.FAILED, "the TLS handshake failed: the response is not TLS");
    }

    /** Crash detection must still recognize a port proxy without its application. */
    @ParameterizedTest
    @ValueSource(strings = {"https:/", "grpcs"})
    void aConnectionThatIsClosedDuringTheHandshakeCountsAsDropped(String type) throws Exception {
        int port = serve(new ServerSocket(), socket -> {
            socket.shutdownOutput();
            socket.getInputStream().transferTo(OutputStream.nullOutputStream());
        });
        assertThat(probe("localhost", port, type))
                .extracting(ProbeResult::outcome, ProbeResult::detail, ProbeResult::isDropped)
                .containsExactly(Outcome.FAILED, "the TLS handshake failed: the instance closed the connection", true);
    }

    @ParameterizedTest
    @ValueSource(strings = {"https:/", "grpcs"})
    void aConnectionThatIsResetAtOnceCountsAsDropped(String type) throws Exception {
        int port = serve(new ServerSocket(), socket -> socket.setSoLinger(true, 0));
        assertThat(probe("localhost", port, type))
                .extracting(ProbeResult::outcome, ProbeResult::isDropped)
                .containsExactly(Outcome.FAILED, true);
    }

    @ParameterizedTest
    @ValueSource(strings = {"https:/", "grpcs"})
    void aClosedPortIsNoFailureOfTls(String type) throws Exception {
        ServerSocket closed = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        closed.close();
        assertThat(probe("localhost", closed.getLocalPort(), type).outcome()).isEqualTo(Outcome.REFUSED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"http:/", "https:/", "grpc", "grpcs"})
    void aHostHeaderDoesNotMakeAForbiddenAddressAllowed(String type) throws Exception {
        int port = virtualHost("shop.test");
        try (NetworkProber strict = new NetworkProber(loops, CheckedNetworks.REMOTE, new Workers())) {
            CompletableFuture<ProbeResult> result = new CompletableFuture<>();
            HealthCheck check = HealthCheck.parse("check", type + ";header=Host:shop.test");
            strict.probe("localhost", port, check, Closing.RESET, result::complete);
            assertThat(result.get(1, TimeUnit.MINUTES).detail()).contains("--checked-networks");
        }
    }

    private ProbeResult probe(String host, int port, String check) throws Exception {
        CompletableFuture<ProbeResult> result = new CompletableFuture<>();
        HealthCheck patient = HealthCheck.parse("check", check + ";timeout=10s;interval=60s");
        prober.probe(host, port, patient, Closing.RESET, result::complete);
        return result.get(1, TimeUnit.MINUTES);
    }

    private int virtualHost(String name) throws IOException {
        HttpServer server = HttpServer.create(ANY_PORT, 0);
        server.createContext("/", exchange -> {
            String host = String.join(",", exchange.getRequestHeaders().getOrDefault("Host", List.of()));
            received.add(host);
            exchange.sendResponseHeaders(host.split(":", -1)[0].equals(name) ? 200 : 404, -1);
            exchange.close();
        });
        server.start();
        opened.add(() -> server.stop(0));
        return server.getAddress().getPort();
    }

    /** An HTTPS server on a socket, because the JDK's HttpsServer sends no alerts. */
    private int tlsServer(Consumer<SSLParameters> settings) throws IOException {
        SSLServerSocket listener = (SSLServerSocket)
                CA.clientContext(CERTIFICATE).getServerSocketFactory().createServerSocket();
        SSLParameters parameters = listener.getSSLParameters();
        settings.accept(parameters);
        listener.setSSLParameters(parameters);
        return serve(listener, socket -> {
            BufferedReader request = new BufferedReader(new InputStreamReader(socket.getInputStream(), US_ASCII));
            for (String line = request.readLine(); line != null && !line.isEmpty(); line = request.readLine()) {
                if (line.regionMatches(true, 0, "host: ", 0, 6)) {
                    received.add(line.substring(6) + ' ' + serverNames(((SSLSocket) socket).getSession()));
                }
            }
            socket.getOutputStream().write("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n".getBytes(US_ASCII));
        });
    }

    private static List<String> serverNames(SSLSession session) {
        return ((ExtendedSSLSession) session)
                .getRequestedServerNames().stream()
                        .map(name -> new String(name.getEncoded(), US_ASCII))
                        .toList();
    }

    private interface Conversation {
        void hold(Socket socket) throws IOException;
    }

    private int serve(ServerSocket listener, Conversation conversation) throws IOException {
        opened.add(listener);
        listener.bind(ANY_PORT);
        Thread server = new Thread(() -> {
            while (!listener.isClosed()) {
                try (Socket socket = listener.accept()) {
                    conversation.hold(socket);
                } catch (IOException ended) {
                    // Rejected handshakes and resets are expected. The tests assert what the probe reports.
                }
            }
        });
        server.setDaemon(true);
        server.start();
        return listener.getLocalPort();
    }

    private static TlsServerCredentials.Builder tls(Path folder) throws IOException {
        return TlsServerCredentials.newBuilder()
                .keyManager(
                        CERTIFICATE.certificateIn(folder.resolve("server.pem")).toFile(),
                        CERTIFICATE.keyIn(folder.resolve("server.key")).toFile());
    }

    /** It rejects the authority {@code other.test}. */
    private int grpcServer(ServerCredentials credentials) throws IOException {
        Server server = NettyServerBuilder.forAddress(ANY_PORT, credentials)
                .addService(new HealthStatusManager().getHealthService())
                .intercept(new ServerInterceptor() {
                    @Override
                    public <Q, R> ServerCall.Listener<Q> interceptCall(
                            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
                        SSLSession session = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
                        received.add(call.getAuthority() + (session == null ? "" : " " + serverNames(session)));
                        if (Objects.equals(call.getAuthority(), "other.test")) {
                            call.close(Status.PERMISSION_DENIED, new Metadata());
                            return new ServerCall.Listener<>() {};
                        }
                        return next.startCall(call, headers);
                    }
                })
                .build()
                .start();
        opened.add(server::shutdownNow);
        return server.getPort();
    }
}
