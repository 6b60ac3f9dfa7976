// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.client.EarlierState;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Pushes to Nacos clients after a start: they wait only if instances may be missing. */
class EarlierStateTest {

    private static final long STARTUP_GRACE_MS = 10_000;

    @ParameterizedTest
    @EnumSource(names = {"NONE", "RESTORED"})
    void withoutMissingInstancesTheFirstRegistrationIsPushedAtOnce(EarlierState earlier) {
        try (NacosWireServer server = new NacosWireServer(STARTUP_GRACE_MS, earlier)) {
            NacosWireServer.Client consumer = server.client();
            consumer.subscribe("orders", "");
            consumer.receivedAfterDelay();
            server.client().register("orders", "10.0.0.1");
            assertThat(server.node.node().startupGrace().isOver()).isFalse();
            assertThat(consumer.received()).singleElement().asString().contains("10.0.0.1");
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"OUTDATED", "UNKNOWN"})
    void withoutTheWholeStateOfTheEarlierRunAJavaClientKeepsItsListDuringStartupGrace(EarlierState earlier) {
        try (NacosWireServer server = new NacosWireServer(STARTUP_GRACE_MS, earlier)) {
            NacosWireServer.Client consumer = server.client();
            consumer.subscribe("orders", "");
            consumer.receivedAfterDelay();
            server.client().register("orders", "10.0.0.1");
            assertThat(consumer.received()).isEmpty();
            String query = "{\"serviceName\":\"orders\"}";
            assertThat(consumer.ask("ServiceQueryRequest", query))
                    .as("clients replace their list with the response, too")
                    .startsWith("QueryServiceResponse {\"resultCode\":500,")
                    .contains("may be incomplete");
            server.loops.advance(2 * STARTUP_GRACE_MS);
            assertThat(consumer.ask("ServiceQueryRequest", query)).contains("10.0.0.1");
            assertThat(consumer.received()).anyMatch(message -> message.contains("10.0.0.1"));
        }
    }

    /** These clients take the response to each subscription, so they have only a part already. */
    @ParameterizedTest
    @ValueSource(strings = {"Nacos-Go-Client:v2.3.5", "Nacos-Python-Client:v3.2.0", "Nacos-Rust-Client:0.8.0"})
    void aClientThatWasGivenAPartGetsEachAdditionAtOnce(String version) {
        try (NacosWireServer server = new NacosWireServer(STARTUP_GRACE_MS, EarlierState.UNKNOWN)) {
            server.client().register("orders", "10.0.0.1");
            NacosWireServer.Client consumer = server.client(version);
            assertThat(consumer.subscribe("orders", "")).contains("10.0.0.1");
            consumer.receivedAfterDelay();

            server.client().register("orders", "10.0.0.2");

            assertThat(server.node.registry().lists().states().isIncomplete()).isTrue();
            assertThat(consumer.received()).singleElement().asString().contains("10.0.0.1", "10.0.0.2");
        }
    }

    @Test
    void soDoesALaterSubscriptionOfAJavaClient() {
        try (NacosWireServer server = new NacosWireServer(60_000, EarlierState.UNKNOWN)) {
            NacosWireServer.Client consumer = server.client();
            server.loops.advance(10_000);
            consumer.subscribe("orders", "");
            consumer.receivedAfterDelay();

            server.client().register("orders", "10.0.0.1");

            assertThat(server.node.registry().lists().states().isIncomplete()).isTrue();
            assertThat(consumer.received()).anyMatch(message -> message.contains("10.0.0.1"));
        }
    }
}
