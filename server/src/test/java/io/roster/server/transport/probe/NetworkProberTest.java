// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.probe;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.grpc.Grpc;
import io.grpc.InsecureServerCredentials;
import io.grpc.Server;
import io.grpc.ServerCredentials;
import io.grpc.TlsServerCredentials;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.protobuf.services.HealthStatusManager;
import io.roster.server.core.model.CheckedNetworks;
import io.roster.server.core.model.HealthCheck;
import io.roster.server.fixture.TestCertificates;
import io.roster.server.health.probe.ProbeResult;
import io.roster.server.health.probe.ProbeResult.Outcome;
import io.roster.server.health.probe.Prober.Closing;
import io.roster.server.transport.netty.NettyEventLoops;
import io.roster.server.worker.Workers;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Connections to real servers on this machine. */
class NetworkProberTest {

    private static final String LOOPBACK = "127.0.0.1";

    private final NettyEventLoops loops = new NettyEventLoops(1, 100);
    private final NetworkProber prober = new NetworkProber(loops, CheckedNetworks.LOOPBACK, new Workers());
    private final List<AutoCloseable> opened = new ArrayList<>();

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
        prober.close();
        loops.close();
    }

    private ProbeResult probe(String host, int port, String check) throws Exception {
        CompletableFuture<ProbeResult> result = new CompletableFuture<>();
        prober.probe(
                host,
                port,
                HealthCheck.parse("check", check + ";timeout=10s;interval=60s"),
                Closing.RESET,
                result::complete);
        return result.get(1, TimeUnit.MINUTES);
    }

    private ProbeResult probe(int port, String check) throws Exception {
        return probe(LOOPBACK, port, check);
    }

    private ServerSocket listener(int backlog) throws IOException {
        ServerSocket listener = new ServerSocket(0, backlog, InetAddress.getLoopbackAddress());
        opened.add(listener);
        return listener;
    }

    @Test
    void anOpenPortPasses() throws Exception {
        ServerSocket listener = listener(50);
        assertThat(probe(listener.getLocalPort(), "tcp").outcome()).isEqualTo(Outcome.PASSED);
        assertThat(probe("localhost", listener.getLocalPort(), "tcp").outcome()).isEqualTo(Outcome.PASSED);
        // The connection does not stay open.
        try (Socket accepted = listener.accept()) {
            accepted.setSoTimeout(60_000);
            InputStream input = accepted.getInputStream();
            assertThat(endOf(input)).isTrue();
        }
    }

    @Test
    void anInstanceSeesAResetOnlyIfTheProbeAsksForOne() throws Exception {
        ServerSocket listener = listener(50);
        listener.setSoTimeout(60_000);
        HealthCheck check = HealthCheck.parse("check", "tcp;timeout=10s;interval=60s");
        ThrowingCallable readToEnd = () -> {
            try (Socket accepted = listener.accept()) {
                accepted.setSoTimeout(60_000);
                assertThat(accepted.getInputStream().read()).isNegative();
            }
        };

        prober.probe(LOOPBACK, listener.getLocalPort(), check, Closing.NORMAL, result -> {});
        assertThatCode(readToEnd).doesNotThrowAnyException();

        prober.probe(LOOPBACK, listener.getLocalPort(), check, Closing.RESET, result -> {});
        assertThatCode(readToEnd).isInstanceOf(SocketException.class);
    }

    private static boolean endOf(InputStream input) {
        try {
            return input.read() < 0;
        } catch (IOException reset) {
            return true;
        }
    }

    @Test
    void aClosedPortRefuses() throws Exception {
        ServerSocket listener = listener(50);
        listener.close();
        for (String check : List.of("tcp", "http:/", "grpc")) {
            assertThat(probe(listener.getLocalPort(), check))
                    .as(check)
                    .extracting(ProbeResult::outcome, ProbeResult::detail)
                    .containsExactly(Outcome.REFUSED, "connection refused");
        }
    }

    /** The system drops connections for which a program has no room. */
    @Test
    void droppedPacketsAreNoAnswer() throws Exception {
        ServerSocket listener = listener(1);
        for (int i = 0; i < 5; i++) {
            Socket waiting = new Socket();
            opened.add(waiting);
            try {
                waiting.connect(listener.getLocalSocketAddress(), 300);
            } catch (IOException full) {
                break;
            }
        }
        for (String type : List.of("tcp", "http:/", "grpc")) {
            CompletableFuture<ProbeResult> result = new CompletableFuture<>();
            HealthCheck check = HealthCheck.parse("check", type + ";timeout=300ms");
            prober.probe(LOOPBACK, listener.getLocalPort(), check, Closing.RESET, result::complete);
            ProbeResult found = result.get(1, TimeUnit.MINUTES);
            assertThat(found.outcome()).as(type).isEqualTo(Outcome.NO_ANSWER);
            assertThat(found.detail()).as(type).isEqualTo("no response within 300 ms");
            assertThat(found.tookMs()).as(type).isGreaterThanOrEqualTo(290);
        }
    }

    @Test
    void theServerDoesNotConnectToForbiddenAddresses() throws Exception {
        ServerSocket listener = listener(50);
        try (NetworkProber strict = new NetworkProber(loops, CheckedNetworks.REMOTE, new Workers())) {
            for (String host : List.of(LOOPBACK, "localhost")) {
                CompletableFuture<ProbeResult> result = new CompletableFuture<>();
                strict.probe(host, listener.getLocalPort(), HealthCheck.TCP, Closing.RESET, result::complete);
                assertThat(result.get(1, TimeUnit.MINUTES).outcome()).isEqualTo(Outcome.NOT_RUN);
            }
        }
    }

    @Test
    void theStatusOfAnHttpResponseDecides() throws Exception {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        List<String> requests = new CopyOnWriteArrayList<>();
        server.createContext("/", exchange -> {
            requests.add(exchange.getRequestMethod()
                    + ' '
                    + exchange.getRequestURI()
                    + ' '
                    + exchange.getRequestHeaders().getFirst("X-Probe"));
            int status = Integer.parseInt(exchange.getRequestURI().getPath().substring(1));
            exchange.getResponseHeaders().add("Location", "/200");
            exchange.sendResponseHeaders(status, exchange.getRequestMethod().equals("HEAD") ? -1 : 300_000);
            if (!exchange.getRequestMethod().equals("HEAD")) {
                exchange.getResponseBody().write(new byte[300_000]);
            }
            exchange.close();
        });
        server.start();
        opened.add(() -> server.stop(0));
        int port = server.getAddress().getPort();
        assertThat(probe(port, "http:/200?a=b;header=X-Probe:yes"))
                .extracting(ProbeResult::outcome, ProbeResult::detail)
                .containsExactly(Outcome.PASSED, "HTTP status 200");
        assertThat(probe(port, "http:/302").outcome()).isEqualTo(Outcome.FAILED);
        assertThat(probe(port, "http:/503").detail()).isEqualTo("HTTP status 503");
        assertThat(probe(port, "http:/404;method=HEAD;status=404").outcome()).isEqualTo(Outcome.PASSED);
        assertThat(requests).containsExactly("GET /200?a=b yes", "GET /302 null", "GET /503 null", "HEAD /404 null");
    }

    @Test
    void aServerWithoutHttpFails() throws Exception {
        ServerSocket listener = listener(50);
        Thread server = new Thread(() -> {
            for (String answer : List.of("SSH-2.0-OpenSSH\r\n", "")) {
                try (Socket accepted = listener.accept()) {
                    var unused = accepted.getInputStream().read();
                    accepted.getOutputStream().write(answer.getBytes(US_ASCII));
                } catch (IOException ended) {
                    return;
                }
            }
        });
        server.setDaemon(true);
        server.start();
        assertThat(probe(listener.getLocalPort(), "http:/").outcome()).isEqualTo(Outcome.FAILED);
        assertThat(probe(listener.getLocalPort(), "http:/").outcome()).isEqualTo(Outcome.FAILED);
    }

    @Test
    void certificatesAreNotVerified(@TempDir Path folder) throws Exception {
        TestCertificates.Issued issued = new TestCertificates("unknown").issue("CN=somewhere.else");
        HttpsServer server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(new TestCertificates("unknown").clientContext(issued)));
        server.createContext("/", exchange -> {
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        server.start();
        opened.add(() -> server.stop(0));
        assertThat(probe(server.getAddress().getPort(), "https:/").detail()).isEqualTo("HTTP status 204");
        assertThat(probe(server.getAddress().getPort(), "http:/").outcome()).isEqualTo(Outcome.FAILED);

        HealthStatusManager health = new HealthStatusManager();
        int port = grpcServer(
                health,
                TlsServerCredentials.create(
                        issued.certificateIn(folder.resolve("server.pem")).toFile(),
                        issued.keyIn(folder.resolve("server.key")).toFile()));
        assertThat(probe(port, "grpcs").outcome()).isEqualTo(Outcome.PASSED);
        assertThat(probe(port, "grpc").outcome()).isEqualTo(Outcome.FAILED);

        // The error of the system would contain what the instance has sent.
        int plainPort = grpcServer(health, InsecureServerCredentials.create());
        assertThat(probe(plainPort, "grpcs"))
                .extracting(ProbeResult::outcome, ProbeResult::detail)
                .containsExactly(Outcome.FAILED, "the TLS handshake failed: the response is not TLS");
        assertThat(probe(plainPort, "https:/").outcome()).isEqualTo(Outcome.FAILED);
    }

    private int grpcServer(HealthStatusManager health, ServerCredentials credentials) throws IOException {
        Server server = Grpc.newServerBuilderForPort(0, credentials)
                .addService(health.getHealthService())
                .build()
                .start();
        opened.add(server::shutdownNow);
        return server.getPort();
    }

    @Test
    void theHealthServiceOfAGrpcServerDecides() throws Exception {
        HealthStatusManager health = new HealthStatusManager();
        health.setStatus("orders", ServingStatus.NOT_SERVING);
        int port = grpcServer(health, InsecureServerCredentials.create());
        assertThat(probe(port, "grpc"))
                .extracting(ProbeResult::outcome, ProbeResult::detail)
                .containsExactly(Outcome.PASSED, "status SERVING");
        assertThat(probe(port, "grpc:orders").detail()).isEqualTo("status NOT_SERVING");
        assertThat(probe(port, "grpc:payments").outcome()).isEqualTo(Outcome.FAILED);
        health.setStatus("orders", ServingStatus.SERVING);
        assertThat(probe(port, "grpc:orders").outcome()).isEqualTo(Outcome.PASSED);
        assertThat(probe(port, "http:/").outcome()).isEqualTo(Outcome.FAILED);
    }

    @Test
    void aGrpcServerWithoutAHealthServiceFails() throws Exception {
        Server server = Grpc.newServerBuilderForPort(0, InsecureServerCredentials.create())
                .build()
                .start();
        opened.add(server::shutdownNow);
        assertThat(probe(server.getPort(), "grpc").detail()).contains("does not implement grpc.health.v1.Health");
    }
}
