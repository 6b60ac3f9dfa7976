// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config.archive;

import static io.roster.server.fixture.Archives.zip;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.server.config.ConfigAttribute;
import io.roster.server.config.ConfigAttributes;
import io.roster.server.outcome.RegistryException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ConfigArchiveTest {

    private static final ConfigArchive.Item ORDERS = new ConfigArchive.Item(
            "shop",
            "orders.yaml",
            "limit: é".getBytes(StandardCharsets.UTF_8),
            ConfigAttributes.Patch.NONE
                    .with(ConfigAttribute.TYPE, "yaml")
                    .with(ConfigAttribute.APP, "orders")
                    .with(ConfigAttribute.TAGS, "a,b")
                    .with(ConfigAttribute.DESCRIPTION, "the \"limits\": all"));

    @Test
    void anArchiveIsNoLongerThanAllowed() {
        assertThatThrownBy(() -> ConfigArchive.write(List.of(ORDERS, ORDERS), false, 10))
                .hasMessageContaining("bytes of an archive: limit of 10 reached");
    }

    @Test
    void containsContentsAndAttributes() {
        List<ConfigArchive.Item> read = ConfigArchive.read(ConfigArchive.write(List.of(ORDERS), false, 1 << 20))
                .items();

        assertThat(read).hasSize(1);
        assertThat(read.get(0).group()).isEqualTo("shop");
        assertThat(read.get(0).dataId()).isEqualTo("orders.yaml");
        assertThat(read.get(0).content()).isEqualTo(ORDERS.content());
        assertThat(read.get(0).attributes()).isEqualTo(ORDERS.attributes());
    }

    @Test
    void theFormatOfNacos1HasOnlyTheApplication() throws IOException {
        List<ConfigArchive.Item> read = ConfigArchive.read(ConfigArchive.write(List.of(ORDERS), true, 1 << 20))
                .items();
        assertThat(read.get(0).attributes().app()).isEqualTo("orders");
        assertThat(read.get(0).attributes().description()).isNull();

        List<ConfigArchive.Item> ofNacos = ConfigArchive.read(
                        zip("g/a.b.yml", "x: 1", ".meta.yml", "g.a.b~yml.app=shop\r\n"))
                .items();
        assertThat(ofNacos.get(0).attributes().app()).isEqualTo("shop");
    }

    @Test
    void refusesWhatIsNoArchiveOrTooLong() throws IOException {
        for (byte[] wrong : List.of(
                new byte[0],
                "no zip file".getBytes(StandardCharsets.UTF_8),
                zip(".metadata.yml", "metadata: []"),
                zip("no-group", "x"),
                zip("g/a", "x", ".metadata.yml", "a: ["))) {
            assertThatThrownBy(() -> ConfigArchive.read(wrong)).isInstanceOf(RegistryException.class);
        }
        // 20 MiB of one letter need only 20 KB in a zip file.
        byte[] bomb = zip("g/a", "x".repeat(20 << 20));
        assertThat(bomb.length).isLessThan(100_000);
        assertThatThrownBy(() -> ConfigArchive.read(bomb)).hasMessageContaining("after decompression");
    }

    private static List<ConfigArchive.Item> readWith(String metadata) throws IOException {
        return ConfigArchive.read(zip("g/a", "x", ".metadata.yml", metadata)).items();
    }

    /** As a text, the last of these lists would have 14 GB. */
    @Test
    void anAliasIsNoValue() {
        StringBuilder lists = new StringBuilder("a0: &a0 [xxxxxxxx, xxxxxxxx]\n");
        for (int i = 1; i < 16; i++) {
            String former = "*a" + (i - 1);
            lists.append("a%d: &a%d [%s]\n".formatted(i, i, String.join(", ", Collections.nCopies(4, former))));
        }
        assertThatThrownBy(() -> readWith(lists + "metadata:\n- {group: g, dataId: a, desc: *a15}"))
                .isInstanceOf(RegistryException.class)
                .hasMessageContaining("line 18, column 31: a list, a map or an alias")
                .hasMessageContaining("expected: a string");
    }

    @Test
    void valuesAreTextsEvenIfTheyLookLikeNumbers() throws IOException {
        ConfigAttributes.Patch attributes = readWith("""
            version: {of: [Nacos]}
            metadata:
            - {group: g, dataId: a, appName: 007, desc: 1.10, type: null}
            """).get(0).attributes();
        assertThat(attributes.app()).isEqualTo("007");
        assertThat(attributes.description()).isEqualTo("1.10");
        assertThat(attributes.type()).isNull();
        for (String wrong : List.of("desc: [x]", "desc: {x: y}", "[x]: y")) {
            assertThatThrownBy(() -> readWith("metadata: [{group: g, dataId: a, " + wrong + "}]"))
                    .hasMessageContaining("expected: a string");
        }
    }

    @Test
    void attributesOfMissingFilesAreLeftOutAsLongAsTheyAreFew() throws IOException {
        String missing = "metadata:\n" + "- {group: g, dataId: b}\n".repeat(9_999);
        assertThat(readWith(missing + "- {group: g, dataId: a, desc: x}"))
                .singleElement()
                .extracting(item -> item.attributes().description())
                .isEqualTo("x");
        assertThatThrownBy(() -> readWith(missing + missing.substring("metadata:".length())))
                .hasMessageContaining("too many entries");
    }

    /** Earlier versions have accepted such names. */
    @Test
    void anApplicationCannotAddLinesForOthers() {
        ConfigArchive.Item forged = new ConfigArchive.Item(
                "g",
                "a",
                new byte[] {'x'},
                ConfigAttributes.Patch.NONE.with(ConfigAttribute.APP, "shop\r\nshop.orders~yaml.app=forged"));
        List<ConfigArchive.Item> read = ConfigArchive.read(ConfigArchive.write(List.of(forged, ORDERS), true, 1 << 20))
                .items();
        assertThat(read)
                .extracting(item -> item.attributes().app())
                .containsExactly("shopshop.orders~yaml.app=forged", "orders");
    }

    @Test
    void damagedArchivesAreRefusedOrReadButNeverFailOtherwise() {
        long seed = System.nanoTime();
        Random random = new Random(seed);
        byte[] archive = ConfigArchive.write(List.of(ORDERS), false, 1 << 20);
        for (int i = 0; i < 2_000; i++) {
            byte[] damaged = Arrays.copyOf(archive, archive.length - random.nextInt(20));
            for (int j = random.nextInt(4); j >= 0; j--) {
                damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
            }
            try {
                ConfigArchive.read(damaged);
            } catch (RegistryException expected) {
                assertThat(expected.code()).isEqualTo(RegistryException.Code.INVALID_ARGUMENT);
            } catch (RuntimeException unexpected) {
                throw new AssertionError("seed " + seed, unexpected);
            }
        }
    }

    /** Two Chinese characters in GBK, a letter in UTF-16. */
    @ParameterizedTest
    @ValueSource(strings = {"name: \266\251\265\245", "\377\376a\0", "a\0"})
    void aContentThatIsNoTextIsUnusable(String content) throws IOException {
        ConfigArchive.Content read = ConfigArchive.read(zip("G/good", "x", "G/app.yaml", content));

        assertThat(read.items()).extracting(ConfigArchive.Item::dataId).containsExactly("good");
        assertThat(read.unusable()).singleElement().asString().contains("G/app.yaml", "UTF-8");
    }

    @ParameterizedTest
    @ValueSource(strings = {"G\\app.yaml", "./G/app.yaml", "export_2026/G/app.yaml"})
    void eachPackerHasItsOwnPaths(String path) throws IOException {
        assertThat(ConfigArchive.read(zip(path, "a: 1")).items())
                .extracting(item -> item.group() + '/' + item.dataId())
                .containsExactly("G/app.yaml");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"README.txt", ".DS_Store", "G/.DS_Store", "G/desktop.ini", "__MACOSX/G/._app.yaml", "G/SUB/b"})
    void whatIsNoConfigurationIsLeftOutAndNamed(String path) throws IOException {
        ConfigArchive.Content content = ConfigArchive.read(zip("G/app.yaml", "a: 1", path, "\0\377"));

        assertThat(content.items()).hasSize(1);
        assertThat(content.leftOut()).singleElement().asString().contains(path);
    }

    @Test
    void theMetadataDecideWhatBelongsToTheArchive() throws IOException {
        ConfigArchive.Content content = ConfigArchive.read(zip(
                "G/a", "1", "G/b", "2", ".metadata.yml", "metadata: [{group: G, dataId: a}, {group: G, dataId: c}]"));

        assertThat(content.items()).extracting(ConfigArchive.Item::dataId).containsExactly("a");
        assertThat(content.leftOut()).extracting(ConfigArchive.LeftOut::name).containsExactly("G/b", "G/c");
    }

    @ParameterizedTest
    @CsvSource({"a.yml, yaml", "a.YAML, yaml", "a.json, json", "a.properties, properties", "a.b,"})
    void withoutATypeTheNameDecides(String dataId, @Nullable String type) throws IOException {
        assertThat(ConfigArchive.read(zip("G/" + dataId, "x"))
                        .items()
                        .get(0)
                        .attributes()
                        .type())
                .isEqualTo(type);
    }

    @Test
    void aByteOrderMarkDoesNotHideTheFirstApplication() throws IOException {
        assertThat(ConfigArchive.read(zip("g/a", "x", ".meta.yml", "\357\273\277g.a.app=shop"))
                        .items()
                        .get(0)
                        .attributes()
                        .app())
                .isEqualTo("shop");
    }
}
