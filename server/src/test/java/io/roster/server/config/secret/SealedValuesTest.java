// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config.secret;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.toml.TomlMapper;
import com.google.common.base.Splitter;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.roster.server.outcome.RegistryException;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/** In the templates, § is a sealed value, and ¶ is one in a comment. */
class SealedValuesTest {
    private static final String SEALED = SealedValues.PREFIX + "aGVhZA..aXY.Y2lwaGVy.0123456789-abcdefghi_Q";
    private static final String COMMENTED = SEALED.replace("aXY", "b2xk");
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final ObjectMapper TOML = new TomlMapper();

    private static final List<String> PIECES = Splitter.on('·')
            .splitToList(
                    "\"·'·\\·\n·\r·\r\n·\t·\f·\0· ·: · #·#·!·=·:·,·[·]·{·}·&a·*a·|·>·<·%·@·- ·\n---\n·]]>·]]·-->·&amp;"
                            + "·'''·\"\"\"·\\u12·$1·${a}·null·true·0123·1e3·~·ä·密·😀·\u007f·\u0085·\u00a0·\u2028·\uFEFF·"
                            + SEALED);

    private static final Map<String, String> TEMPLATES = Map.of(
            "yaml", """
            # 😀 ¶
            plain: § # ¶
            url: jdbc:x://h/😀?password=§&a="b"\\#§§tail
            long: first
              § last
            single: 'it''s § # text'
            double: "\\t§ \\
              \\\\§"
            anchored: &a !!str §
            alias: *a
            nested:
              literal: |
                # §
                  §

              # ¶
              folded: >-
                a
                §
              kept: &k |+2
                 §

              list:
              - §
              - |
                §
              - next:
                  §
            flow: {a: §, b: [§,'§', 1], "c":"§"}
            ---
            §
            --- >
              §
            ...
            ---
            last: |-
              §""",
            "json", """
            {"a": "§", "😀\\"": ["//h/*§§x", 1, {"b": "\\\\§\\\\"}],
             "c": "\\"§\\""}""",
            "properties", """
            # ¶ \\
            a=§
              ! ¶
            b : §
            c §
            d\\ e\\==x#§§y\\\\
            # ¶
            f=one \\
               §\\
               #§
            g[]=§,§
            h=\\\\§""",
            "toml", """
            # it's ¶
            a = "#§\\"" # ¶
            b = 'C:\\§"'
            c = \"""
            ""§ \\
               §\"\"\"\"
            d = '''
            '§\\ # §''''
            [table]
            e = ['', "", '§', {f = "§§x"}]""",
            "xml", """
            <?xml version="1.0" encoding="ISO-8859-1"?>
            <!-- it's ¶ -->
            <a b="§" c='>"§'>
              <d>§> it's ]]§&amp;</d>
              <e><![CDATA[<!-- & §
              ]]§]]></e>
            </a>""");

    @ParameterizedTest
    @ValueSource(strings = {"yaml", "json", "properties", "toml", "xml"})
    void aParserReadsAnyPlainTextExactlyWhereItReadTheSealedValue(String type) throws Exception {
        for (int seed = 0; seed < 400; seed++) {
            Random random = new Random(seed);
            String any = seed < PIECES.size() ? PIECES.get(seed) : randomText(random);
            String plain = type.equals("xml") ? any.replaceAll("[\\x00-\\x1f&&[^\t\r\n]]", "?") : any;
            String content = fill(TEMPLATES.getOrDefault(type, "")).replace("\n", seed % 2 == 0 ? "\n" : "\r\n");

            String opened = SealedValues.open(content, type, "app", value -> plain);

            assertThat(parse(type, opened))
                    .as("seed %d: %s", seed, opened)
                    .isEqualTo(substituted(parse(type, content), plain));
            assertThat(SealedValues.spellings(plain)).anyMatch(opened::contains);
            assertThat(SealedValues.find(content, type, "app")).containsExactly(SEALED);
        }
    }

