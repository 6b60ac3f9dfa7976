// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.nacos;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.net.HostAndPort;
import com.google.protobuf.ByteString;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.roster.proto.nacos.BiRequestStreamGrpc;
import io.roster.proto.nacos.Payload;
import io.roster.proto.nacos.RequestGrpc;
import io.roster.server.core.model.CheckedNetworks;
import io.roster.server.loop.Threads;
import io.roster.server.migration.nacos.Recording.Message;
import io.roster.server.migration.source.SourceAddress;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** An HTTP and a gRPC port that replay a {@link Recording}, or make one as a proxy of a real Nacos. Thread: any. */
final class RecordedNacos implements AutoCloseable {
    static final String APPLICATION = "Nacos-Java-Client:v2.1.77";
    static final String APPLICATION_IP = "127.0.0.77";

    private static final Context.Key<String> PEER = Context.key("peer");
    private static final List<String> HEADERS =
            List.of("casMd5", "betaIps", "Long-Pulling-Timeout", "Long-Pulling-Timeout-No-Hangup");

    /** Requests that got no response. */
    final List<String> failures = new CopyOnWriteArrayList<>();

    final AtomicInteger logins = new AtomicInteger();

    private final Recording recording;
    private final @Nullable HostAndPort real;
    private final HttpServer http;
    private final Server grpc;
    private final ExecutorService calls =
            Threads.pool("recorded-nacos", 1, 1_000, new ThreadPoolExecutor.AbortPolicy());

    // Guarded by this object's lock.
    private final Map<String, ManagedChannel> channels = new ConcurrentHashMap<>();
    private final List<StreamObserver<Payload>> streams = new ArrayList<>();

    /** By user. Clients and recordings get the name of the user as the token. */
    private final Map<String, String> tokens = new HashMap<>();

