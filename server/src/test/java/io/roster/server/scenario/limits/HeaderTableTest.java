// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.limits;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.HostAndPort;
import io.grpc.ManagedChannel;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Headers;
import io.roster.proto.cluster.v1.Question;
import io.roster.proto.v1.CheckSourceRequest;
import io.roster.server.RosterServer;
import io.roster.server.cluster.member.Member;
import io.roster.server.cluster.rpc.ClusterPort;
import io.roster.server.cluster.rpc.GrpcTransport;
import io.roster.server.core.model.CheckedNetworks;
import io.roster.server.core.model.HealthCheck;
import io.roster.server.fixture.Ports;
import io.roster.server.fixture.TestCertificates;
import io.roster.server.fixture.server.Sites;
import io.roster.server.health.probe.Prober.Closing;
import io.roster.server.migration.source.SourceAddress;
import io.roster.server.settings.Setting;
import io.roster.server.transport.netty.NettyEventLoops;
import io.roster.server.transport.probe.NetworkProber;
import io.roster.server.worker.Workers;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Test;

/** A peer cannot choose how much memory the server uses for the HTTP/2 headers that it has sent. */
class HeaderTableTest extends Sites {

    private static final String LOOPBACK = "127.0.0.1";
    private static final String GRPC = "application/grpc";
    private static final int DEFAULT_BYTES = 4_096;
    private static final int TIMEOUT_MS = 60_000;

    private final RosterServer.Builder builder = RosterServer.builder().port(0).set(Setting.SHUTDOWN_GRACE, 0);

    @Test
    void callsOnTheGrpcPortUseASmallTable() throws Exception {
        assertCallsUseSmallTable(connect(opened(builder.start()).grpcPort()));
    }

    @Test
    void callsOnTheMainPortUseASmallTable() throws Exception {
        assertCallsUseSmallTable(connect(opened(builder.start()).port()));
    }

    @Test
    void callsWithTlsUseASmallTable() throws Exception {
        TestCertificates authority = new TestCertificates("Roster tests");
        TestCertificates.Issued issued = authority.issue("CN=server");
        RosterServer server = opened(builder.set(Setting.TLS_CERT, issued.certificateIn(folder.resolve("server.pem")))
                .set(Setting.TLS_KEY, issued.keyIn(folder.resolve("server.key")))
                .start());
        for (int port : List.of(server.grpcPort(), server.port())) {
            assertCallsUseSmallTable(connect(authority.clientContext(null), port));
        }
    }

    @Test
    void callsOnTheClusterPortUseASmallTable() throws Exception {
        int port = Ports.free();
        opened(member(port, List.of(port), Map.of()));

        assertCallsUseSmallTable(connect(port));
    }

    /** On this port, gRPC itself does the handshake. */
    @Test
    void callsOnTheClusterPortWithTlsUseASmallTable() throws Exception {
        TestCertificates authority = new TestCertificates("Roster tests");
        TestCertificates.Issued issued = authority.issue("CN=member");
        int port = Ports.free();
        Map<Setting, Object> tls = Map.of(
                Setting.TLS_CERT, issued.certificateIn(folder.resolve("member.pem")),
                Setting.TLS_KEY, issued.keyIn(folder.resolve("member.key")),
                Setting.CLUSTER_CA, authority.certificateIn(folder.resolve("ca.pem")));
        opened(member(port, List.of(port), tls));

        assertCallsUseSmallTable(connect(authority.clientContext(issued), port));
    }

    @Test
    void plainRequestsUseASmallTable() throws Exception {
        HeaderTablePeer client = client(opened(builder.start()).port());
        client.announce(Integer.MAX_VALUE);

        assertThat(client.request("GET", "/health/live", "text/plain").status()).hasToString("200");
        assertThat(client.tableBytes()).isEqualTo(DEFAULT_BYTES);
    }

    @Test
    void laterSettingsCanShrinkTheTableButNotGrowIt() throws Exception {
        HeaderTablePeer client = client(opened(builder.start()).grpcPort());
        for (int announced : List.of(DEFAULT_BYTES, 2_000, 100, 0)) {
            client.announce(announced);
            callUnknownMethods(client);
            assertThat(client.tableBytes()).isEqualTo(announced);

            client.announce(Integer.MAX_VALUE);
            callUnknownMethods(client);
            assertThat(client.tableBytes()).isEqualTo(announced);
        }
    }