    static Stream<Arguments> delivered() {
        return Stream.of(
                arguments("a.YML", "\uFEFFa:   § # ¶\nb: 010\n", "no", "\uFEFFa:   \"no\" # ¶\nb: 010\n"),
                arguments("a.properties", "\uFEFF#¶\na=§", "p@ss:w#rd!==", "\uFEFF#¶\na=p@ss:w#rd!=="),
                arguments("a.properties", "a[]=§,c", "a,b", "a[]=a\\u002cb,c"),
                arguments("a.json", "/* \"¶ */ [\"§\"] // ¶", "\"", "/* \"¶ */ [\"\\\"\"] // ¶"),
                arguments("key.pem", "§\n", "a\\\nä", "a\\\nä\n"),
                arguments("a.yaml", "a: §\t # 😀\t\n§\t: §\t\n", "b", "a: \"b\"  # 😀\t\n\"b\" : \"b\" \n"),
                arguments("a.yaml", "a: |\n  §", "b", "a: \"b\"\n"),
                arguments("a.yaml", "a: |\r  §\rc: 1", "b", "a: \"b\\n\"\nc: 1"),
                arguments("a.yaml", "a:\n|\n  §", "b", "a:\n \"b\"\n"),
                arguments("a.yaml", "? a\n|\n  §", "b", "? a\n: \"b\"\n"),
                arguments("a.yaml", "?  a:\n  |\n    §", "b", "?  a:\n: \"b\"\n"),
                arguments("a.yaml", "- ? a # 😀:\n  >\n    §", "b", "- ? a # 😀:\n  : \"b\"\n"),
                arguments("a.yaml", "?\n- a\n:\n|\n  §", "b", "?\n- a\n:\n \"b\"\n"),
                arguments("a.env", "A=§", "$1\\", "A=$1\\"));
    }

    @ParameterizedTest
    @MethodSource("delivered")
    void theNameGivesTheFormatOfText(String name, String template, String plain, String expected) {
        assertThat(SealedValues.open(fill(template), "text", name, value -> plain))
                .isEqualTo(fill(expected));
    }

    static Stream<Arguments> longestKeys() {
        return Stream.of(
                arguments("§: a", 1_022),
                arguments("? § : a", 1_021),
                arguments("{a: b, # c?\n §: d}", 1_022),
                arguments("😀: §\n§ä  : §", 1_014),
                arguments("a: {§: b}", 1_022),
                arguments("[§, §]: a", 508));
    }

