// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.roster.server.core.model.ServiceName;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The server sends a detection request to idle clients and removes those that do not answer. */
class ClientDetectionTest {

    @AutoClose
    private final NacosWireServer server = new NacosWireServer();

    private final NacosWireServer.Client client = server.client();

    @Test
    void anActiveClientGetsNoDetectionRequest() {
        for (int i = 0; i < 20; i++) {
            server.loops.advance(15_000);
            client.ask("HealthCheckRequest", "{}");
        }
        assertThat(client.received()).isEmpty();
    }

    @Test
    void anIdleClientThatAnswersTheDetectionRequestIsKept() {
        for (int i = 0; i < 5; i++) {
            server.loops.advance(22_000);
            assertThat(client.received())
                    .singleElement()
                    .asString()
                    .matches("ClientDetectionRequest .*\"requestId\":\"\\d+\".*");
            client.send("ClientDetectionResponse", "{\"resultCode\":200}");
        }
        assertThat(server.clients.count()).isEqualTo(1);
    }

    @Test
    void aClientThatDoesNotAnswerIsRemovedWithItsInstances() {
        client.register("orders", "10.0.0.1");
        server.loops.advance(24_000);
        assertThat(server.clients.count()).isEqualTo(1);
        server.loops.advance(3_000);
        assertThat(server.clients.count()).isZero();
        assertThat(server.registry.stats().services()).isZero();
        assertThat(client.stream.status()).isNotNull();
        assertThat(client.ask("HealthCheckRequest", "{}")).contains("\"errorCode\":301");
    }

    @Test
    void aProcessPauseDoesNotCountAsAMissingAnswer() {
        server.loops.advance(22_000);
        assertThat(client.received()).hasSize(1);
        server.loops.freeze(60_000);
        client.send("ClientDetectionResponse", "{\"resultCode\":200}");
        server.loops.advance(5_000);
        assertThat(server.clients.count()).isEqualTo(1);
    }

    @Test
    void aClientLostDuringAProcessPauseReconnectsWithoutAChangeOfTheList() {
        client.register("orders", "10.0.0.1");
        NacosWireServer.Client consumer = server.client();
        consumer.subscribe("orders", "");
        consumer.receivedAfterDelay();
        server.loops.freeze(40_000, client::vanish);
        consumer.ask("HealthCheckRequest", "{}");
        server.loops.advance(5_000);
        assertThat(server.clients.count()).isEqualTo(2);
        server.client().register("orders", "10.0.0.1");
        server.loops.advance(10_000);
        assertThat(server.clients.count()).isEqualTo(2);
        assertThat(server.registry.stats().claims()).isEqualTo(1);
        assertThat(consumer.received()).as("lists").noneMatch(each -> each.contains("\"hosts\":[]"));
        assertThat(server.registry
                        .snapshot(new ServiceName("public", "DEFAULT_GROUP", "orders"))
                        .revision())
                .isEqualTo(1);
    }

    @Test
    void aSlowConsumerIsRemovedAfterFiveMinutes() {
        client.subscribe("orders", "");
        client.receivedAfterDelay();
        NacosWireServer.Client provider = server.client();
        client.stopReading(() -> provider.register("orders", "10.0.0.1"));
        provider.register("orders", "10.0.0.2");
        provider.disconnect();
        for (int i = 0; i < 29; i++) {
            server.loops.advance(10_000);
            client.ask("HealthCheckRequest", "{}");
        }
        assertThat(server.clients.count()).isEqualTo(1);
        server.loops.advance(12_000);
        assertThat(server.clients.count()).isZero();
    }

    @Test
    void aStoppingServerAsksItsClientsToReconnect() {
        NacosWireServer.Client go = server.client("Nacos-Go-Client:v2.3.5");
        server.reset();
        assertThat(go.received()).singleElement().asString().startsWith("ConnectResetRequest");
        assertThat(go.stream.status()).isNull();
        server.loops.advance(2_000);
        assertThat(go.stream.status()).isNotNull();
    }

    /** The end of its stream would make it reconnect a second time. */
    @Test
    void aJavaClientThatIsSlowToReconnectKeepsItsStream() {
        NacosWireServer.Client go = server.client("Nacos-Go-Client:v2.3.5");

        server.loops.advance(1_000);
        server.moveTo("127.0.0.2:8848");
        server.loops.advance(9_000);

        assertThat(client.received()).singleElement().asString().startsWith("ConnectResetRequest");
        assertThat(client.stream.status()).isNull();
        assertThat(go.stream.status()).isNotNull();
        assertThat(server.hasJavaClients()).isTrue();

        server.loops.advance(1_000);

        assertThat(client.stream.status()).isNotNull();
        assertThat(server.hasJavaClients()).isFalse();
    }

    /** With a request as well, it would reconnect twice. */
    @Test
    void aStoppingStandaloneServerOnlyEndsTheStreamOfAJavaClient() {
        client.register("orders", "10.0.0.1");

        server.reset();

        assertThat(client.received()).isEmpty();
        assertThat(client.stream.status()).extracting(Status::getCode).isEqualTo(Status.Code.UNAVAILABLE);
        assertThat(server.node.list("orders")).hasSize(1);
    }
}
