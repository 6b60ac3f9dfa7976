// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.limits;

import static io.roster.server.fixture.Eventually.eventually;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.roster.proto.v1.GetServerRequest;
import io.roster.proto.v1.OperatorGrpc;
import io.roster.proto.v1.RegistryGrpc;
import io.roster.proto.v1.ServerMessage;
import io.roster.proto.v1.WatchRequest;
import io.roster.server.RosterServer;
import io.roster.server.ServerInternals;
import io.roster.server.core.model.Budget;
import io.roster.server.fixture.BearerToken;
import io.roster.server.fixture.client.NacosPeer;
import io.roster.server.fixture.client.ReceivedStream;
import io.roster.server.fixture.server.SecuredServer;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Connections, streams and open calls count toward the budget of the heap. */
class ConnectionBudgetTest {

    private final List<ManagedChannel> channels = new ArrayList<>();

    @AfterEach
    void disconnect() {
        channels.forEach(ManagedChannel::shutdownNow);
    }

    private Channel connect(int port) {
        ManagedChannel channel =
                NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
        channels.add(channel);
        return channel;
    }

    private static ReceivedStream<?> watch(Channel channel) {
        ReceivedStream<ServerMessage> lists = new ReceivedStream<>();
        RegistryGrpc.newStub(channel)
                .watch(
                        WatchRequest.newBuilder()
                                .setService(SecuredServer.ORDERS)
                                .build(),
                        lists);
        return lists;
    }

    private static void useUp(Budget heap, String account) {
        heap.count(account, heap.maxOf(account) - heap.used(account));
    }

    @Test
    void aNacosClientIsChargedToTheAccountOfItsFirstRequest(@TempDir Path folder) throws Exception {
        try (SecuredServer server = new SecuredServer(folder)) {
            Budget heap = server.internals().registry().budgets().heap();
            NacosPeer client = new NacosPeer(connect(server.port()), "10.0.0.1").sending(server.reader.secret());
            client.ask("ServiceListRequest", "{'pageNo':1,'pageSize':1}");

            // The measured heap of such a client is 14.7 KiB.
            eventually(() -> heap.used() < 15_000);
            assertThat(heap.used("reader")).isEqualTo(heap.used()).isGreaterThan(12_000);
            disconnect();
            eventually(() -> heap.used() < 1_000);
        }
    }

    @Test
    void anAccountAtItsLimitGetsNoNewClientsButOthersDo(@TempDir Path folder) throws Exception {
        try (SecuredServer server = new SecuredServer(folder)) {
            useUp(server.internals().registry().budgets().heap(), "reader");

            Status rejection = watch(BearerToken.of(server.reader, connect(server.grpcPort())))
                    .end();
            assertThat(rejection.getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
            assertThat(rejection.getDescription()).contains("bytes of memory of reader");
            NacosPeer nacos = new NacosPeer(connect(server.grpcPort()), "10.0.0.1").sending(server.reader.secret());
            assertThat(nacos.ask("ServiceListRequest", "{}")).contains("bytes of memory of reader");

            watch(BearerToken.of(server.writer, connect(server.grpcPort()))).next();
        }
    }

    @Test
    void callsWithoutARequestCountUntilTheyEnd(@TempDir Path folder) throws Exception {
        try (SecuredServer server = new SecuredServer(folder)) {
            Budget heap = server.internals().registry().budgets().heap();
            List<ClientCall<HealthCheckRequest, HealthCheckResponse>> calls = new ArrayList<>();
            for (int i = 0; i < 100; i++) {
                calls.add(server.channel().newCall(HealthGrpc.getCheckMethod(), CallOptions.DEFAULT));
                calls.get(i).start(new ClientCall.Listener<>() {}, new Metadata());
            }
            // gRPC flushes the headers of these calls only with the next message of the connection.
            HealthGrpc.newBlockingStub(server.channel()).check(HealthCheckRequest.getDefaultInstance());
            assertThat(heap.used()).isGreaterThan(400_000);

            calls.forEach(call -> call.cancel("the test is over", null));
            eventually(() -> heap.used() < 10_000);
        }
    }

    @Test
    void operatorsAndProbesReachAFullServerWithoutAuthentication() throws Exception {
        try (RosterServer server =
                RosterServer.builder().port(0).set(Setting.SHUTDOWN_GRACE, 0).start()) {
            Budget heap = new ServerInternals(server).registry().budgets().heap();
            heap.count("", heap.max());

            assertThat(watch(connect(server.grpcPort())).end().getDescription()).contains("bytes of memory");
            OperatorGrpc.newBlockingStub(connect(server.grpcPort())).getServer(GetServerRequest.getDefaultInstance());
            HealthGrpc.newBlockingStub(connect(server.port())).check(HealthCheckRequest.getDefaultInstance());
            assertThat(get(server, "/nacos/v1/ns/operator/metrics")).startsWith("HTTP/1.1 200");
            disconnect();
            eventually(() -> heap.used() == heap.max());
        }
    }

    private static String get(RosterServer server, String path) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
            String request = "GET " + path + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), US_ASCII);
        }
    }
}
