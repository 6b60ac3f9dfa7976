// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** The tutorial's page and the files of its project. */
final class Tutorial {

    static final Path PAGE = Document.MANUAL.resolve("tutorial.md");
    static final Path PROJECT = Document.MANUAL.resolve("tutorial");

    private static final Pattern VARIABLE = Pattern.compile("(?m)^ENV (\\w+)=(\\S+)$");

    private Tutorial() {}

    static String file(String name) throws IOException {
        return Files.readString(PROJECT.resolve(name));
    }

    /** The documents of a YAML file. */
    static List<JsonNode> yaml(String name) throws IOException {
        List<JsonNode> documents = new ArrayList<>();
        for (Object each : new Load(LoadSettings.builder().build()).loadAllFromString(file(name))) {
            documents.add(new ObjectMapper().valueToTree(each));
        }
        return documents;
    }

    /** The container in the Deployment of an application. */
    static JsonNode container(String application) throws IOException {
        return yaml("kubernetes/" + application + ".yaml").get(0).requiredAt("/spec/template/spec/containers/0");
    }

    /** The environment of that container: the variables of the image, then those of the Deployment. */
    static Map<String, String> environment(String application, String podIp) throws IOException {
        Map<String, String> variables = new LinkedHashMap<>();
        VARIABLE.matcher(file("Dockerfile")).results().forEach(each -> variables.put(each.group(1), each.group(2)));
        for (JsonNode each : container(application).required("env")) {
            boolean isPodIp = each.at("/valueFrom/fieldRef/fieldPath").asText().equals("status.podIP");
            variables.put(
                    each.required("name").asText(),
                    isPodIp ? podIp : each.required("value").asText());
        }
        return variables;
    }
}
