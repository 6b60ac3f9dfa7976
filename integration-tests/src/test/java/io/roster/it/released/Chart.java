// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.roster.it.fixture.ProgramHome;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** The Helm chart of the build, as helm renders it. Used by one thread. */
final class Chart {

    /** In place of values: asks for what {@code helm upgrade} cannot change, and for what clients connect to. */
    private static final String IDENTITY = "identity";

    private static final String IDENTITY_FIELDS =
            "[^.]*\\.spec\\.(selector|serviceName|podManagementPolicy|clusterIP|ports|volumeClaimTemplates).*";

    private static final Path HELM =
            ProgramHome.PROGRAMS.resolve("client-programs/helm").toAbsolutePath();

    private final Path folder;
    private final Set<String> defaults;

    /** Copies the chart to an empty folder, with a version that is the same for all releases. */
    Chart(Path folder) throws IOException, InterruptedException {
        assumeTrue(Files.exists(HELM), "helm was not built (expected: .ci/run, and micromamba or Go)");
        this.folder = folder;
        Path sources = Build.file("server/release/chart");
        try (Stream<Path> files = Files.walk(sources)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Path copy = folder.resolve(sources.relativize(file));
                Files.createDirectories(copy.getParent());
                Files.writeString(copy, Files.readString(file).replace("@version@", "1.0.0"));
            }
        }
        defaults = render("");
    }

    /** The names of all values, and of the groups that they are in. */
    static Set<String> names() throws IOException {
        return new Answer(
                        "",
                        yaml(Files.readString(Build.file("server/release/chart/values.yaml")))
                                .get(0))
                .values()
                .keySet();
    }

    /** The fields of the manifests that these values add or change. */
    Set<String> effectOf(String values) throws IOException, InterruptedException {
        if (values.equals(IDENTITY)) {
            return defaults.stream()
                    .filter(field -> field.matches(IDENTITY_FIELDS))
                    .collect(Collectors.toSet());
        }
        Set<String> fields = render(values);
        fields.removeAll(defaults);
        return fields;
    }

    private Set<String> render(String values) throws IOException, InterruptedException {
        ProcessBuilder command = new ProcessBuilder(
                        HELM.toString(), "template", "roster", folder.toString(), "--set=" + values)
                .redirectErrorStream(true);
        command.environment().clear();
        command.environment().put("HOME", folder.toString());
        Process helm = command.start();
        String output = new String(helm.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(helm.waitFor()).as(output).isZero();
        Set<String> fields = new TreeSet<>();
        for (JsonNode manifest : yaml(withMemberList(output))) {
            String object = manifest.path("kind").asText()
                    + '/'
                    + manifest.at("/metadata/name").asText();
            new Answer("", manifest)
                    .values()
                    .forEach((name, all) ->
                            all.forEach(value -> fields.add(object + '.' + name + '=' + value.replaceAll("\\s", "_"))));
        }
        return fields;
    }

    /** What counts is which members a server gets, whether from its arguments or from the mounted ConfigMap. */
    private static String withMemberList(String manifests) {
        String members = yaml(manifests).stream()
                .flatMap(manifest -> manifest.at("/data/members").asText().lines())
                .collect(Collectors.joining(","));
        return manifests.replace("file:/etc/roster/members/members", members);
    }

    private static List<JsonNode> yaml(String text) {
        List<JsonNode> documents = new ArrayList<>();
        new Load(LoadSettings.builder().build())
                .loadAllFromString(text)
                .forEach(each -> documents.add(new JsonMapper().valueToTree(each)));
        return documents;
    }
}
