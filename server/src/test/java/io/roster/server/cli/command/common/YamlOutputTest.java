// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.common;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Struct;
import com.google.protobuf.Value;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

class YamlOutputTest {

    @Test
    void collectionsAreBlocksAndSeveralLinesStayReadable() throws IOException {
        assertThat(YamlDocument.of("""
                {"list":[{"ip":"10.0.0.7","port":80,"up":true},["a","b"],{}],"none":[],"key":{"weight":1.0E-4},\
                "content":"a: 1\\n\\nb:\\n  c: 2\\n"}""")).isEqualTo("""
                list:
                  - ip: "10.0.0.7"
                    port: 80
                    up: true
                  -   - a
                      - b
                  - {}
                none: []
                key:
                  weight: 0.00010
                content: |
                  a: 1

                  b:
                    c: 2""");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"no", "Y", "OFF", "null", "~", "010", "0x1f", "1_000", "1e3", ".inf", "12:30", "2026-01-01", "<<"
            })
    void aStringThatYaml11ReadsAsAnotherTypeIsQuoted(String text) throws IOException {
        assertThat(YamlDocument.of("{\"%1$s\":\"%1$s\"}".formatted(text)))
                .isEqualTo("\"%1$s\": \"%1$s\"".formatted(text));
    }

    static List<String> awkwardStrings() {
        return List.of(
                "",
                "a ",
                "a: b",
                "a #b",
                "- a",
                "\"a\\",
                "\n",
                " a\nb",
                "a\nb",
                "a\n\n",
                "\n\n",
                "\na",
                "a \nb ",
                "😀\u00a0\uffff",
                "a\n\uffff",
                "a\r\nb",
                "a\n\tb",
                "a\n---\n# b\n",
                "订单\n服务",
                "k".repeat(2_000),
                "\u001b[2J\u0085\u2028\u202e" + Character.toString(0xe0041));
    }

    @ParameterizedTest
    @MethodSource("awkwardStrings")
    void aStringIsReadBackUnchangedAndCannotControlTheTerminal(String text) throws IOException {
        Struct message = Struct.newBuilder()
                .putFields(text, Value.newBuilder().setStringValue(text).build())
                .build();

        String yaml = YamlDocument.of(ServerCommand.json(message, true)) + '\n';

        assertThat(new Load(LoadSettings.builder().build()).loadFromString(yaml))
                .isEqualTo(Map.of(text, text));
        assertThat(yaml.lines()).allMatch(line -> line.equals(Table.printable(line)));
    }

    @Test
    void theMessagesOfAStreamAreDocuments() {
        StringWriter printed = new StringWriter();
        PrintWriter out = new YamlOutput(new PrintWriter(printed));

        List.of("{\"a\":1}", "{}", "{\n  \"a\": 2\n}").forEach(out::println);

        assertThat(printed.toString().lines()).containsExactly("a: 1", "---", "{}", "---", "a: 2");
    }
}
