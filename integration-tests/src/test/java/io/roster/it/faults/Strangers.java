// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.faults;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.handler.codec.http2.Http2Exception;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.roster.it.fixture.grpc.Http2Call;
import io.roster.it.fixture.nacos.NacosPayload;
import io.roster.proto.nacos.BiRequestStreamGrpc;
import io.roster.proto.nacos.Payload;
import io.roster.proto.nacos.RequestGrpc;
import io.roster.proto.v1.ConfigGrpc;
import io.roster.proto.v1.ConfigSelector;
import io.roster.proto.v1.ImportConfigsRequest;
import io.roster.proto.v1.WatchConfigsRequest;
import io.roster.proto.xds.AggregatedDiscoveryServiceGrpc;
import io.roster.proto.xds.DiscoveryRequest;
import io.roster.proto.xds.DiscoveryResponse;
import io.roster.proto.xds.Node;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * Callers who could once end a server or keep it from answering others, each with few requests. They have no credentials, or a
 * token with few rights. Each call sends one request. Thread: any.
 */
final class Strangers implements AutoCloseable {

    /** What they send. */
    enum Kind {
        /** Without credentials. */
        LONG_FORM,
        LONG_NACOS_MESSAGE,
        SLOW_FORM,
        SLOW_MESSAGE,
        /** With a token. */
        LONG_JSON,
        ALIASES,
        MANY_ENTRIES,
        LONG_ATTRIBUTE,
        LONG_POLL,
        LONG_NODE_NAME,
        LONG_APP_NAME,
        MANY_PREFIXES
    }

    /** The answer if the server has accepted something that lasts, and the stranger has ended it. */
    static final String HELD = "held";

    /** What Nacos answers to a request on a connection without a stream. */
    private static final String UNREGISTERED = "301";

    private static final int MIB = 1 << 20;
    private static final int HOLD_MS = 3_000;
    private static final int TIMEOUT_MS = 60_000;
    private static final byte[] PADDING = "a".repeat(16_000).getBytes(US_ASCII);
    private static final String FORM = "application/x-www-form-urlencoded";
    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    private final int port;
    private final String token;
    private final ManagedChannel connection;
    private final Channel channel;
    private final byte[] aliases = archive(aliases());
    private final byte[] entries =
            archive("metadata:\n" + "- {group: DEFAULT_GROUP, dataId: strange}\n".repeat(200_000));

