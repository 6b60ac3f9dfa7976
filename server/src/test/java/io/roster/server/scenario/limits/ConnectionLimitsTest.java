// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.limits;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.grpc.stub.ClientCalls;
import io.roster.proto.v1.GetServerRequest;
import io.roster.proto.v1.ListServicesRequest;
import io.roster.proto.v1.ListServicesResponse;
import io.roster.proto.v1.OperatorGrpc;
import io.roster.proto.v1.RegistryGrpc;
import io.roster.proto.v1.ServerSummary;
import io.roster.server.RosterServer;
import io.roster.server.fixture.Loopback;
import io.roster.server.fixture.TestCertificates;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The connection limits per address and in total. A client that reaches them does not block other clients. */
class ConnectionLimitsTest {

    /** How many calls a client may cancel within {@link #CANCELLING_WINDOW}. A busy machine may need longer for so many. */
    private static final int MAX_CANCELLED_CALLS = 10_000;

    private static final Duration CANCELLING_WINDOW = Duration.ofSeconds(10);
    private static final int CANCELLING_ROUNDS = 5;

    private static final String FIRST = "127.0.0.1";
    private static final String SECOND = "127.0.0.2";
    private static final String THIRD = "127.0.0.3";

    private static final String QUESTION = "GET /health/live HTTP/1.1\r\nHost: localhost\r\n\r\n";

    private static final String LONG_POLL = """
            POST /nacos/v1/cs/configs/listener HTTP/1.1
            Host: localhost
            Long-Pulling-Timeout: 3600000
            Content-Type: application/x-www-form-urlencoded
            Content-Length: 34

            Listening-Configs=orders%02G%02%01""".replace("\n", "\r\n");

    enum Port {
        MAIN,
        GRPC
    }

    private final RosterServer.Builder builder = RosterServer.builder()
            .port(0)
            .set(Setting.SHUTDOWN_GRACE, 0)
            .set(Setting.MAX_CONNECTIONS, 7)
            .set(Setting.CONNECTIONS_PER_ADDRESS, 5);

    private final List<Socket> open = new ArrayList<>();

    @AfterEach
    void closeAll() throws IOException {
        for (Socket each : open) {
            each.close();
        }
    }

    @ParameterizedTest
    @EnumSource
    void connectionsPerAddressAreLimited(Port port) throws Exception {
        try (RosterServer server = builder.start()) {
            for (int i = 0; i < 5; i++) {
                assertThat(isAccepted(port, server, FIRST)).isTrue();
            }
            assertThat(isAccepted(port, server, FIRST)).as("sixth connection").isFalse();
            assertThat(isAccepted(port, server, SECOND)).as("another address").isTrue();
            closeAll();
            while (!isAccepted(port, server, FIRST)) {
                TimeUnit.MILLISECONDS.sleep(10);
            }
        }
    }

    @Test
    void connectionsOfTheGrpcPortAreLimited() throws Exception {
        try (RosterServer server = builder.start()) {
            for (int i = 0; i < 5; i++) {
                assertThat(isAccepted(Port.GRPC, server, FIRST)).isTrue();
            }
            assertThat(isAccepted(Port.GRPC, server, SECOND)).isTrue();
            assertThat(isAccepted(Port.GRPC, server, SECOND)).isTrue();
            assertThat(isAccepted(Port.GRPC, server, THIRD))
                    .as("eighth connection: it replaces an idle one")
                    .isTrue();
            // The server closes the oldest idle connection, so this read ends.
            assertThat(open.get(0).getInputStream().readAllBytes()).isNotNull();
            closeAll();
            ManagedChannel operator = channel(server);
            try {
                // This client is also refused until the server has noticed that the others are closed.
                ServerSummary summary = OperatorGrpc.newBlockingStub(operator)
                        .withWaitForReady()
                        .getServer(GetServerRequest.getDefaultInstance());
                assertThat(summary.getConnections()).isBetween(1L, 7L);
                assertThat(summary.getLimitsMap()).containsEntry("max-connections", "7");
            } finally {
                operator.shutdownNow();
            }
            assertThat(isAccepted(Port.MAIN, server, THIRD)).as("HTTP port").isTrue();
        }
    }

    /** Long polls whose clients have left end some seconds after the port is full, not when their time has passed. */
    @Test
    void aFullMainPortMakesRoomForNewClients() throws Exception {
        builder.set(Setting.MAX_HTTP_CONNECTIONS, 20).set(Setting.CONNECTIONS_PER_ADDRESS, 1_000);
        try (RosterServer server = builder.start()) {
            for (int i = 0; i < 60; i++) {
                connect(server.port(), FIRST).getOutputStream().write(LONG_POLL.getBytes(US_ASCII));
            }
            closeAll();
            assertThat(isAccepted(Port.MAIN, server, SECOND)).isTrue();
        }
    }

