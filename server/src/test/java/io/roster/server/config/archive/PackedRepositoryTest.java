// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config.archive;

import static io.roster.server.fixture.Archives.zip;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.server.config.ConfigAttribute;
import io.roster.server.config.ConfigAttributes;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Zip files that are no exports: not all of their files are configurations. */
class PackedRepositoryTest {
    private static final String DUMP =
            "INSERT INTO `config_info` (data_id, group_id, tenant_id, content) VALUES ('a', 'G', 'dev', '1');";

    @ParameterizedTest
    @CsvSource({"shop-config-main, README.md", "shop, .gitignore", "shop, .github/workflows/ci.yml", "shop, .git/HEAD"})
    void theFolderOfARepositoryIsNoGroup(String folder, String file) throws IOException {
        byte[] zip = zip(folder + '/' + file, "x", folder + "/a.yaml", "a: 1", folder + "/PAY/b.yaml", "b: 1");

        assertThat(names(zip, "")).containsExactly("DEFAULT_GROUP/a.yaml", "PAY/b.yaml");
        assertThat(names(zip, "G")).containsExactly("G/a.yaml", "G/b.yaml");
    }

    @Test
    void otherFoldersStayGroups() throws IOException {
        assertThat(names(zip("PAY/README.md", "x", "PAY/.gitkeep", "", "PAY/a", "1"), ""))
                .containsExactly("PAY/a");
        assertThat(names(zip("PAY/.gitignore", "x", "PAY/a", "1"), "")).containsExactly("PAY/a");
        assertThat(names(zip("db-master/a", "1"), "")).containsExactly("db-master/a");
        assertThat(read(zip("db-master/a", "1"), "", "").warnings())
                .singleElement()
                .asString()
                .contains("db-master/ is read as a group", "DEFAULT_GROUP");
        assertThat(names(zip("shop/README.md", "x", "shop/PAY/a", "1"), "")).containsExactly("PAY/a");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "LICENSE",
                "LICENSE-2.0.txt",
                "README_CN.adoc",
                "readme.zh-CN.rst",
                "CHANGELOG.md",
                "Jenkinsfile",
                "a.yml.bak",
                "a_BACKUP_4711.yml",
                ".editorconfig"
            })
    void theUsualFilesAreLeftOutAndNamed(String name) throws IOException {
        ConfigArchive.Content content = read(zip("G/a", "1", "G/" + name, ""), "G", "");

        assertThat(content.items()).hasSize(1);
        assertThat(content.leftOut()).singleElement().asString().contains(name);
    }

    @ParameterizedTest
    @ValueSource(strings = {"license", "license.properties", "changelog.xml", "readme-service.yaml", "prompt.adoc"})
    void similarNamesAreConfigurations(String name) throws IOException {
        assertThat(names(zip("G/" + name, "1"), "G")).containsExactly("G/" + name);
    }

    @Test
    void anExportAndTheNacosApiSkipNothing() throws IOException {
        assertThat(names(zip("G/LICENSE", "1", ".meta.yml", ""), "")).containsExactly("G/LICENSE");
        assertThat(ConfigArchive.read(zip("G/LICENSE", "1")).items()).hasSize(1);
    }

    @Test
    void groupsWithoutASignOfARepositoryLoadCompletely() throws IOException {
        assertThat(names(zip("G/.env", "1", "G/Dockerfile", "1", "H/a.bak", "1"), ""))
                .containsExactly("G/.env", "G/Dockerfile", "H/a.bak");
        assertThat(names(zip("README.md", "x", "G/a", "1", "G/a.bak", "1"), "")).containsExactly("G/a");
    }

    @ParameterizedTest
    @CsvSource({
        "*.txt, a.yaml b.yaml c.yaml",
        "docs/, a.yaml b.yaml",
        "/a.yaml, b.yaml c.yaml d.txt",
        "/b.yaml, a.yaml b.yaml c.yaml d.txt",
        "**/old/?.yaml, a.yaml b.yaml d.txt",
        "docs/**, a.yaml b.yaml",
        "a.yaml/, a.yaml b.yaml c.yaml d.txt",
        "*.yaml;!b.*, b.yaml d.txt",
        "# a.yaml;;!LICENSE, a.yaml b.yaml c.yaml d.txt LICENSE"
    })
    void anIgnoreFileExcludesAndIncludes(String lines, String names) throws IOException {
        byte[] zip = zip(
                ".rosterignore",
                "\357\273\277" + lines.replace(";", " \r\n"),
                "a.yaml",
                "1",
                "PAY/b.yaml",
                "1",
                "docs/old/c.yaml",
                "1",
                "docs/d.txt",
                "1",
                "LICENSE",
                "1");

        assertThat(read(zip, "G", "").items())
                .extracting(ConfigArchive.Item::dataId)
                .containsExactly(names.split(" "));
    }

    @Test
    void unsupportedAndCostlyPatternsAreRejected() {
        assertThatThrownBy(() -> read(zip(".rosterignore", "a\n[bc]", "G/a", "1"), "", ""))
                .hasMessageContaining(".rosterignore, line 2");
        assertThatThrownBy(() -> read(zip(".rosterignore", "<<<<<<< HEAD\na\n=======\n>>>>>>> b", "G/b", "1"), "", ""))
                .hasMessageContaining(".rosterignore, line 1 starts a merge conflict");

        String[] entries = Stream.concat(
                        Stream.of(".rosterignore", ("*" + "a".repeat(100) + "b\n").repeat(500)),
                        IntStream.range(0, 100).boxed().flatMap(i -> Stream.of("G/" + "a".repeat(250) + i, "1")))
                .toArray(String[]::new);
        assertThatThrownBy(() -> read(zip(entries), "", "")).hasMessageContaining("fewer or simpler patterns");
    }

    @Test
    void aPackedDumpIsReadAndItsSqlIsNeverPublished() throws IOException {
        for (String path : List.of("nacos.sql", "backup/NACOS.SQL")) {
            assertThat(names(zip(path, DUMP, "README.md", "x"), "")).containsExactly("G/a");
            assertThat(names(zip(path, DUMP), "OTHER")).containsExactly("OTHER/a");
            assertThat(read(zip(path, DUMP), "", "dev").items()).hasSize(1);
        }
        assertThat(read(zip("G/nacos.sql", DUMP, "G/query.sql", "SELECT 1"), "", "")
                        .leftOut())
                .singleElement()
                .asString()
                .contains("G/nacos.sql", "database dump");
        assertThatThrownBy(() -> read(zip("a.sql", DUMP, "b.sql", DUMP), "G", ""))
                .hasMessageContaining("2 database dumps");
    }

    @ParameterizedTest
    @CsvSource({"..,x,%2E%2E/x", "g,..,g/%2E%2E", ".,.,%2E/%2E", "C:,x,C%3A/x", "a.b,c:d,a.b/c:d"})
    void noPathOfAnExportLeavesItsDirectory(String group, String dataId, String path) throws IOException {
        var attributes =
                ConfigAttributes.Patch.NONE.with(ConfigAttribute.TYPE, "text").with(ConfigAttribute.APP, "shop");
        for (boolean isVersion1 : List.of(false, true)) {
            byte[] export = ConfigArchive.write(
                    List.of(new ConfigArchive.Item(group, dataId, "1".getBytes(UTF_8), attributes)),
                    isVersion1,
                    1 << 20);

            assertThat(new ZipInputStream(new ByteArrayInputStream(export))
                            .getNextEntry()
                            .getName())
                    .isEqualTo(path);
            ConfigArchive.Item read = ConfigArchive.read(
                            export, new ConfigArchive.Target("public", "", ""), (stored, name) -> true)
                    .items()
                    .get(0);
            assertThat(read.group() + '/' + read.dataId()).isEqualTo(group + '/' + dataId);
            assertThat(read.attributes().app()).isEqualTo("shop");
        }
    }

    private static ConfigArchive.Content read(byte[] zip, String group, String sourceNamespace) {
        return ConfigArchive.read(zip, new ConfigArchive.Target("public", group, sourceNamespace));
    }

    private static List<String> names(byte[] zip, String group) {
        return read(zip, group, "").items().stream()
                .map(item -> item.group() + '/' + item.dataId())
                .toList();
    }
}
