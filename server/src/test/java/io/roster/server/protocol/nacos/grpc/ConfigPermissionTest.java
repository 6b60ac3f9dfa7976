// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.security.TestAccess;
import io.roster.server.security.authentication.ApiToken;
import io.roster.server.security.authentication.UsersText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a Nacos client learns of configurations that its user may not read. */
class ConfigPermissionTest {

    private final ApiToken auditor = ApiToken.random();
    private final ApiToken publisher = ApiToken.random();
    private final TestAccess access;

    @AutoClose
    private final NacosWireServer server;

    private final NacosWireServer.Client listener;

    ConfigPermissionTest(@TempDir Path folder) throws IOException {
        access = new TestAccess(folder, others().token(auditor, "auditor", "read public g/orders"));
        server = new NacosWireServer(access.control());
        listener = server.client();
    }

    private UsersText others() {
        return new UsersText().token(publisher, "publisher", "write *");
    }

    @BeforeEach
    void publishBoth() {
        publish("secret", "1");
        publish("orders", "1");
    }

    @AfterEach
    void close() {
        access.close();
    }

    private static String name(String id) {
        return "\"dataId\":\"" + id + "\",\"group\":\"g\",\"tenant\":\"\"";
    }

    private void publish(String id, String content) {
        assertThat(listener.ask(
                        publisher, "ConfigPublishRequest", "{" + name(id) + ",\"content\":\"" + content + "\"}"))
                .contains("\"success\":true");
    }

    /** Listens to both as a client that has no content. */
    private String listen() {
        return listener.ask(
                auditor,
                "ConfigBatchListenRequest",
                "{\"listen\":true,\"configListenContexts\":[{" + name("secret") + ",\"md5\":\"\"},{" + name("orders")
                        + ",\"md5\":\"\"}]}");
    }

    private List<String> notifications() {
        return listener.received().stream()
                .filter(message -> message.startsWith("ConfigChangeNotifyRequest"))
                .toList();
    }

    @Test
    void oneRequestListensToTheReadableConfigurationsOnly() {
        assertThat(listen()).contains("\"resultCode\":200", "orders").doesNotContain("secret");
        publish("secret", "2");
        assertThat(notifications()).isEmpty();
        publish("orders", "2");
        assertThat(notifications()).singleElement().asString().contains("orders");
        assertThat(listener.ask(auditor, "ConfigQueryRequest", "{" + name("secret") + "}"))
                .contains("\"errorCode\":403");
    }

    @Test
    void aClientThatHasLostItsPermissionIsNotNotified() throws IOException {
        listen();
        access.becomes(others().token(auditor, "auditor", "read public g/bills"));
        server.loops.settle();
        publish("orders", "2");
        assertThat(notifications()).isEmpty();
    }
}
