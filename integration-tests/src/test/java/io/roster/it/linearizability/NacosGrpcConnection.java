// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.linearizability;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.roster.it.fixture.nacos.NacosPayload;
import io.roster.proto.nacos.BiRequestStreamGrpc;
import io.roster.proto.nacos.Payload;
import io.roster.proto.nacos.RequestGrpc;
import java.io.IOException;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** A stream and unary requests, as the clients of Nacos 2 and 3 use them. A client listens again after each change. */
final class NacosGrpcConnection implements NacosConnection, StreamObserver<Payload> {

    private static final int NOT_FOUND = 300;
    private static final long TIMEOUT_MS = 10_000;
    private static final long WAIT_MS = 200;

    /** Stands for the end of the stream among the pushes. */
    private static final Payload END = Payload.getDefaultInstance();

    private final ManagedChannel channel;
    private final BlockingQueue<Payload> pushes = new LinkedBlockingQueue<>();
    private final StreamObserver<Payload> stream;
    private boolean isSetUp;

    /** What the server was last told. */
    private Map<String, String> listened = Map.of();

    NacosGrpcConnection(Member member) {
        channel = NettyChannelBuilder.forAddress(Network.HOST, member.grpcPort())
                .usePlaintext()
                .directExecutor()
                .build();
        stream = BiRequestStreamGrpc.newStub(channel).requestBiStream(this);
        stream.onNext(NacosPayload.setup());
    }

    @Override
    public Collection<String> listen(Map<String, String> md5s) throws IOException, InterruptedException {
        Set<String> changed = new LinkedHashSet<>();
        if (isSetUp && !md5s.equals(listened)) {
            listened = md5s;
            ObjectNode request = JsonNodeFactory.instance.objectNode().put("listen", true);
            ArrayNode contexts = request.putArray("configListenContexts");
            md5s.forEach((key, md5) -> contexts.add(name(key).put("md5", md5)));
            JsonNode response = ask("ConfigBatchListenRequest", request);
            // The Java client keeps its connection after this failure, and waits for a notification.
            if (!response.path("message").asText().contains("repeat the request")) {
                successful(response)
                        .path("changedConfigs")
                        .forEach(each -> changed.add(each.path("dataId").asText()));
            }
            return changed;
        }
        Payload push = pushes.poll(WAIT_MS, TimeUnit.MILLISECONDS);
        if (push == null) {
            return changed;
        } else if (push.equals(END)) {
            throw new IOException("the stream has ended");
        }
        JsonNode body = NacosPayload.body(push);
        switch (push.getMetadata().getType()) {
            case "SetupAckRequest" -> isSetUp = true;
            case "ConnectResetRequest" -> throw new IOException("the server sends its clients away");
            case "ClientDetectionRequest" ->
                stream.onNext(NacosPayload.acknowledgement("ClientDetectionResponse", body));
            case "ConfigChangeNotifyRequest" -> {
                stream.onNext(NacosPayload.acknowledgement("ConfigChangeNotifyResponse", body));
                changed.add(body.path("dataId").asText());
                listened = Map.of();
            }
            default -> throw new AssertionError("unexpected push: " + push);
        }
        return changed;
    }

    @Override
    public String read(String key) throws IOException {
        JsonNode response = ask("ConfigQueryRequest", name(key));
        return response.path("errorCode").asInt() == NOT_FOUND
                ? Effect.ABSENT
                : successful(response).path("content").asText();
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }

    @Override
    public void onNext(Payload push) {
        pushes.add(push);
    }

    @Override
    public void onError(Throwable failure) {
        pushes.add(END);
    }

    @Override
    public void onCompleted() {
        pushes.add(END);
    }

    private JsonNode ask(String type, JsonNode body) throws IOException {
        try {
            return NacosPayload.body(RequestGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(TIMEOUT_MS, TimeUnit.MILLISECONDS)
                    .request(NacosPayload.of(type, body)));
        } catch (StatusRuntimeException failure) {
            throw new IOException(failure);
        }
    }

    private static JsonNode successful(JsonNode response) throws IOException {
        if (!response.path("success").asBoolean()) {
            throw new IOException(response.toString());
        }
        return response;
    }

    private static ObjectNode name(String key) {
        return JsonNodeFactory.instance
                .objectNode()
                .put("dataId", key)
                .put("group", "DEFAULT_GROUP")
                .put("tenant", "");
    }
}
