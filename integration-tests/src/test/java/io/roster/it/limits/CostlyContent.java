// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.limits;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;

/**
 * A generated content of nearly the largest size: a start, one part again and again, and an end. In a part, {@code #}
 * stands for its number. Anywhere, {@code §} stands for a sealed value.
 */
record CostlyContent(String type, String shape, String start, String part, String end) {

    /** The request has other fields, too. */
    private static final int BYTES = (10 << 20) - (64 << 10);

    /** Valid contents as people write them, only longer. */
    static final List<CostlyContent> ORDINARY = List.of(
            new CostlyContent("yaml", "ordinary", "", "service#:\n  url: http://orders:80/订单\n  tags: [a, b]\n", ""),
            new CostlyContent("json", "ordinary", "[", "{\"id\": #, \"name\": \"订单\", \"tags\": [\"a\"]},\n", "{}]"),
            new CostlyContent("xml", "ordinary", "<all>", "<item id=\"#\" name=\"订单\">text</item>\n", "</all>"),
            new CostlyContent("properties", "ordinary", "", "service#.url=http://orders:80/订单\n", ""));

    static final List<CostlyContent> FOR_PARSERS = List.of(
            new CostlyContent("toml", "ordinary", "", "[service#]\nurl = \"http://orders:80/\"\nport = 80\n", ""),
            new CostlyContent("toml", "deep tables", "", "[k#" + ".a".repeat(900) + "]\n", ""),
            new CostlyContent("toml", "deep keys", "", "k#" + ".a".repeat(900) + "=1\n", ""),
            new CostlyContent("toml", "one deep key", "a", ".a", "=1"),
            new CostlyContent("toml", "deep arrays", "a=", "[", ""),
            new CostlyContent("toml", "wide", "a=[", "{},", "]"),
            new CostlyContent("toml", "repetitive", "", "[[a]]\n", ""),
            new CostlyContent("toml", "escapes", "a=\"中", "\\u4e2d", "\""),
            new CostlyContent("toml", "one number", "a=1", "0", ""),
            new CostlyContent("yaml", "deep", "", "- ", "a"),
            new CostlyContent("yaml", "deep again and again", "", "- " + "[".repeat(900) + "]".repeat(900) + "\n", ""),
            new CostlyContent("yaml", "wide", "", "k#:\n", ""),
            new CostlyContent("yaml", "repetitive", "[", "a,", "]"),
            new CostlyContent("yaml", "anchors", "- &a0 a\n", "- &b# [*a0,*a0]\n", ""),
            new CostlyContent("yaml", "directives", "", "%TAG !t#! a\n", "---\na"),
            new CostlyContent("yaml", "long tags", "%TAG !t! " + "a".repeat(1 << 20) + "\n---\n", "- !t!a a\n", ""),
            new CostlyContent("yaml", "escapes", "a: \"中", "\\u4e2d", "\""),
            new CostlyContent("yaml", "one word", "a: 中", "a", ""),
            new CostlyContent("yaml", "empty lines", "a: |\n 中", "\n", ""),
            new CostlyContent("json", "deep", "", "[", ""),
            new CostlyContent("json", "deep again and again", "[", "[".repeat(900) + "]".repeat(900) + ",", "0]"),
            new CostlyContent("json", "wide", "{", "\"#\":0,", "\"a\":0}"),
            new CostlyContent("json", "long keys", "{", "\"中#" + "a".repeat(40_000) + "\":0,", "\"a\":0}"),
            new CostlyContent("json", "repetitive", "[", "{},", "0]"),
            new CostlyContent("json", "escapes", "\"中", "\\u4e2d", "\""),
            new CostlyContent("xml", "deep", "", "<a>", ""),
            new CostlyContent("xml", "deep namespaces", "<a xmlns:p='u'>", "<p:a xmlns:q#='u'>", ""),
            new CostlyContent("xml", "wide", "<a>", "<b#/>", "</a>"),
            new CostlyContent("xml", "attributes", "<a", " b#=''", "/>"),
            new CostlyContent("xml", "escapes", "<a b='中", "&amp;", "'/>"),
            new CostlyContent("xml", "document type", "<!DOCTYPE a [中", " ", "]><a/>"),
            new CostlyContent("properties", "repetitive", "", "a\n", ""),
            new CostlyContent("properties", "escapes", " a=中", "\\u4e2d", ""));

    static final List<CostlyContent> WITH_SEALED_VALUES = List.of(
            new CostlyContent("xml", "escapes", "<a>中<![CDATA[§", "&", "]]></a>"),
            new CostlyContent("xml", "values", "<a>中", "<b c='§'/>", "</a>"),
            new CostlyContent("xml", "attributes", "<a b='中§'", " c=''", "/>"),
            new CostlyContent("yaml", "escapes", "a: |\n 中§", "\t", "\n"),
            new CostlyContent("yaml", "Chinese", "a: |\n §\n", " " + "中".repeat(40) + "\n", ""),
            new CostlyContent("yaml", "values", "a: 中\n", "k#: §\n", ""),
            new CostlyContent("yaml", "values in one string", "a: 中", " §", ""),
            new CostlyContent("toml", "escapes", "a = '中§", "\"", "'"),
            new CostlyContent("json", "one string", "[\"中§", "\\\\", "\"]"),
            new CostlyContent("json", "values", "[\"中\",", "\"§\",", "0]"),
            new CostlyContent("properties", "continued lines", "a=中§", "\\\n", ""),
            new CostlyContent("text", "one line", "中§", " ", ""));

    String text(String sealedValue) {
        return text(sealedValue, BYTES);
    }

    /** The same with another size. */
    String text(String sealedValue, int bytes) {
        String first = start.replace("§", sealedValue);
        String repeated = part.replace("§", sealedValue);
        int extraBytes = repeated.getBytes(UTF_8).length - repeated.length();
        StringBuilder text = new StringBuilder(bytes).append(first);
        for (long number = 0; text.length() + number * extraBytes < bytes; number++) {
            text.append(repeated.contains("#") ? repeated.replace("#", Long.toString(number)) : repeated);
        }
        return text.append(end).toString();
    }

    String dataId() {
        return shape.replace(' ', '-') + '.' + type;
    }

    @Override
    public String toString() {
        return type + ", " + shape;
    }
}
