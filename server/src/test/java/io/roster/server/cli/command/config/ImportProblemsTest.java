// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What an import says and does when a file has entries that cannot be stored, or is too large. */
@Tag("commands")
class ImportProblemsTest {

    private static final String INSERT = "INSERT INTO `config_info` (data_id, group_id, content) VALUES ";

    private static ConfigServer server;

    private Path folder;

    @BeforeAll
    static void start(@TempDir Path data) throws IOException {
        server = new ConfigServer(data);
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @BeforeEach
    void isolate(@TempDir Path temporary) {
        folder = temporary;
        server.nextNamespace();
    }

    @ParameterizedTest
    @ValueSource(strings = {"directory", "zip", "dump"})
    void blankEntriesAreLeftOutAndNamed(String form) throws IOException {
        Path file = write(form, Map.of("G/a.yaml", "a: 1", "G/b.yaml", "", "G/c.yaml", "\uFEFF \n"));

        assertThat(server.run(0, "config import " + file)).contains("G/b.yaml (blank)", "G/c.yaml (blank)");
        assertThat(server.run(0, "config list")).contains("a.yaml").doesNotContain("b.yaml", "c.yaml");
    }

    @ParameterizedTest
    @ValueSource(strings = {"directory", "zip", "dump"})
    void allUnusableEntriesAreNamedAndOnlyForceLeavesThemOut(String form) throws IOException {
        Path file = write(form, Map.of("G/a.yaml", "a: 1", "G/b copy.yaml", "b: 1", "my group/c.yaml", "c: 1"));

        for (String options : List.of("", " --dry-run")) {
            assertThat(server.run(1, "config import " + file + options)).contains("b copy.yaml", "my group", "force");
        }
        server.run(1, "config get a.yaml -g G");

        assertThat(server.run(0, "config import --force " + file))
                .containsPattern("left out +G/b copy.yaml \\(.*ASCII letters")
                .containsPattern("left out +my group/c.yaml");
        assertThat(server.run(0, "config get a.yaml -g G")).isEqualTo("a: 1");
    }

    @Test
    void namesAttributesAndEncodingsThatCannotBeStoredAreLeftOutAlike() throws IOException {
        Path dump = Files.writeString(
                folder.resolve("nacos.sql"),
                INSERT + "('a','G','1'), ('订单.yaml','G','1'), ('..','G','1');"
                        + "INSERT INTO config_info (data_id, group_id, content, app_name) VALUES ('b','G','1','"
                        + "x".repeat(2_000) + "');");
        Path directory = write("directory", Map.of("G/c", "1"));
        Files.writeString(directory.resolve("G/gbk"), "订单", Charset.forName("GBK"));

        assertThat(server.run(0, "config import --force " + dump)).contains("G/订单.yaml (", "G/.. (", "G/b (");
        assertThat(server.run(1, "config import " + directory)).contains("G/gbk", "UTF-8");
        assertThat(server.run(0, "config import --force " + directory)).contains("G/gbk (");
        assertThat(server.run(0, "config list").lines()).hasSize(3);
    }

    @Test
    void aDryRunOfTheApiFailsUnlessItAsksForTheUnusableEntries() throws IOException {
        byte[] zip = Files.readAllBytes(write("zip", Map.of("G/a", "1", "G/b c", "1")));
        String call = "call Config/Import {\"checkOnly\":true,\"strict\":true,\"archive\":\""
                + Base64.getEncoder().encodeToString(zip) + '"';

        assertThat(server.run(1, call + "}")).contains("G/b c", "force");
        assertThat(server.run(0, call + ",\"listUnusable\":true}")).contains("b c", "\"problem\"", "EFFECT_ADDED");
    }

    @Test
    void anImportOfNothingFailsAlsoWithForce() throws IOException {
        assertThat(server.run(1, "config import --force " + write("zip", Map.of("G/a b", "1", "G/c", ""))))
                .contains("G/a b");
        assertThat(server.run(1, "config import " + write("directory", Map.of("G/c", ""))))
                .contains("G/c is blank (expected: at least a comment)");
    }

    @Test
    void applyStaysStrictAndNamesAllUnusableFiles() throws IOException {
        Path directory = write("directory", Map.of("G/a", "1", "G/b", "", "G/c", "", "G/d e", "1"));

        assertThat(server.run(1, "config apply --force " + directory)).contains("G/b", "G/c", "G/d e");
        server.run(1, "config get a -g G");
    }

    @Test
    void aLargeDumpGetsTheAdviceToLeaveTheHistoryOut() throws IOException {
        String dump = INSERT + "('a','G','1'); INSERT INTO his_config_info VALUES ('" + "x".repeat(11 << 20) + "');";

        for (Path file : List.of(
                Files.writeString(folder.resolve("nacos.sql"), dump), write("zip", Map.of("nacos.sql", dump)))) {
            assertThat(server.run(1, "config import " + file))
                    .contains("10 MiB", "only the tables config_info and tenant_info");
        }
    }

    private Path write(String form, Map<String, String> contents) throws IOException {
        Path path = folder.resolve(form);
        Map<String, String> sorted = new TreeMap<>(contents);
        switch (form) {
            case "zip" -> {
                try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(path))) {
                    for (Map.Entry<String, String> each : sorted.entrySet()) {
                        zip.putNextEntry(new ZipEntry(each.getKey()));
                        zip.write(each.getValue().getBytes(UTF_8));
                    }
                }
            }
            case "dump" -> {
                StringBuilder sql = new StringBuilder();
                sorted.forEach((name, content) -> {
                    String[] parts = name.split("/", 2);
                    sql.append(INSERT).append("('%s','%s','%s');\n".formatted(parts[1], parts[0], content));
                });
                Files.writeString(path, sql);
            }
            default -> {
                for (Map.Entry<String, String> each : sorted.entrySet()) {
                    Files.createDirectories(path.resolve(each.getKey()).getParent());
                    Files.writeString(path.resolve(each.getKey()), each.getValue());
                }
            }
        }
        return path;
    }
}
