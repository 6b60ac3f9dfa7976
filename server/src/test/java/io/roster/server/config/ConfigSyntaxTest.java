// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ConfigSyntaxTest {

    /** In the contents, | stands for the end of a line. */
    private static String problem(String type, String content) {
        return String.valueOf(ConfigSyntax.problem(type, content.replace('|', '\n'), warning -> {}));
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
                "yaml; a: 1|a: 2; line 2, column 1: a key twice",
                "yaml; a:|  b: 1|  c: [b]|  b: 2; line 4, column 3: a key twice",
                "yaml; a: *b; line 1, column 4: an alias without its anchor",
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
    void anEmptyJsonHasNoValue() {
        assertThat(problem("json", " ")).contains("there is no value");
    }

    @ParameterizedTest
    @ValueSource(strings = {"toml", "xml"})
    void aContentThatCouldNeedTooMuchMemoryIsNotChecked(String type) {
        assertThat(ConfigSyntax.exceededLimit(type, Long.MAX_VALUE)).endsWith("characters are not checked");
        assertThat(ConfigSyntax.exceededLimit(type, 1_000)).isNull();
        assertThat(ConfigSyntax.exceededLimit("yaml", Long.MAX_VALUE)).isNull();
    }
}
