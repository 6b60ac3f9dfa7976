// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.setup;

import static org.assertj.core.api.Assertions.assertThat;

import com.jayway.jsonpath.JsonPath;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.ClassUtils;

class MetadataTest {

    private static final Path METADATA = Path.of("src/main/resources/META-INF/spring-configuration-metadata.json");

    @Test
    void anIdeKnowsEachPropertyWithItsTypeAndDefault() throws IOException {
        try (InputStream json = Files.newInputStream(METADATA)) {
            List<Map<String, Object>> properties = JsonPath.read(json, "$.properties");

            assertThat(properties)
                    .map(each ->
                            each.get("name") + " " + each.get("type") + " " + each.getOrDefault("defaultValue", ""))
                    .containsExactlyInAnyOrderElementsOf(
                            declared("roster", RosterProperties.class).toList());
        }
    }

    private static Stream<String> declared(String prefix, Class<?> group) {
        return Stream.of(group.getDeclaredConstructors()[0].getParameters()).flatMap(part -> {
            String name =
                    prefix + '.' + part.getName().replaceAll("[A-Z]", "-$0").toLowerCase(Locale.ROOT);
            if (part.getType().isRecord()) {
                return declared(name, part.getType());
            }
            String type = part.getType().isPrimitive()
                    ? ClassUtils.resolvePrimitiveIfNecessary(part.getType()).getName()
                    : part.getParameterizedType().getTypeName().replace(" ", "");
            DefaultValue value = part.getAnnotation(DefaultValue.class);
            return Stream.of(name + " " + type + " " + (value == null ? "" : String.join(",", value.value())));
        });
    }
}
