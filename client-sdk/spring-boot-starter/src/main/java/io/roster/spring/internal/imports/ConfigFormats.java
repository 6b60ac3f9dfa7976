// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.spring.internal.imports;

import io.roster.client.Config;
import io.roster.spring.internal.environment.PropertyValues;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.Profiles;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ByteArrayResource;

/** Reads a content as YAML, JSON, XML or properties, by its name or its type. Stateless; thread: any. */
public final class ConfigFormats {

    enum Format {
        JSON,
        YAML,
        XML,
        PROPERTIES
    }

    private ConfigFormats() {}

    static Format of(String name, Config config) {
        if (name.endsWith(".json") || config.type().equals("json")) {
            return Format.JSON;
        }
        if (name.matches(".*\\.ya?ml") || config.type().equals("yaml")) {
            return Format.YAML;
        }
        boolean isXml = (name.endsWith(".xml") || config.type().equals("xml"))
                && markup(config).startsWith("<");
        return isXml ? Format.XML : Format.PROPERTIES;
    }

    /** One property source for each document. */
    public static List<PropertySource<?>> parse(String name, Config config) {
        String content = config.content();
        try {
            return switch (of(name, config)) {
                case JSON -> json(name, content);
                case YAML -> yaml(name, content);
                case XML -> List.of(new MapPropertySource(name, XmlProperties.parse(markup(config))));
                case PROPERTIES -> properties(name, content);
            };
        } catch (IOException | RuntimeException broken) {
            throw new IllegalArgumentException(name + " cannot be parsed: " + broken.getMessage(), broken);
        }
    }

    /** By key, without the documents for other profiles. */
    public static Map<String, String> activeValues(String name, Config config, Environment environment) {
        Map<String, String> values = new HashMap<>();
        for (PropertySource<?> document : parse(name, config)) {
            if (isActive(document, environment)) {
                PropertyValues.keys(document)
                        .forEach(key -> values.put(key, String.valueOf(document.getProperty(key))));
            }
        }
        return values;
    }

    private static String markup(Config config) {
        return config.content().replaceFirst("^\uFEFF", "").strip();
    }

    private static boolean isActive(PropertySource<?> document, Environment environment) {
        try {
            String[] profiles = new Binder(ConfigurationPropertySources.from(document))
                    .bind("spring.config.activate.on-profile", String[].class)
                    .orElse(new String[0]);
            return profiles.length == 0 || environment.acceptsProfiles(Profiles.of(profiles));
        } catch (BindException | IllegalArgumentException malformed) {
            return true;
        }
    }

    private static List<PropertySource<?>> yaml(String name, String content) throws IOException {
        return new YamlPropertySourceLoader()
                .load(name, new ByteArrayResource(content.getBytes(StandardCharsets.UTF_8), name));
    }

    /** An application need not have a JSON library, but Spring Boot brings one for YAML, which reads most JSON. */
    private static List<PropertySource<?>> json(String name, String content) throws IOException {
        try {
            return yaml(name, content);
        } catch (RuntimeException noYaml) {
            return yaml(name, jsonAsYaml(content));
        }
    }

    /** YAML 1.1 allows no tabs, no line break before a colon, no escaped slash and no unprintable characters. */
    private static String jsonAsYaml(String json) {
        StringBuilder yaml = new StringBuilder();
        boolean isInString = false;
        int endOfString = 0;
        for (int i = 0; i < json.length(); i++) {
            char c = json.charAt(i);
            if (c == '"') {
                isInString = !isInString;
                endOfString = yaml.append(c).length();
            } else if (!isInString && c == ':' && yaml.substring(endOfString).isBlank()) {
                yaml.insert(endOfString, ": ");
            } else if (!isInString) {
                yaml.append(c == '\t' ? ' ' : c);
            } else if (c == '\\' && i + 1 < json.length()) {
                char escaped = json.charAt(++i);
                yaml.append(escaped == '/' ? "" : "\\").append(escaped);
            } else {
                yaml.append(ascii(c));
            }
        }
        return yaml.toString();
    }

    /** Spring reads properties as ISO 8859-1, and needs a file name. */
    private static List<PropertySource<?>> properties(String name, String content) throws IOException {
        String escaped = content.chars().mapToObj(ConfigFormats::ascii).collect(Collectors.joining());
        return new PropertiesPropertySourceLoader()
                .load(name, new ByteArrayResource(escaped.getBytes(StandardCharsets.US_ASCII), name) {
                    @Override
                    public String getFilename() {
                        return "imported.properties";
                    }
                });
    }

    private static String ascii(int c) {
        return c < 127 ? Character.toString(c) : "\\u%04x".formatted(c);
    }
}
