// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.model;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import io.roster.it.fixture.Timeouts;
import io.roster.it.fixture.nacos.NacosPayload;
import io.roster.proto.nacos.BiRequestStreamGrpc;
import io.roster.proto.nacos.Payload;
import io.roster.proto.nacos.RequestGrpc;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A consumer on the gRPC protocol of Nacos. Pushes arrive on a thread of gRPC. */
final class NacosSubscriber implements StreamObserver<Payload> {
    private final ManagedChannel channel;
    private final Consumer consumer;
    private final StreamObserver<Payload> stream;
    private final CompletableFuture<Boolean> setUp = new CompletableFuture<>();
    private final JsonNode first;
    private volatile @Nullable JsonNode pushed;

    NacosSubscriber(ManagedChannel channel, Consumer consumer) {
        this.channel = channel;
        this.consumer = consumer;
        ask("ServerCheckRequest", "module: 'naming'");
        stream = BiRequestStreamGrpc.newStub(channel).requestBiStream(this);
        String labels = "{source: 'sdk', module: 'naming', AppName: '%s', app_zone: '%s'}"
                .formatted(consumer.app(), consumer.zone());
        String setup = "{clientVersion: 'Nacos-Java-Client:v2.5.1', abilityTable: {}, labels: " + labels + '}';
        send(NacosPayload.of("ConnectionSetupRequest", Server.parse(setup)));
        setUp.orTimeout(Timeouts.EVENT.toSeconds(), TimeUnit.SECONDS).join();
        first = ask("SubscribeServiceRequest", "subscribe: true, clusters: '" + consumer.cluster() + "'");
    }

    JsonNode latest() {
        return Objects.requireNonNullElse(pushed, first);
    }

    JsonNode queryHealthy() {
        return ask("ServiceQueryRequest", "healthyOnly: true, cluster: '" + consumer.cluster() + "'");
    }

    JsonNode ask(String type, String fields) {
        String request = "{namespace: '%s', groupName: 'DEFAULT_GROUP', serviceName: 'orders', %s}"
                .formatted(consumer.namespace(), fields);
        JsonNode response = NacosPayload.body(
                RequestGrpc.newBlockingStub(channel).request(NacosPayload.of(type, Server.parse(request))));
        assertThat(response.path("resultCode").asInt()).as("%s", response).isEqualTo(200);
        return response.path("serviceInfo");
    }

    @Override
    public void onNext(Payload message) {
        String type = message.getMetadata().getType();
        JsonNode body = NacosPayload.body(message);
        if (type.equals("SetupAckRequest")) {
            setUp.complete(true);
            return;
        }
        if (body.has("serviceInfo")) {
            pushed = body.get("serviceInfo");
        }
        send(NacosPayload.acknowledgement(type.replace("Request", "Response"), body));
    }

    @Override
    public void onError(Throwable failure) {
        setUp.completeExceptionally(failure);
    }

    @Override
    public void onCompleted() {}

    private synchronized void send(Payload message) {
        stream.onNext(message);
    }
}
