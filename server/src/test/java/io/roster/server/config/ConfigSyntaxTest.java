// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.roster.server.budget.WorkBudget;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.yaml.snakeyaml.Yaml;

class ConfigSyntaxTest {

    /** In the contents, | stands for the end of a line. */
    private static String problem(String type, String content) {
        return String.valueOf(
                ConfigSyntax.problem(type, content.replace('|', '\n').getBytes(UTF_8), warning -> {}));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "json; {\"limit\": [1, 2]}|",
                "yaml; a: 1|b:|  - c|---|second: document",
                "yaml; a: &x {a: a}|b: {<<: *x, a: !!str 1}|---|a: 1",
                "xml; <!DOCTYPE mapper PUBLIC '-//mybatis.org//DTD Mapper 3.0//EN' 'mapper.dtd'><mapper/>",
                "toml; [orders]|limit = 5",
                "xml; <?xml version='1.0'?><a b='c'>d</a>",
                "properties; a=1|b = \\u00e9 \\|  c|# \\u comment|d=C:\\\\users",
                "yaml; a: !secret b",
                "text; {",
                "html; <br>"
            })
    void acceptsWhatItsTypeAllows(String type, String content) {
        assertThat(problem(type, content)).isEqualTo("null");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "json; {\"a\": 1,|  \"b\" 2}; line 2, column ",
                "json; {\"a\": 1, \"a\": 2}; line 1, column ",
                "json; {} {}; line 1, column 4: there is a second value",
                "yaml; a: 1|  b: 2; line 2, column 4",
                "yaml; a: [1, 2|b: 3; line 2, column ",
                "toml; a = 1|a = 2; line 2, column ",
                "xml; <a>|<b></a>; line 2, column ",
                "xml; <!DOCTYPE a [<!ENTITY b SYSTEM 'other.xml'>]><a/>; line 1, column ",
                "yaml; a: 1|a: 2; line 2, column 1: duplicate key",
                "yaml; a:|  b: 1|  c: [b]|  b: 2; line 4, column 3: duplicate key",
                "yaml; a: *b; line 1, column 4: an alias has no anchor",
                "properties; a=\\\\\\u12x4; line 1, column 1: ",
                "properties; a=1|b=\\u12; line 2, column 1: \\u is not followed by four hexadecimal digits"
            })
    void saysWhereTheFirstMistakeIs(String type, String content, String problem) {
        assertThat(problem(type, content)).startsWith(problem.strip());
    }

    @ParameterizedTest
    @ValueSource(strings = {"json", "yaml", "toml"})
    void aVeryDeepContentIsRefusedQuickly(String type) {
        String deep = (type.equals("toml") ? "a = " : "") + "[".repeat(1_000_000);
        assertThat(problem(type, deep)).contains("1").startsWith("line 1, column ");
    }

    @Test
    void xmlBeyondTheDefaultLimitsOfJava24IsValid() {
        assertThat(problem("xml", "<a>".repeat(101) + "</a>".repeat(101))).isEqualTo("null");
        assertThat(problem("xml", "<a " + lines(201, "k%d='1'") + "/>")).isEqualTo("null");
        assertThat(problem("xml", "<a>" + "&amp;".repeat(100_001) + "</a>")).isEqualTo("null");
    }

    private static List<String> warnings(String type, String content) {
        List<String> warnings = new ArrayList<>();
        assertThat(ConfigSyntax.problem(type, content.getBytes(UTF_8), warning -> warnings.add(warning.text())))
                .isNull();
        return warnings;
    }

    @Test
    void aCommentInJsonIsOnlyAWarning() {
        assertThat(warnings("json", "{\n  // why\n  \"a\": 1 /* two */\n}"))
                .singleElement()
                .asString()
                .matches("line 2, column .*JSON has no comments.*");
        assertThat(warnings("json", "{\"url\": \"http://a/*\"}")).isEmpty();
        assertThat(problem("json", "{|// why|\"a\" 1}")).startsWith("line 3, ").doesNotContain("COMMENTS");
    }

    @Test
    void theFirstTabThatSpringCannotReadIsNamed() {
        assertThat(warnings("yaml", "😀: 5\r\n\t\r\nb: \"x\"\t# note"))
                .singleElement()
                .asString()
                .startsWith("line 2, column 1: Spring Boot cannot read a tab");
    }

    /** SnakeYAML is the parser of Spring Boot. */
    @Test
    void aTabGetsAWarningExactlyIfSnakeYamlRejectsIt() {
        String document = """
                # a note
                plain: one two # note
                quoted: "x y" # note
                single: 'x'

                long: first
                  second
                list:
                  - a
                  - [b, "c", {d: e}]
                empty:
                named: &x 1
                alias: *x
                block: |
                  some text
                last: 😀 end
                """;
        int warned = 0;
        List<String> wrong = new ArrayList<>();
        for (int at = 0;
                at <= document.length();
                at = at == document.length() ? at + 1 : document.offsetByCodePoints(at, 1)) {
            String content = document.substring(0, at) + '\t' + document.substring(at);
            if (ConfigSyntax.problem("yaml", content.getBytes(UTF_8), warning -> {}) == null) {
                boolean hasWarning = !warnings("yaml", content).isEmpty();
                if (hasWarning != (catchThrowable(() -> new Yaml().load(content)) != null)) {
                    wrong.add(content.lines()
                            .filter(line -> line.contains("\t"))
                            .findFirst()
                            .orElseThrow());
                }
                warned += hasWarning ? 1 : 0;
            }
        }
        assertThat(wrong).isEmpty();
        assertThat(warned).isGreaterThan(3);
    }

    @Test
    void anEmptyJsonHasNoValue() {
        assertThat(problem("json", " ")).contains("there is no value");
    }

    /** These are far shorter than the budget, but each dot or element costs a node. */
    @ParameterizedTest
    @CsvSource({"toml, [k%d§], .a", "toml, k%d§=1, .a", "xml, <k%d>§, <a>"})
    void aContentThatNeedsTooMuchMemoryIsNotChecked(String type, String line, String node) {
        ConfigCheck.Result result = checkInOneMebibyte(type, lines(100, line.replace("§", node.repeat(900))));

        assertThat(result.checkedAs()).isEmpty();
        assertThat(result.problem().text()).startsWith("the syntax was not checked, because it needs more than 1 MiB");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {"yaml; ; - {a: %d, b: 2, c: 3}; ", "json; [; {\"a\": %d, \"b\": 2, \"c\": 3},; 0]"})
    void whatAStreamingParserHasReadDoesNotCount(
            String type, @Nullable String start, String line, @Nullable String end) {
        ConfigCheck.Result result =
                checkInOneMebibyte(type, Objects.toString(start, "") + lines(20_000, line) + Objects.toString(end, ""));

        assertThat(result.problem().text()).isEmpty();
        assertThat(result.checkedAs()).isEqualTo(type);
    }

    private static String lines(int count, String format) {
        return IntStream.range(0, count).mapToObj(format::formatted).collect(Collectors.joining("\n"));
    }

    private static ConfigCheck.Result checkInOneMebibyte(String type, String content) {
        // Loading a parser's classes allocates, too.
        var unused = problem(type, content.substring(0, 100));
        ConfigCheck check = new ConfigCheck(
                "a." + type,
                content.getBytes(UTF_8),
                ConfigAttributes.Patch.NONE,
                null,
                ConfigCheck.Source.AUTHOR,
                true);
        return new WorkBudget(1 << 20, 60_000).run(check::run);
    }

    @ParameterizedTest
    @ValueSource(strings = {"<!DOCTYPE a [<!-- 😀 -->]><a/>", "<!DOCTYPE a [\u0001]><a/>"})
    void contentOnWhichTheParserFailsIsNotChecked(String xml) {
        ConfigCheck.Result result = new ConfigCheck(
                        "a.xml",
                        xml.getBytes(UTF_8),
                        ConfigAttributes.Patch.NONE,
                        null,
                        ConfigCheck.Source.AUTHOR,
                        true)
                .run();

        assertThat(result.checkedAs()).isEmpty();
        assertThat(result.problem().text()).contains("not checked, because the xml parser");
    }

    @Test
    void aYamlEscapeBeyondAllNumbersIsAMistake() {
        assertThat(problem("yaml", "a: \"\\UFFFFFFFF\"")).contains("the parser cannot read");
    }
}
