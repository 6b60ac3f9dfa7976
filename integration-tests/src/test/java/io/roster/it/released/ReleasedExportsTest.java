// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.released;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Today's server accepts the configurations that a release has accepted, also from an export of that release. */
@Tag("upgrade")
@Tag("gate")
class ReleasedExportsTest {

    @TempDir
    private Path data;

    static List<ReleasedState> states() throws IOException {
        return ReleasedState.with("export.zip");
    }

    @ParameterizedTest
    @MethodSource("states")
    void anExportImportsWhole(ReleasedState state) throws Exception {
        byte[] archive = Files.readAllBytes(state.folder().resolve("export.zip"));
        try (TodaysServer server = new TodaysServer(data, state.messages())) {
            TextClient client = server.client();

            client.require("roster.v1.Config/Import {namespace:'grpc',archive:'"
                    + Base64.getEncoder().encodeToString(archive) + "'}");
            Answer uploaded = client.upload("/nacos/v1/cs/configs?import=true&namespace=public", archive);

            assertThat(uploaded.form()).as("%s", uploaded).contains("code=200");
            JsonNode exported = new JsonMapper()
                    .readTree(state.folder().resolve("export.json").toFile());
            assertThat(configurations(client, "grpc")).isNotEmpty().isEqualTo(exported);
            assertThat(configurations(client, "public")).isEqualTo(exported);
            state.check("export.txt", request -> client.call(request).form());
        }
    }

    /** What an export keeps of the configurations in a namespace. */
    static JsonNode configurations(TextClient client, String namespace) throws Exception {
        Map<String, JsonNode> fields = new TreeMap<>();
        for (JsonNode listed : client.require("roster.v1.Config/List {namespace:'" + namespace + "'}")
                .path("configs")) {
            JsonNode config = client.require("roster.v1.Config/Get {key:" + listed.path("key") + '}');
            for (String field : List.of("content", "type", "app", "description", "encryptedDataKey")) {
                fields.put(config.at("/key/dataId").asText() + '.' + field, config.required(field));
            }
        }
        return new JsonMapper().valueToTree(fields);
    }
}
