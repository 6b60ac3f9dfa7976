// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.nacos;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Throwables;
import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.roster.proto.nacos.BiRequestStreamGrpc;
import io.roster.proto.nacos.Payload;
import io.roster.proto.nacos.RequestGrpc;
import io.roster.server.loop.Threads;
import io.roster.server.migration.source.SourceAddress;
import io.roster.server.migration.source.SourceLoad;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.Text;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** A gRPC connection to Nacos 2 or 3 for one namespace, because pushes do not name theirs. It acknowledges each push. Thread: any that may wait. */
final class NacosLink implements StreamObserver<Payload>, AutoCloseable {
    /** Keeps the connection in use for proxies, and finds out if it is dead. */
    private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final int UNREGISTERED = 301;
    private static final int SETUP_ATTEMPTS = 50;

    private final NacosHttp http;
    private final SourceLoad load;
    private final BiConsumer<String, JsonNode> pushes;
    private final String name;
    private final ManagedChannel channel;

    /** Guarded by this object's lock. */
    private @Nullable StreamObserver<Payload> stream;

    /** Why it has ended; null while it has not. */
    private volatile @Nullable String end;

    private long checkedNanos = System.nanoTime();

    /** Gives the connection of a namespace. */
    @FunctionalInterface
    interface Pool {
        NacosLink link(String namespace) throws IOException;
    }

    /** @param pushes gets the type and the body of each push; must not block */
    NacosLink(SourceAddress address, NacosHttp http, SourceLoad load, BiConsumer<String, JsonNode> pushes)
            throws IOException {
        int port = Integer.parseInt(address.options()
                .getOrDefault("grpc", Integer.toString((http.server().getPort() + 1_000) % 65_536)));
        this.http = http;
        this.load = load;
        this.pushes = pushes;
        this.name = "the gRPC port " + Text.address(http.server().getHost(), port);
        this.channel = address.connect(http.server(), port);
    }

    static ObjectNode body() {
        return NacosHttp.JSON.createObjectNode();
    }

    /** @param client the name and version under which Nacos lists the connection */
    void open(String client) throws IOException {
        exchange("ServerCheckRequest", body());
        ObjectNode setup = body().put("clientVersion", client);
        setup.putObject("labels").put("source", "sdk").put("module", "naming").put("AppName", SourceLoad.APP);
        setup.putObject("abilityTable").put("fuzzyWatch", true);
        synchronized (this) {
            stream = BiRequestStreamGrpc.newStub(channel).requestBiStream(this);
        }
        send("ConnectionSetupRequest", setup);
        // Not all versions acknowledge it.
        for (int i = 0; i < SETUP_ATTEMPTS && end == null; i++) {
            if (exchange("HealthCheckRequest", body()).path("errorCode").asInt() != UNREGISTERED) {
                return;
            }
            Threads.sleep(50, "connecting");
        }
        throw new IOException(name + " does not accept the connection");
    }

    /** Throws if the connection has ended. Called by one thread. */
    void check() throws IOException {
        if (end == null && System.nanoTime() - checkedNanos > CHECK_NANOS) {
            checkedNanos = System.nanoTime();
            call("HealthCheckRequest", body());
        }
        if (end != null) {
            throw new IOException(name + ": " + end);
        }
    }

    JsonNode call(String type, ObjectNode request) throws IOException {
        JsonNode answer = exchange(type, request);
        if (answer.path("errorCode").asInt() == 403 && http.login().renew()) {
            answer = exchange(type, request);
        }
        if (answer.path("errorCode").asInt() == UNREGISTERED) {
            end = "it no longer knows the connection";
            throw new IOException(name + ": " + end);
        } else if (answer.path("resultCode").asInt() != 200) {
            throw RegistryException.precondition("Nacos responded with "
                    + answer.path("errorCode").asInt() + ": " + Text.shown(NacosHttp.text(answer, "message")));
        }
        return answer;
    }

    private JsonNode exchange(String type, ObjectNode request) throws IOException {
        Payload payload = payload(type, request, http.login().validToken());
        load.beforeRequest();
        try {
            return read(RequestGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(SourceAddress.TIMEOUT_MS, TimeUnit.MILLISECONDS)
                    .request(payload));
        } catch (StatusRuntimeException failure) {
            throw new IOException(
                    "cannot reach " + name + ": "
                            + Throwables.getRootCause(failure).getMessage(),
                    failure);
        }
    }

    private static Payload payload(String type, ObjectNode body, String token) {
        Payload.Builder payload = Payload.newBuilder();
        payload.getMetadataBuilder()
                .setType(type)
                .putHeaders("app", SourceLoad.APP)
                .putAllHeaders(token.isEmpty() ? Map.of() : Map.of("accessToken", token));
        payload.getBodyBuilder().setValue(ByteString.copyFromUtf8(body.toString()));
        return payload.build();
    }

    private static JsonNode read(Payload payload) {
        return NacosHttp.parse(payload.getBody().getValue().toStringUtf8());
    }

    private synchronized void send(String type, ObjectNode body) {
        Objects.requireNonNull(stream).onNext(payload(type, body, ""));
    }

    @Override
    public void onNext(Payload push) {
        String type = push.getMetadata().getType();
        JsonNode body = read(push);
        if (type.equals("ConnectResetRequest")) {
            end = "it has asked for a new connection";
        }
        pushes.accept(type, body);
        if (body.has("requestId")) {
            load.onPush();
            send(
                    type.equals("NamingFuzzyWatchSyncRequest")
                            ? "NamingFuzzyWatchChangeNotifyResponse"
                            : type.replaceFirst("Request$", "Response"),
                    body().put("resultCode", 200).put("requestId", NacosHttp.text(body, "requestId")));
        }
    }

    @Override
    public void onError(Throwable failure) {
        end = "the connection is broken (" + Throwables.getRootCause(failure).getMessage() + ')';
    }

    @Override
    public void onCompleted() {
        end = "it has closed the connection";
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