    @Test
    void aTlsConnectionCountsOnce(@TempDir Path folder) throws Exception {
        TestCertificates.Issued issued = new TestCertificates("Roster tests").issue("CN=server");
        builder.set(Setting.TLS_CERT, issued.certificateIn(folder.resolve("server.pem")))
                .set(Setting.TLS_KEY, issued.keyIn(folder.resolve("server.key")));
        try (RosterServer server = builder.start()) {
            for (int i = 0; i < 5; i++) {
                SSLSocket tls = (SSLSocket) trusting()
                        .getSocketFactory()
                        .createSocket(connect(server.port(), FIRST), "localhost", server.port(), true);
                // Keeps a reference, because a garbage-collected socket closes its connection.
                open.add(tls);
                tls.startHandshake();
                assertThat(answers(tls, QUESTION)).isTrue();
            }
            assertThat(isAccepted(Port.MAIN, server, FIRST))
                    .as("sixth connection")
                    .isFalse();
        }
    }

    /** A cancelled call costs the client almost nothing, but the server has to handle it. */
    @Test
    void aClientThatCancelsThousandsOfCallsIsDisconnected() throws Exception {
        try (RosterServer server = builder.start()) {
            ManagedChannel cancelling = channel(server);
            ManagedChannel other = channel(server);
            try {
                assertThat(list(cancelling)).isNotNull();
                assertThat(list(other)).isNotNull();
                CountDownLatch disconnected = new CountDownLatch(1);
                cancelling.notifyWhenStateChanged(ConnectivityState.READY, disconnected::countDown);
                boolean wasFast = false;
                for (int round = 0; round < CANCELLING_ROUNDS && !wasFast; round++) {
                    long startNs = System.nanoTime();
                    cancelCalls(cancelling, 2 * MAX_CANCELLED_CALLS);
                    if (disconnected.getCount() == 0) {
                        break;
                    }
                    wasFast = System.nanoTime() - startNs < CANCELLING_WINDOW.toNanos();
                }
                assertThat(wasFast).as("still connected after too many calls").isFalse();
                assertThat(list(other)).isNotNull();
                assertThat(other.getState(false)).isEqualTo(ConnectivityState.READY);
            } finally {
                cancelling.shutdownNow();
                other.shutdownNow();
            }
        }
    }

    /** Cancels calls on one connection, and waits until the server has seen all of them or has closed the connection. */
    private static void cancelCalls(ManagedChannel channel, int count) {
        for (int i = 0; i < count; i++) {
            ClientCall<ListServicesRequest, ListServicesResponse> call =
                    channel.newCall(RegistryGrpc.getListServicesMethod(), CallOptions.DEFAULT);
            call.start(new ClientCall.Listener<>() {}, new Metadata());
            call.cancel("given up", null);
        }
        try {
            list(channel);
        } catch (StatusRuntimeException disconnected) {
            assertThat(disconnected.getStatus().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
        }
    }

    private static ManagedChannel channel(RosterServer server) {
        return NettyChannelBuilder.forAddress("127.0.0.1", server.grpcPort())
                .usePlaintext()
                .build();
    }

    private static ListServicesResponse list(ManagedChannel channel) {
        return ClientCalls.blockingUnaryCall(
                channel,
                RegistryGrpc.getListServicesMethod(),
                CallOptions.DEFAULT,
                ListServicesRequest.getDefaultInstance());
    }

    private Socket connect(int port, String from) throws IOException {
        Socket socket = new Socket();
        open.add(socket);
        socket.bind(new InetSocketAddress(Loopback.address(from), 0));
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        return socket;
    }

    private boolean isAccepted(Port port, RosterServer server, String from) throws IOException {
        return port == Port.MAIN
                ? answers(connect(server.port(), from), QUESTION)
                : answers(connect(server.grpcPort(), from), "");
    }

    /** Whether the server sends anything. HTTP answers and gRPC sends its settings; a refused connection is closed. */
    private static boolean answers(Socket socket, String question) {
        try {
            socket.getOutputStream().write(question.getBytes(US_ASCII));
            return socket.getInputStream().read() >= 0;
        } catch (IOException reset) {
            return false;
        }
    }

    private static SSLContext trusting() throws Exception {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
        return context;
    }
}
