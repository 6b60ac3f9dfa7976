// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.faults;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.roster.it.fixture.security.Access;
import io.roster.proto.nacos.Payload;
import io.roster.proto.nacos.RequestGrpc;
import io.roster.proto.v1.ListInstancesRequest;
import io.roster.proto.v1.RegistryGrpc;
import io.roster.proto.v1.ServiceRef;
import io.roster.proto.v1.View;
import io.roster.proto.v1.WatchRequest;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/**
 * A client that tries to harm the server, as in the attacks that once succeeded: it does not read its responses, sends
 * malformed, long and compressed requests, expensive patterns and long user names. The server may refuse all of it; the
 * guarantees for other clients must hold. The number of requests is bounded.
 */
final class HostileClients {

    private static final int REQUESTS = 30;
    private static final int IDLE = 20;
    private static final int MANY_ELEMENTS = 200_000;

    private HostileClients() {}

    /**
     * Sends all requests once and keeps the connections open for the given time.
     *
     * @param port the main port
     */
    static void attack(Access access, int port, long lengthMs) throws IOException, InterruptedException {
        ManagedChannel channel =
                access.channel(port + 1_000).flowControlWindow(65_535).build();
        List<Socket> idle = new ArrayList<>();
        try {
            connect(idle, port);
            connect(idle, port + 1_000);
            for (int i = 0; i < REQUESTS; i++) {
                ServiceRef service = ServiceRef.newBuilder()
                        .setName(Plan.SUBSCRIBED.get(i % Plan.SUBSCRIBED.size()))
                        .build();
                send(
                        channel,
                        RegistryGrpc.getListInstancesMethod(),
                        ListInstancesRequest.newBuilder().setService(service).build());
                send(
                        channel,
                        RegistryGrpc.getWatchMethod(),
                        WatchRequest.newBuilder()
                                .setService(service)
                                .setView(View.newBuilder().addClusters("c" + i))
                                .build());
                send(
                        channel,
                        RegistryGrpc.getWatchMethod(),
                        WatchRequest.newBuilder()
                                .setService(ServiceRef.newBuilder().setName("unknown-" + i))
                                .build());
                send(channel, malformed(), new byte[] {-1, -1, -1, -1});
            }
            send(channel, RequestGrpc.getRequestMethod(), manyInstances());
            if (access instanceof Access.Open) {
                attackOverHttp("http://127.0.0.1:" + port + "/nacos");
                try (Strangers strangers = new Strangers(port, "")) {
                    strangers.callAll(new Random(lengthMs));
                }
            }
            TimeUnit.MILLISECONDS.sleep(lengthMs);
        } finally {
            channel.shutdownNow();
            for (Socket socket : idle) {
                close(socket);
            }
        }
    }

    /** Opens connections and sends nothing. */
    private static void connect(List<Socket> idle, int port) {
        for (int i = 0; i < IDLE; i++) {
            try {
                idle.add(new Socket(InetAddress.getLoopbackAddress(), port));
            } catch (IOException refused) {
                // The server does not run at the moment.
            }
        }
    }

    private static void close(Socket socket) {
        try {
            socket.close();
        } catch (IOException closed) {
            // The server may have closed it already.
        }
    }

    /** Sends a compressed request and never reads the response. */
    private static <Q, R> void send(ManagedChannel channel, MethodDescriptor<Q, R> method, Q request) {
        ClientCall<Q, R> call = channel.newCall(method, CallOptions.DEFAULT.withCompression("gzip"));
        call.start(new ClientCall.Listener<>() {}, new Metadata());
        call.sendMessage(request);
        call.halfClose();
    }

    private static MethodDescriptor<byte[], byte[]> malformed() {
        MethodDescriptor.Marshaller<byte[]> bytes = new MethodDescriptor.Marshaller<>() {
            @Override
            public InputStream stream(byte[] value) {
                return new ByteArrayInputStream(value);
            }

            @Override
            public byte[] parse(InputStream stream) {
                return new byte[0];
            }
        };
        return MethodDescriptor.newBuilder(bytes, bytes)
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName("roster.v1.Registry/RegisterInstance")
                .build();
    }

    private static Payload manyInstances() {
        String json = "{\"instances\":[" + "{},".repeat(MANY_ELEMENTS) + "{}]}";
        return Payload.newBuilder()
                .setMetadata(io.roster.proto.nacos.Metadata.newBuilder().setType("BatchInstanceRequest"))
                .setBody(Any.newBuilder().setValue(ByteString.copyFromUtf8(json)))
                .build();
    }

    private static void attackOverHttp(String nacos) throws InterruptedException {
        HttpClient client = HttpClient.newHttpClient();
        get(client, nacos + "/v1/ns/service/names?expr=" + "*a".repeat(30) + "*b");
        get(client, nacos + "/v1/ns/" + "a".repeat(10_000));
        try {
            client.send(
                    HttpRequest.newBuilder(URI.create(nacos + "/v1/auth/login"))
                            .timeout(Duration.ofSeconds(5))
                            .header("Content-Type", "application/x-www-form-urlencoded")
                            .POST(HttpRequest.BodyPublishers.ofString(
                                    "username=" + "u".repeat(500_000) + "&password=p"))
                            .build(),
                    HttpResponse.BodyHandlers.discarding());
        } catch (IOException refused) {
            // The server may close the connection, or not run.
        }
    }

    private static void get(HttpClient client, String uri) throws InterruptedException {
        try {
            client.send(
                    HttpRequest.newBuilder(URI.create(uri))
                            .timeout(Duration.ofSeconds(5))
                            .build(),
                    HttpResponse.BodyHandlers.discarding());
        } catch (IOException refused) {
            // The server may close the connection, or not run.
        }
    }
}