    @ParameterizedTest
    @MethodSource("longestKeys")
    void aYamlKeyIsRejectedOnlyIfItBecomesTooLongToParse(String template, int length) {
        String plain = "x".repeat(length);
        String opened = SealedValues.open(fill(template), "yaml", "app", value -> plain);
        Parse parser = new Parse(LoadSettings.builder().build());

        assertThat(Lists.newArrayList(parser.parseString(opened))).asString().contains(plain);
        assertThatExceptionOfType(YamlEngineException.class)
                .isThrownBy(() -> Lists.newArrayList(parser.parseString(opened.replace(plain, plain + 'x'))));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> SealedValues.open(fill(template), "yaml", "app", value -> plain + 'x'))
                .withMessageContaining("makes a key too long");
    }

    static Stream<String> placesWithoutALimit() {
        return Stream.of("a: §", "? §\n: a", "{? § : a}", "[? § : a]", "{😀: b, ? # c\n [§] : d}");
    }

    @ParameterizedTest
    @MethodSource("placesWithoutALimit")
    void yamlValuesAndExplicitKeysMayBeLong(String template) {
        String plain = "x".repeat(2_000);
        String opened = SealedValues.open(fill(template), "yaml", "app", value -> plain);
        Parse parser = new Parse(LoadSettings.builder().build());

        assertThat(Lists.newArrayList(parser.parseString(opened))).asString().contains(plain);
    }

    static Stream<Arguments> misplaced() {
        return Stream.of(
                arguments("json", "{\n\"a\": §}", "line 2: a sealed value outside a string"),
                arguments("json", "\"\\§\"", "after a single backslash"),
                arguments("toml", "a = §", "outside a string"),
                arguments("toml", "a = '''§'", "outside a string"),
                arguments("properties", "a=\\\\\\§", "after a single backslash"),
                arguments("properties", "a\\=\\\n  §=b", "line 2: a sealed value in a key"),
                arguments("xml", "<§/>", "in a tag"),
                arguments("xml", "<a>§</a>", "with a control character"),
                arguments("yaml", "a: [§", "a syntax error"),
                arguments("text", "A=§", "with several lines"));
    }

    @ParameterizedTest
    @MethodSource("misplaced")
    void aValueThatDoesNotFitIsRejectedWithoutItsPlainText(String type, String template, String message) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> SealedValues.open(fill(template), type, "app", value -> "hunter2\n\0"))
                .withMessageContaining(message)
                .withMessageNotContaining("hunter2");
        assertThat(SealedValues.find(fill(template), type, "app")).containsExactly(SEALED);
    }

    @Test
    void aYamlCommentThatSomeParsersEndEarlyHidesNoValue() {
        for (int lineBreak : List.of(0x85, 0x2028, 0x2029)) {
            String content = "# c" + Character.toString(lineBreak) + "a: " + SEALED + "\n";

            assertThat(SealedValues.find(content, "yaml", "a.yaml")).containsExactly(SEALED);
            assertThatThrownBy(() -> SealedValues.open(content, "yaml", "a.yaml", value -> "secret"))
                    .hasMessageContaining("some parsers end the comment there");
        }
    }

    @Test
    void aTypeThatContradictsTheNameIsRejected() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> SealedValues.open(fill("a=§"), "yaml", "a.properties", value -> "b"))
                .withMessageStartingWith("type: yaml (expected: properties");
    }

    @Test
    void aValueWhoseHeaderHasNoAlgorithmIsDamaged() throws Exception {
        String value = FixedSeal.of(FixedSeal.HEADER.replace("alg", "x").getBytes(StandardCharsets.UTF_8), "a");

        assertThatExceptionOfType(RegistryException.class)
                .isThrownBy(() -> SealedValue.parse(value))
                .withMessageContaining("damaged");
    }

    @Test
    void aTruncatedValueIsFound() {
        String truncated = SEALED.substring(0, SEALED.length() - 1);

        assertThat(SealedValues.find("a: " + truncated + "\n", "yaml", "app")).containsExactly(truncated);
    }

    @ParameterizedTest
    @ValueSource(strings = {"json", "properties", "toml", "xml", "text"})
    @Timeout(60)
    void longRunsOfDelimitersNeedNeitherStackNorQuadraticTime(String type) {
        for (String piece : List.of("\\", "\\\"", "'", " ", "/* ", "<!--", "<![CDATA[", "<a '", "\\\n")) {
            String run = piece.repeat(100_000);
            assertThat(SealedValues.find(fill("a=\"§" + run + "\"\n" + run), type, "app"))
                    .containsExactly(SEALED);
        }
    }

    private static String fill(String template) {
        return template.replace("§", SEALED).replace("¶", COMMENTED);
    }

    private static String randomText(Random random) {
        return Stream.generate(() -> random.nextInt(3) == 0
                        ? Character.toString(random.nextInt(0x100))
                        : PIECES.get(random.nextInt(PIECES.size())))
                .limit(random.nextInt(1, 8))
                .collect(Collectors.joining());
    }

    private static Object substituted(Object tree, String plain) {
        if (tree instanceof Map<?, ?> map) {
            return Maps.transformValues(map, each -> substituted(each, plain));
        } else if (tree instanceof List<?> list) {
            return list.stream().map(each -> substituted(each, plain)).toList();
        }
        return tree instanceof String text ? text.replace(SEALED, plain) : tree;
    }

    private static Object parse(String type, String content) throws Exception {
        InputStream bytes = new ByteArrayInputStream(content.getBytes(StandardCharsets.UTF_8));
        return switch (type) {
            case "yaml" -> Lists.newArrayList(new Load(LoadSettings.builder().build()).loadAllFromInputStream(bytes));
            case "json" -> JSON.readValue(bytes, Object.class);
            case "toml" -> TOML.readValue(bytes, Object.class);
            case "xml" -> parseXml(bytes);
            default -> {
                Properties properties = new Properties();
                properties.load(bytes);
                yield properties;
            }
        };
    }

    private static List<String> parseXml(InputStream bytes) throws XMLStreamException {
        XMLInputFactory factory = XMLInputFactory.newDefaultFactory();
        factory.setProperty(XMLInputFactory.IS_COALESCING, true);
        XMLStreamReader reader = factory.createXMLStreamReader(bytes);
        List<String> parts = new ArrayList<>();
        while (reader.next() != XMLStreamReader.END_DOCUMENT) {
            parts.add(reader.hasText() ? reader.getText() : reader.getLocalName());
            for (int i = 0; reader.isStartElement() && i < reader.getAttributeCount(); i++) {
                parts.add(reader.getAttributeValue(i));
            }
        }
        return parts;
    }
}