    /**
     * @param port the main port of a server without TLS
     * @param token may write services, and configurations of the default group, whose names begin with {@code strange}
     */
    Strangers(int port, String token) throws IOException {
        this.port = port;
        this.token = token;
        this.connection = connect();
        Metadata headers = new Metadata();
        headers.put(AUTHORIZATION, "Bearer " + token);
        this.channel = ClientInterceptors.intercept(connection, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    private ManagedChannel connect() {
        return NettyChannelBuilder.forAddress("127.0.0.1", port + 1_000)
                .usePlaintext()
                .build();
    }

    /** A few lists that contain each other. As a text, the last one would have 14 GB. */
    private static String aliases() {
        StringBuilder lists = new StringBuilder("a0: &a0 [xxxxxxxx, xxxxxxxx]\n");
        for (int i = 1; i < 16; i++) {
            String former = String.join(", ", Collections.nCopies(4, "*a" + (i - 1)));
            lists.append("a%d: &a%d [%s]\n".formatted(i, i, former));
        }
        return lists + "metadata:\n- {group: DEFAULT_GROUP, dataId: strange, desc: *a15}";
    }

    private static byte[] archive(String metadata) throws IOException {
        ByteArrayOutputStream archive = new ByteArrayOutputStream();
        try (ZipOutputStream zip = new ZipOutputStream(archive)) {
            zip.putNextEntry(new ZipEntry("DEFAULT_GROUP/strange"));
            zip.write('x');
            zip.putNextEntry(new ZipEntry(".metadata.yml"));
            zip.write(metadata.getBytes(US_ASCII));
        }
        return archive.toByteArray();
    }

    /**
     * Sends one request and waits for the answer.
     *
     * @return the status of HTTP or gRPC, or {@link #HELD}
     * @throws IOException if the connection ends without an answer
     */
    String call(Kind kind, Random random) throws IOException, InterruptedException {
        int number = random.nextInt(1_000_000);
        String instance = "serviceName=strange&ip=127.0.0.1&port=" + (1 + number % 100);
        return switch (kind) {
            case LONG_FORM -> post("/nacos/v1/ns/instance", "", FORM, instance + "&a=", 14 * MIB, 0);
            case LONG_NACOS_MESSAGE -> nacosMessage();
            case SLOW_FORM ->
                post("/nacos/v1/ns/instance", "", FORM, instance + "&a=", MIB + random.nextInt(7 * MIB), HOLD_MS);
            case SLOW_MESSAGE -> slowMessage();
            case LONG_JSON ->
                post(
                        "/roster.v1.Config/Publish",
                        token,
                        "application/json",
                        "{\"key\":{\"dataId\":\"strange\"},\"force\":true,\"content\":\"",
                        9 * MIB,
                        0);
            case ALIASES -> send(aliases);
            case MANY_ENTRIES -> send(entries);
            case LONG_ATTRIBUTE ->
                post(
                        "/nacos/v1/cs/configs",
                        token,
                        FORM,
                        "group=DEFAULT_GROUP&content=x&dataId=strange" + number % 40 + "&schema=" + number,
                        32_000,
                        0);
            case LONG_POLL ->
                post(
                        "/nacos/v1/cs/configs/listener",
                        token,
                        FORM,
                        "Listening-Configs=" + names(number, "strange%d-%d%%02DEFAULT_GROUP%%02%%01"),
                        0,
                        0);
            case LONG_NODE_NAME -> discover(number);
            case LONG_APP_NAME -> post("/nacos/v1/ns/instance", token, FORM, instance + "&app=", 10 * MIB, 0);
            case MANY_PREFIXES -> watch(number);
        };
    }

    /** Makes a call of each kind at the same time; the server may not run. */
    void callAll(Random random) throws InterruptedException {
        List<Thread> callers = new ArrayList<>();
        for (Kind kind : Kind.values()) {
            Random ofKind = new Random(random.nextLong());
            Thread caller = new Thread(
                    () -> {
                        try {
                            call(kind, ofKind);
                        } catch (IOException | InterruptedException refused) {
                            // The guarantees for other clients must hold, whatever the server answers.
                        }
                    },
                    kind.name());
            caller.start();
            callers.add(caller);
        }
        for (Thread caller : callers) {
            caller.join();
        }
    }

    private static String names(int number, String format) {
        StringBuilder names = new StringBuilder();
        for (int i = 0; i < 3_000; i++) {
            names.append(format.formatted(number, i));
        }
        return names.toString();
    }

    /**
     * Sends a request and returns its status.
     *
     * @param padding how many letters follow the beginning
     * @param holdMs the time before the last of them
     */
    private String post(String path, String credentials, String type, String beginning, int padding, int holdMs)
            throws IOException, InterruptedException {
        String end = type.equals(FORM) ? "" : "\"}";
        String head = "POST " + path + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Type: " + type
                + "\r\nLong-Pulling-Timeout: 30000"
                + (credentials.isEmpty() ? "" : "\r\nAuthorization: Bearer " + credentials)
                + "\r\nContent-Length: " + (beginning.length() + padding + end.length()) + "\r\n\r\n";
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(path.endsWith("listener") ? HOLD_MS : TIMEOUT_MS);
            OutputStream output = socket.getOutputStream();
            try {
                output.write((head + beginning).getBytes(US_ASCII));
                int left = padding;
                for (; left > PADDING.length; left -= PADDING.length) {
                    output.write(PADDING);
                }
                TimeUnit.MILLISECONDS.sleep(holdMs);
                output.write(PADDING, 0, left);
                output.write(end.getBytes(US_ASCII));
            } catch (IOException refused) {
                // The server may answer earlier.
            }
            String status = new BufferedReader(new InputStreamReader(socket.getInputStream(), US_ASCII)).readLine();
            if (status == null) {
                throw new IOException("no answer to " + path);
            }
            return status.split(" ", 3)[1];
        } catch (SocketTimeoutException held) {
            if (path.endsWith("listener")) {
                return HELD;
            }
            throw held;
        }
    }

    /** Opens a connection as Nacos clients do, without credentials, and sends a request without them. */
    private String nacosMessage() {
        Payload request = Payload.newBuilder()
                .setMetadata(io.roster.proto.nacos.Metadata.newBuilder().setType("InstanceRequest"))
                .setBody(Any.newBuilder().setValue(ByteString.copyFromUtf8("{\"a\":\"" + "a".repeat(9 * MIB) + "\"}")))
                .build();
        ManagedChannel client = connect();
        try {
            BiRequestStreamGrpc.newStub(client)
                    .requestBiStream(new IgnoredAnswers<>())
                    .onNext(NacosPayload.setup());
            return status(() -> {
                String code = UNREGISTERED;
                // Until the first message on the stream has arrived.
                while (code.equals(UNREGISTERED)) {
                    Payload answer = RequestGrpc.newBlockingStub(client)
                            .withDeadlineAfter(TIMEOUT_MS, TimeUnit.MILLISECONDS)
                            .request(request);
                    code = NacosPayload.body(answer).path("errorCode").asText();
                }
                return code;
            });
        } finally {
            client.shutdownNow();
        }
    }

    /** The answers on a stream that only has to be open. */
    private static class IgnoredAnswers<T> implements StreamObserver<T> {

        @Override
        public void onNext(T answer) {
            // The stream stays open.
        }

        @Override
        public void onError(Throwable failure) {
            onCompleted();
        }

        @Override
        public void onCompleted() {
            // The next request shows it.
        }
    }

    private interface Call {
        String answer();
    }

    private static String status(Call call) {
        try {
            return call.answer();
        } catch (StatusRuntimeException refusal) {
            return refusal.getStatus().getCode().name();
        }
    }

    /** Announces a long message and does not send its end. */
    private String slowMessage() throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port + 1_000)) {
            socket.setSoTimeout(HOLD_MS);
            Http2Call call = new Http2Call(socket, "Request/request");
            call.send(new byte[] {0, 0, (byte) 0x90, 0, 0});
            // More would need the server's permission.
            for (int i = 0; i < 4; i++) {
                call.send(PADDING);
            }
            String end = call.awaitEnd();
            return Status.fromCodeValue(Integer.parseInt(end.substring(0, end.indexOf(' '))))
                    .getCode()
                    .name();
        } catch (SocketTimeoutException held) {
            return HELD;
        } catch (Http2Exception malformed) {
            throw new IOException(malformed);
        }
    }

    private String send(byte[] archive) {
        return status(() -> {
            var unused = ConfigGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(TIMEOUT_MS, TimeUnit.MILLISECONDS)
                    .import_(ImportConfigsRequest.newBuilder()
                            .setArchive(ByteString.copyFrom(archive))
                            .setCheckOnly(true)
                            .build());
            return "OK";
        });
    }

    private String watch(int number) {
        WatchConfigsRequest.Builder request = WatchConfigsRequest.newBuilder();
        for (int i = 0; i < 1_000; i++) {
            request.addSelectors(ConfigSelector.newBuilder()
                    .setDataId("strange" + number + i)
                    .setPrefix(true));
        }
        String end = status(() -> {
            Iterator<?> events = ConfigGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(HOLD_MS, TimeUnit.MILLISECONDS)
                    .watch(request.build());
            while (events.hasNext()) {
                events.next();
            }
            return "OK";
        });
        return end.equals(Status.Code.DEADLINE_EXCEEDED.name()) ? HELD : end;
    }

    /** Opens a stream for a node with a long name and keeps it open for a while. */
    private String discover(int number) throws InterruptedException {
        CompletableFuture<String> end = new CompletableFuture<>();
        StreamObserver<DiscoveryRequest> requests = AggregatedDiscoveryServiceGrpc.newStub(channel)
                .streamAggregatedResources(new IgnoredAnswers<DiscoveryResponse>() {
                    @Override
                    public void onError(Throwable failure) {
                        end.complete(Status.fromThrowable(failure).getCode().name());
                    }

                    @Override
                    public void onCompleted() {
                        end.complete("OK");
                    }
                });
        requests.onNext(DiscoveryRequest.newBuilder()
                .setNode(Node.newBuilder().setId("n".repeat(9 * MIB)))
                .setTypeUrl("type.googleapis.com/envoy.config.listener.v3.Listener")
                .addResourceNames("strange" + number)
                .build());
        try {
            return end.get(HOLD_MS, TimeUnit.MILLISECONDS);
        } catch (TimeoutException held) {
            requests.onCompleted();
            return HELD;
        } catch (ExecutionException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    @Override
    public void close() {
        connection.shutdownNow();
    }
}
