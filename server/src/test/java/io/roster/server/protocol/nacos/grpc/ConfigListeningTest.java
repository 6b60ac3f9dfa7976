// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** When a Nacos client is notified that a configuration has changed. */
class ConfigListeningTest {

    private static final String NAME = "\"dataId\":\"d\",\"group\":\"g\",\"tenant\":\"\"";

    private final NacosWireServer server = new NacosWireServer();
    private final NacosWireServer.Client listener = server.client();
    private final NacosWireServer.Client publisher = server.client();

    @BeforeEach
    void listen() {
        publish("a");
        listen("");
        read("a");
        assertThat(listen("0cc175b9c0f1b6a831c399e269772661")).contains("\"changedConfigs\":[]");
    }

    @AfterEach
    void close() {
        server.close();
    }

    private void publish(String content) {
        assertThat(publisher.ask("ConfigPublishRequest", "{" + NAME + ",\"content\":\"" + content + "\"}"))
                .contains("\"success\":true");
    }

    private String listen(String md5) {
        return listener.ask(
                "ConfigBatchListenRequest",
                "{\"listen\":true,\"configListenContexts\":[{" + NAME + ",\"md5\":\"" + md5 + "\"}]}");
    }

    private void read(String content) {
        assertThat(listener.ask("ConfigQueryRequest", "{" + NAME + "}")).contains("\"content\":\"" + content + "\"");
    }

    private int notifications() {
        return (int) listener.received().stream()
                .filter(message -> message.startsWith("ConfigChangeNotifyRequest"))
                .count();
    }

    @Test
    void manyChangesCauseOneNotificationUntilTheClientListensAgain() {
        publish("b");
        publish("c");
        publish("d");
        assertThat(notifications()).isEqualTo(1);

        assertThat(listen("0cc175b9c0f1b6a831c399e269772661")).contains("\"changedConfigs\":[{");
        publish("e");
        assertThat(notifications()).isEqualTo(1);
    }

    @Test
    void aClientThatDoesNotReadIsNotifiedAgain() {
        publish("b");
        assertThat(notifications()).isEqualTo(1);
        server.loops.advance(4_000);
        assertThat(notifications()).isZero();
        server.loops.advance(2_000);
        assertThat(notifications()).isEqualTo(1);
    }

    /** The Go client never says that it has stopped listening. */
    @Test
    void aClientThatNeverReadsIsNotifiedThreeTimesForEachChange() {
        server.loops.advance(1_000);
        publish("b");

        for (int i = 0; i < 10; i++) {
            server.loops.advance(4_000);
            List.of(listener, publisher).forEach(client -> client.ask("HealthCheckRequest", "{}"));
        }

        assertThat(notifications()).isEqualTo(3);
        publish("c");
        assertThat(notifications()).isEqualTo(1);
    }

    @Test
    void aMissingConfigurationHasTheFieldsThatTheRustClientRequires() {
        assertThat(listener.ask("ConfigQueryRequest", "{\"dataId\":\"none\",\"group\":\"g\"}"))
                .contains("\"errorCode\":300", "\"lastModified\":0", "\"beta\":false");
    }

    @Test
    void aRequestThatDoesNotSayWhetherToListenListens() {
        NacosWireServer.Client other = server.client();
        other.ask(
                "ConfigBatchListenRequest",
                "{\"configListenContexts\":[{" + NAME + ",\"md5\":\"0cc175b9c0f1b6a831c399e269772661\"}]}");

        publish("b");

        assertThat(other.received()).singleElement().asString().startsWith("ConfigChangeNotifyRequest");
    }

    /** The Rust client listens again only after a minute. */
    @Test
    void aClientThatReadsWithoutListeningAgainIsNotifiedOfTheNextChange() {
        publish("b");
        assertThat(notifications()).isEqualTo(1);
        read("b");
        publish("a");
        assertThat(notifications()).isZero();
        server.loops.advance(50);
        assertThat(notifications()).isEqualTo(1);

        read("a");
        server.loops.advance(20_000);
        assertThat(notifications()).isZero();
        publish("b");
        assertThat(notifications()).isEqualTo(1);
    }
}