    /** @param real null to replay */
    RecordedNacos(Recording recording, @Nullable HostAndPort real) throws IOException {
        this.recording = recording;
        this.real = real;
        http = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        http.createContext("/", this::onHttp);
        http.start();
        grpc = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new Requests())
                .addService(new Pushes())
                .intercept(new Peers())
                // A stream is then known before the next request of its connection.
                .executor(calls)
                .build()
                .start();
    }

    SourceAddress address(String user, String password) {
        return new SourceAddress(
                "nacos",
                "nacos",
                List.of(HostAndPort.fromParts("127.0.0.1", http.getAddress().getPort())),
                "",
                Map.of("grpc", Integer.toString(grpc.getPort())),
                user,
                password,
                CheckedNetworks.LOOPBACK,
                "");
    }

    private synchronized Message respond(String request, boolean isStep, Callable<Message> forward) {
        try {
            if (real == null) {
                return isStep ? replayStep(request) : Objects.requireNonNull(recording.find(request), "not recorded");
            }
            Message response = forward.call();
            if (isStep) {
                recording.addStep(request, response);
            } else {
                recording.addRead(request, response);
            }
            return response;
        } catch (Exception failure) {
            failures.add(request + ": " + failure);
            return new Message("502", NacosLink.body());
        }
    }

    private Message replayStep(String request) {
        Recording.Step step = Objects.requireNonNull(recording.advance(request), "not the next step");
        step.pushes()
                .forEach((stream, push) -> streams.get(Integer.parseInt(stream)).onNext(payload(push)));
        return step.response();
    }

    private void onHttp(HttpExchange exchange) throws IOException {
        String method = exchange.getRequestMethod();
        String path = exchange.getRequestURI().getPath();
        String form = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
        String user = Objects.toString(exchange.getRequestHeaders().getFirst("Authorization"), "")
                .replace("Bearer ", "");
        String headers = HEADERS.stream()
                .filter(exchange.getRequestHeaders()::containsKey)
                .map(name -> " " + name + ": " + exchange.getRequestHeaders().getFirst(name))
                .collect(Collectors.joining());
        logins.addAndGet(path.endsWith("/login") ? 1 : 0);
        Message response = respond(
                String.join(" ", user, method, exchange.getRequestURI().toString(), form + headers)
                        .strip(),
                !method.equals("GET") && !path.matches(".*/(login|listener)"),
                () -> forward(exchange, form, user));
        byte[] body = response.text().getBytes(UTF_8);
        // On a connection that stays open, each body would wait for a delayed ACK.
        exchange.getResponseHeaders().set("Connection", "close");
        exchange.sendResponseHeaders(Integer.parseInt(response.status()), body.length == 0 ? -1 : body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }

    private Message forward(HttpExchange exchange, String form, String user) throws IOException {
        HttpURLConnection call = (HttpURLConnection)
                URI.create("http://" + real + exchange.getRequestURI()).toURL().openConnection(Proxy.NO_PROXY);
        call.setRequestMethod(exchange.getRequestMethod());
        exchange.getRequestHeaders().forEach((name, values) -> call.setRequestProperty(name, values.get(0)));
        if (!user.isEmpty()) {
            call.setRequestProperty("Authorization", "Bearer " + tokens.get(user));
        }
        if (!form.isEmpty()) {
            call.setDoOutput(true);
            call.getOutputStream().write(form.getBytes(UTF_8));
        }
        int status = call.getResponseCode();
        try (InputStream in = status < 400 ? call.getInputStream() : call.getErrorStream()) {
            JsonNode body = NacosHttp.parse(in == null ? "" : new String(in.readAllBytes(), UTF_8));
            if (body instanceof ObjectNode login && login.has("accessToken")) {
                String name = form.replaceFirst("username=([^&]*).*", "$1");
                tokens.put(name, login.path("accessToken").asText());
                login.put("accessToken", name);
            }
            return new Message(Integer.toString(status), body);
        }
    }

    /** Nacos tells clients apart by their connections. */
    private ManagedChannel channel() {
        HostAndPort server = Objects.requireNonNull(real);
        return channels.computeIfAbsent(
                PEER.get(),
                peer -> NettyChannelBuilder.forAddress(
                                new InetSocketAddress(server.getHost(), server.getPort() + 1_000))
                        .usePlaintext()
                        .build());
    }

    private static Message message(Payload payload) {
        return new Message(
                payload.getMetadata().getType(),
                NacosHttp.parse(payload.getBody().getValue().toStringUtf8()));
    }

    private static Payload payload(Message message) {
        Payload.Builder payload = Payload.newBuilder();
        payload.getMetadataBuilder().setType(message.status());
        payload.getBodyBuilder().setValue(ByteString.copyFromUtf8(message.text()));
        return payload.build();
    }

    private static StreamObserver<Payload> observer(Consumer<Payload> receiver) {
        return new StreamObserver<>() {
            @Override
            public void onNext(Payload payload) {
                receiver.accept(payload);
            }

            @Override
            public void onError(Throwable failure) {}

            @Override
            public void onCompleted() {}
        };
    }

    @Override
    public void close() {
        channels.values().forEach(ManagedChannel::shutdownNow);
        grpc.shutdownNow();
        http.stop(0);
    }

    private static final class Peers implements ServerInterceptor {
        @Override
        public <Q, R> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
            String peer = String.valueOf(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
            return Contexts.interceptCall(Context.current().withValue(PEER, peer), call, headers, next);
        }
    }

    private final class Requests extends RequestGrpc.RequestImplBase {
        @Override
        public void request(Payload payload, StreamObserver<Payload> responses) {
            Message request = message(payload);
            String user = payload.getMetadata().getHeadersOrDefault("accessToken", "");
            responses.onNext(payload(respond(
                    String.join(" ", user, request.status(), request.text()).strip(),
                    !request.status().matches(".*(Check|Query)Request"),
                    () -> {
                        Payload.Builder sent = payload.toBuilder();
                        sent.getMetadataBuilder().putHeaders("accessToken", tokens.getOrDefault(user, ""));
                        return message(RequestGrpc.newBlockingStub(channel()).request(sent.build()));
                    })));
            responses.onCompleted();
        }
    }

    private final class Pushes extends BiRequestStreamGrpc.BiRequestStreamImplBase {
        @Override
        public StreamObserver<Payload> requestBiStream(StreamObserver<Payload> client) {
            synchronized (RecordedNacos.this) {
                String number = Integer.toString(streams.size());
                streams.add(client);
                return real == null ? observer(acknowledgement -> {}) : relay(number, client);
            }
        }

        private StreamObserver<Payload> relay(String number, StreamObserver<Payload> client) {
            StreamObserver<Payload> server = BiRequestStreamGrpc.newStub(channel())
                    .requestBiStream(observer(push -> {
                        synchronized (RecordedNacos.this) {
                            // It would be replayed before its stream exists.
                            if (!push.getMetadata().getType().equals("SetupAckRequest")) {
                                recording.addPush(number, message(push));
                            }
                            client.onNext(push);
                        }
                    }));
            return observer(payload -> {
                Payload.Builder sent = payload.toBuilder();
                // Unlike the mirror, an application states its address.
                if (message(payload).body().path("clientVersion").asText().equals(APPLICATION)) {
                    sent.getMetadataBuilder().setClientIp(APPLICATION_IP);
                }
                server.onNext(sent.build());
            });
        }
    }
}