    /** Netty keeps each change of the size until it can send it with the next headers. */
    @Test
    void changesOfTheSizeDoNotPileUp() throws Exception {
        HeaderTablePeer client = client(opened(builder.start()).grpcPort());
        for (int i = 0; i < 1_000; i++) {
            client.announce(i % 2 == 0 ? 0 : DEFAULT_BYTES);
        }

        client.request("POST", "/unknown/Method", GRPC);

        assertThat(client.lastBlock().length()).isLessThan(200);
    }

    @Test
    void callsToAnotherMemberUseASmallTable() throws Exception {
        ServerSocket listener = listener();
        NettyEventLoops loops = opened(new NettyEventLoops(1, 100));
        GrpcTransport transport = new ClusterPort(new Member(LOOPBACK, Ports.free()), loops, null, null)
                .connect(new Member(LOOPBACK, listener.getLocalPort()));
        opened(transport::close);

        var unused = transport.ask(Question.getDefaultInstance(), TIMEOUT_MS);

        assertThat(acceptCall(listener).tableBytes()).isEqualTo(DEFAULT_BYTES);
    }

    @Test
    void aHealthCheckUsesASmallTable() throws Exception {
        ServerSocket listener = listener();
        NettyEventLoops loops = opened(new NettyEventLoops(1, 100));
        HealthCheck check = HealthCheck.parse("check", "grpc;timeout=10s;interval=60s");

        opened(new NetworkProber(loops, CheckedNetworks.LOOPBACK, new Workers()))
                .probe(LOOPBACK, listener.getLocalPort(), check, Closing.RESET, result -> {});

        assertThat(acceptCall(listener).tableBytes()).isEqualTo(DEFAULT_BYTES);
    }

    @Test
    void theTimeoutsOfCallsToASourceRegistryStayOutOfTheTable() throws Exception {
        ServerSocket listener = listener();
        HostAndPort server = HostAndPort.fromParts(LOOPBACK, listener.getLocalPort());
        CheckSourceRequest source =
                CheckSourceRequest.newBuilder().setSource("roster://" + server).build();
        ManagedChannel channel = SourceAddress.of(source, Set.of("roster"), CheckedNetworks.LOOPBACK)
                .connect(server, server.getPort());
        opened(channel::shutdownNow);

        var unused = HealthGrpc.newFutureStub(channel)
                .withDeadlineAfter(TIMEOUT_MS, TimeUnit.MILLISECONDS)
                .check(HealthCheckRequest.getDefaultInstance());

        // A literal that is never indexed, and the length of its name (RFC 7541, section 6.2.3).
        assertThat(acceptCall(listener).lastBlock()).contains("\u0010\u000cgrpc-timeout");
    }

    private void assertCallsUseSmallTable(Socket socket) throws Exception {
        HeaderTablePeer client = opened(HeaderTablePeer.client(socket));
        client.announce(Integer.MAX_VALUE);
        callUnknownMethods(client);
        assertThat(client.tableBytes()).isEqualTo(DEFAULT_BYTES);
    }

    /** The responses repeat the names. They are only readable if both ends agree on what has left the table. */
    private static void callUnknownMethods(HeaderTablePeer client) throws Exception {
        for (int name : List.of(1, 2, 1, 3, 4, 1, 4)) {
            String method = "unknown/" + Integer.toString(name).repeat(1_800);
            Http2Headers response = client.request("POST", '/' + method, GRPC);
            assertThat(response.get("grpc-message")).hasToString("Method not found: " + method);
        }
    }

    private static Socket connect(int port) throws IOException {
        return new Socket(InetAddress.getLoopbackAddress(), port);
    }

    private static Socket connect(SSLContext tls, int port) throws IOException {
        SSLSocket socket = (SSLSocket) tls.getSocketFactory().createSocket(LOOPBACK, port);
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setApplicationProtocols(new String[] {"h2"});
        socket.setSSLParameters(parameters);
        return socket;
    }

    private HeaderTablePeer client(int port) throws IOException {
        return opened(HeaderTablePeer.client(connect(port)));
    }

    private ServerSocket listener() throws IOException {
        ServerSocket listener = opened(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
        listener.setSoTimeout(TIMEOUT_MS);
        return listener;
    }

    /** Announces a huge table, and reads the headers of the first call. */
    private HeaderTablePeer acceptCall(ServerSocket listener) throws Exception {
        HeaderTablePeer server = opened(HeaderTablePeer.server(listener.accept()));
        server.announce(Integer.MAX_VALUE);
        server.readHeaders();
        return server;
    }
}
