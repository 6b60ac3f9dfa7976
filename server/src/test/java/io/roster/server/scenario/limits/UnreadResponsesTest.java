// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.roster.proto.v1.GetServerRequest;
import io.roster.proto.v1.Instance;
import io.roster.proto.v1.ListInstancesRequest;
import io.roster.proto.v1.OperatorGrpc;
import io.roster.proto.v1.RegisterInstanceRequest;
import io.roster.proto.v1.RegistryGrpc;
import io.roster.proto.v1.ServerSummary;
import io.roster.proto.v1.ServiceRef;
import io.roster.proto.v1.WatchRequest;
import io.roster.server.RosterServer;
import io.roster.server.settings.Setting;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A client that requests long lists and does not read them. It may use a part of the memory, and others continue. */
@Tag("memory")
class UnreadResponsesTest {

    private static final int INSTANCES = 600;
    private static final int MAX_UNREAD = 4 << 20;
    private static final ServiceRef ORDERS =
            ServiceRef.newBuilder().setName("orders").build();

    private RosterServer server;
    private ManagedChannel honest;
    private ManagedChannel hostile;

    @BeforeEach
    void start() throws IOException {
        server = RosterServer.builder()
                .port(0)
                .set(Setting.SHUTDOWN_GRACE, 0)
                .set(Setting.MAX_UNREAD_BYTES, MAX_UNREAD)
                // The test sends no heartbeats.
                .set(Setting.HEARTBEAT_TIMEOUT, 600_000)
                .set(Setting.DELETE_TIMEOUT, 900_000)
                .start();
        honest = channel();
        hostile = channel();
        for (int i = 0; i < INSTANCES; i++) {
            RegistryGrpc.newBlockingStub(honest)
                    .registerInstance(RegisterInstanceRequest.newBuilder()
                            .setService(ORDERS)
                            .setInstance(Instance.newBuilder()
                                    .setIp("10.0." + i / 250 + '.' + i % 250)
                                    .setPort(80)
                                    .putMetadata("text", "a".repeat(1_000)))
                            .build());
        }
    }

    @AfterEach
    void stop() {
        honest.shutdownNow();
        hostile.shutdownNow();
        server.close();
    }

    private ManagedChannel channel() {
        return NettyChannelBuilder.forAddress("127.0.0.1", server.grpcPort())
                .usePlaintext()
                // Clients of gRPC usually enlarge their window, which would take the responses.
                .flowControlWindow(65_535)
                .maxInboundMessageSize(64 << 20)
                .build();
    }

    /** Starts a call and never reads its messages. */
    private <Q, R> void startWithoutReading(
            io.grpc.MethodDescriptor<Q, R> method, Q request, BlockingQueue<Status> ends) {
        ClientCall<Q, R> call = hostile.newCall(method, CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        ends.add(status);
                    }
                },
                new Metadata());
        call.sendMessage(request);
        call.halfClose();
    }

    private void watchWithoutReading(int calls, BlockingQueue<Status> ends) {
        for (int i = 0; i < calls; i++) {
            startWithoutReading(
                    RegistryGrpc.getWatchMethod(),
                    WatchRequest.newBuilder().setService(ORDERS).build(),
                    ends);
        }
    }

    private int listSize() {
        return ClientCalls.blockingUnaryCall(
                        honest,
                        RegistryGrpc.getListInstancesMethod(),
                        CallOptions.DEFAULT.withDeadlineAfter(20, TimeUnit.SECONDS),
                        ListInstancesRequest.newBuilder().setService(ORDERS).build())
                .getInstancesCount();
    }

    /** Whether the server has room for the list of another client. */
    private boolean isServed() {
        try {
            return listSize() == INSTANCES;
        } catch (StatusRuntimeException full) {
            assertThat(full.getStatus().getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
            return false;
        }
    }

    private ServerSummary summary() {
        return OperatorGrpc.newBlockingStub(honest).getServer(GetServerRequest.getDefaultInstance());
    }

    private long unreadBytes() {
        return summary().getUnreadBytes();
    }

    @Test
    void unreadUnaryResponsesAreLimitedAndOthersAreServed() throws InterruptedException {
        BlockingQueue<Status> ends = new LinkedBlockingQueue<>();
        for (int i = 0; i < 50; i++) {
            startWithoutReading(
                    RegistryGrpc.getListInstancesMethod(),
                    ListInstancesRequest.newBuilder().setService(ORDERS).build(),
                    ends);
        }
        Status refused = ends.poll(1, TimeUnit.MINUTES);
        assertThat(refused).isNotNull();
        assertThat(refused.getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
        assertThat(refused.getDescription()).contains("max-unread-bytes");
        assertThat(unreadBytes()).isBetween(1L, (long) MAX_UNREAD);
        assertThat(listSize()).isEqualTo(INSTANCES);
        hostile.shutdownNow();
        while (unreadBytes() > 0) {
            TimeUnit.MILLISECONDS.sleep(10);
        }
    }

    @Test
    void unreadWatchesAreLimitedAndOthersAreServed() throws InterruptedException {
        BlockingQueue<Status> ends = new LinkedBlockingQueue<>();
        watchWithoutReading(50, ends);
        while (unreadBytes() == 0) {
            TimeUnit.MILLISECONDS.sleep(10);
        }
        assertThat(unreadBytes()).isLessThanOrEqualTo(MAX_UNREAD);
        assertThat(listSize()).isEqualTo(INSTANCES);
        assertThat(ends).isEmpty();
    }

    /** The client keeps its connection open and answers pings. */
    @Test
    void aClientThatDoesNotReadIsDisconnectedWhenTheMemoryIsNeeded() throws InterruptedException {
        BlockingQueue<Status> ends = new LinkedBlockingQueue<>();
        watchWithoutReading(50, ends);
        List<ManagedChannel> others = new ArrayList<>();
        try {
            // One connection can use only a part of the memory.
            for (int i = 0; i < 4; i++) {
                others.add(channel());
                hostile = others.get(i);
                watchWithoutReading(2, ends);
            }
            // The clients' calls do not end before their messages are read, so the server's counter is checked.
            while (!isServed() || summary().getSlowConsumerConnections() == 0) {
                TimeUnit.MILLISECONDS.sleep(100);
            }
        } finally {
            others.forEach(ManagedChannel::shutdownNow);
        }
    }

    /** The responses are longer than the buffers of the operating system. Each socket has its own view of the list. */
    @Test
    void unreadHttpResponsesAreLimitedAndOthersAreServed() throws Exception {
        List<Socket> sockets = new ArrayList<>();
        try {
            for (int i = 0; i < 20; i++) {
                Socket socket = new Socket();
                socket.setReceiveBufferSize(4_096);
                socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), server.port()));
                sockets.add(socket);
                String request = "GET /nacos/v1/ns/instance/list?serviceName=orders&clusters=DEFAULT,c" + i
                        + " HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n";
                socket.getOutputStream().write(request.repeat(20).getBytes(StandardCharsets.US_ASCII));
            }
            while (unreadBytes() < MAX_UNREAD / 2) {
                TimeUnit.MILLISECONDS.sleep(10);
            }
            assertThat(unreadBytes()).isLessThan(2L * MAX_UNREAD);
            while (!isServed()) {
                TimeUnit.MILLISECONDS.sleep(100);
            }
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
        while (unreadBytes() > 0) {
            TimeUnit.MILLISECONDS.sleep(10);
        }
    }
}
