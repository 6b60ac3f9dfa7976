// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.google.common.base.Joiner;
import com.google.common.collect.Maps;
import io.roster.server.fixture.client.NacosPeer;
import io.roster.server.fixture.client.Peer;
import io.roster.server.settings.Setting;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a publication does with the attributes that it leaves out or sends empty. */
@Tag("clients")
class EmptyAttributesTest {

    private static final String NAME = "dataId=app&group=G&groupName=G";
    private static final List<String> ATTRIBUTES =
            List.of("appName", "desc", "use", "effect", "schema", "config_tags", "type");

    @AutoClose
    private final HttpServer server;

    EmptyAttributesTest(@TempDir Path folder) {
        server = HttpServer.start(Map.of(Setting.DATA_DIR, folder, Setting.DURABLE, true, Setting.SHUTDOWN_GRACE, 0));
    }

    @Test
    void anEmptyParameterClearsItsAttribute() {
        for (String path : List.of("/v1/cs/configs", "/v2/cs/config", "/v3/admin/cs/config", "/v3/console/cs/config")) {
            check(attributes -> server.post(path + '?' + NAME + "&content=a&"
                    + Joiner.on('&').withKeyValueSeparator('=').join(attributes)));
        }
    }

    @Test
    void anEmptyAdditionOverGrpcClearsItsAttribute() throws Exception {
        try (var connection = Peer.at("127.0.0.1").grpc(server.port())) {
            NacosPeer client = new NacosPeer(connection.channel(), "127.0.0.1");
            check(attributes -> client.ask(
                    "ConfigPublishRequest",
                    "{'dataId':'app','group':'G','content':'a','additionMap':"
                            + new JsonMapper().valueToTree(attributes) + '}'));
        }
    }

    private void check(Consumer<Map<String, String>> publish) {
        publish.accept(Maps.toMap(ATTRIBUTES, name -> "yaml"));
        publish.accept(Map.of());
        assertThat(stored()).containsOnly("yaml");

        publish.accept(Maps.toMap(ATTRIBUTES, name -> ""));
        assertThat(stored()).containsExactly("", "", "", "", "", "", "yaml");
    }

    private List<String> stored() {
        JsonNode detail = server.get("/v3/admin/cs/config?" + NAME).data();
        return ATTRIBUTES.stream()
                .map(name -> detail.required(name.replace("config_tags", "configTags"))
                        .asText())
                .toList();
    }
}
