// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.limits;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.grpc.ManagedChannel;
import io.grpc.channelz.v1.ChannelzGrpc;
import io.grpc.channelz.v1.GetServerSocketsRequest;
import io.grpc.channelz.v1.GetServersRequest;
import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.roster.server.RosterServer;
import io.roster.server.fixture.TestCertificates;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Connections to the gRPC port that do not use gRPC, such as port scanners and load balancer probes. */
class NonGrpcPeersTest {

    private static final int CONNECTIONS = 20;

    private final RosterServer.Builder builder = RosterServer.builder().port(0).set(Setting.SHUTDOWN_GRACE, 0);

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "GET / HTTP/1.1\r\nHost: a\r\n\r\n",
                "PRI * HTTP/2.0\r\n",
                "\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0"
            })
    void aPlainTextConnectionIsClosedAndFreed(String words) throws Exception {
        try (RosterServer server = builder.start()) {
            assertAllFreed(
                    server,
                    words,
                    NettyChannelBuilder.forAddress("127.0.0.1", server.grpcPort())
                            .usePlaintext()
                            .build());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n", "\u0016\3\1\0\1x"})
    void aConnectionToATlsPortIsClosedAndFreed(String words, @TempDir Path folder) throws Exception {
        TestCertificates authority = new TestCertificates("Roster tests");
        TestCertificates.Issued issued = authority.issue("CN=server");
        builder.set(Setting.TLS_CERT, issued.certificateIn(folder.resolve("server.pem")))
                .set(Setting.TLS_KEY, issued.keyIn(folder.resolve("server.key")));
        Path trusted = authority.certificateIn(folder.resolve("ca.pem"));
        try (RosterServer server = builder.start()) {
            assertAllFreed(
                    server,
                    words,
                    NettyChannelBuilder.forAddress("127.0.0.1", server.grpcPort())
                            .sslContext(GrpcSslContexts.forClient()
                                    .trustManager(trusted.toFile())
                                    .build())
                            .build());
        }
    }

    @Test
    void aStopDoesNotWaitForOpenConnectionsWithoutGrpc() throws Exception {
        RosterServer server = builder.set(Setting.SHUTDOWN_GRACE, 600_000).start();
        for (int i = 0; i < CONNECTIONS; i++) {
            connect(server, "");
        }
        server.close();
    }

    private static void assertAllFreed(RosterServer server, String words, ManagedChannel channel)
            throws IOException, InterruptedException {
        try {
            ChannelzGrpc.ChannelzBlockingStub channelz = ChannelzGrpc.newBlockingStub(channel);
            for (int i = 0; i < CONNECTIONS; i++) {
                connect(server, words);
            }
            // Only the connection of this client is left. The server may accept the last ones late.
            while (sockets(channelz, server.grpcPort()) != 1) {
                TimeUnit.MILLISECONDS.sleep(10);
            }
        } finally {
            channel.shutdownNow();
        }
    }

    private static void connect(RosterServer server, String words) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.grpcPort())) {
            socket.getOutputStream().write(words.getBytes(US_ASCII));
        }
    }

    /** Channelz also lists the servers of other tests in this process. */
    private static int sockets(ChannelzGrpc.ChannelzBlockingStub channelz, int port) {
        long own = channelz.getServers(GetServersRequest.getDefaultInstance()).getServerList().stream()
                .filter(each -> each.getListenSocketList().stream()
                        .anyMatch(socket -> socket.getName().contains(":" + port + ']')))
                .findFirst()
                .orElseThrow()
                .getRef()
                .getServerId();
        return channelz.getServerSockets(
                        GetServerSocketsRequest.newBuilder().setServerId(own).build())
                .getSocketRefCount();
    }
}
