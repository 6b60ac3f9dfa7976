// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli;

import static io.roster.server.cli.Reference.row;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Path;

/** Generates {@code spring-properties.md} from the metadata with which IDEs complete the starter's properties. */
final class StarterPropertiesPage {

    private static final Path METADATA =
            Path.of("../client-sdk/spring-boot-starter/src/main/resources/META-INF/spring-configuration-metadata.json");

    private StarterPropertiesPage() {}

    static String text() throws IOException {
        StringBuilder rows = new StringBuilder();
        for (JsonNode property : new ObjectMapper().readTree(METADATA.toFile()).required("properties")) {
            String suffix = property.required("type").asText().startsWith("java.util.Map") ? ".KEY" : "";
            String preset = property.path("defaultValue").asText();
            rows.append(row(
                    '`' + property.required("name").asText() + suffix + '`',
                    preset.isEmpty() ? "" : '`' + preset + '`',
                    property.required("description").asText()));
        }
        return """
        # Spring Boot properties

        Set these properties of the [starter](spring-boot.md) in `application.yml`, or wherever else Spring reads properties.

        | Property | Default | Meaning |
        |---|---|---|
        %s""".formatted(rows);
    }
}
