// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.model;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.roster.server.core.model.Limits;
import io.roster.server.fixture.InstanceText;
import java.io.IOException;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class NacosHostTest {

    @Test
    void allServersWriteMetadataInTheSameOrder() throws IOException {
        List<String> keys = List.of("app", "dubbo", "env", "methods", "owner", "side", "version", "zone");
        Map<String, String> metadata = keys.stream().collect(Collectors.toMap(key -> key, key -> "x"));
        NacosHost host =
                NacosHost.of(InstanceText.service("orders"), InstanceText.at("10.0.0.1:80", metadata), Limits.DEFAULT);

        StringWriter text = new StringWriter();
        try (JsonGenerator json = new JsonFactory().createGenerator(text)) {
            json.writeStartObject();
            host.write(json);
        }

        assertThat(text.toString())
                .containsSubsequence(keys.stream().map(key -> '"' + key + "\":").toList());
    }
}
