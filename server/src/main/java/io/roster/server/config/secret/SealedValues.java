// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config.secret;

import io.roster.server.budget.Work;
import io.roster.server.config.ConfigRules;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the sealed values of a content, and replaces them so that a parser reads each plain text unchanged, within one
 * string. Comments stay sealed. What parses a content is a {@link Work}. Stateless; thread: any that may work for long.
 */
public final class SealedValues {
    public static final String PREFIX = "roster-sealed.v1.";

    /** The prefix, also if a line continuation splits it. */
    static final Pattern WRAPPED_PREFIX = Pattern.compile(PREFIX.chars()
            .mapToObj(each -> Pattern.quote(Character.toString(each)))
            .collect(Collectors.joining("(?:\\\\[\r\n]\\s*+)?")));

    /** Any text may follow the tag. The second alternative is a damaged value, which must not pass for a password. */
    static final Pattern VALUE = Pattern.compile(
            Pattern.quote(PREFIX) + "[\\w-]++\\.\\.[\\w-]++\\.[\\w-]*+\\.[\\w-]{22}|" + WRAPPED_PREFIX + "[\\w.-]*+");

    private static final Set<String> FORMATS = Set.of("yaml", "json", "properties", "toml", "xml");

    private SealedValues() {}

    /** Whether a content has a sealed value, perhaps only in a comment. It does not parse. */
    public static boolean occurIn(String content) {
        return content.contains(PREFIX)
                || ((content.contains("\\\n") || content.contains("\\\r"))
                        && WRAPPED_PREFIX.matcher(content).find());
    }

    /** Each occurrence, also in comments. It does not parse. */
    public static Stream<MatchResult> occurrences(String content) {
        return VALUE.matcher(content).results();
    }

    /** The distinct values outside comments, damaged ones included; all values if {@link #open} rejects the content. */
    public static List<String> find(String content, String type, String name) {
        return Work.runOnStored(() -> {
            Set<String> found = new LinkedHashSet<>();
            UnaryOperator<String> collect = value -> {
                found.add(value);
                return "";
            };
            try {
                write(content, type, name, collect, Writer.nullWriter());
            } catch (IllegalArgumentException unreadable) {
                for (Matcher value = VALUE.matcher(content); value.find(); Work.check()) {
                    found.add(value.group());
                }
            }
            return List.copyOf(found);
        });
    }

    /**
     * The content with plain texts in place of its sealed values.
     *
     * @param name the data id, which gives the format if the type does not
     * @param decrypt returns the plain text of a sealed value; its exceptions pass through
     * @throws IllegalArgumentException if a plain text does not fit its place; the message never quotes it
     */
    public static String open(String content, String type, String name, UnaryOperator<String> decrypt) {
        if (!occurIn(content)) {
            return content;
        }
        return Work.runOnStored(() -> {
            StringWriter opened = new StringWriter(content.length());
            write(content, type, name, decrypt, opened);
            return opened.toString();
        });
    }

    /** Writes what {@link #open} returns, without holding it. */
    static void write(String content, String type, String name, UnaryOperator<String> decrypt, Writer target) {
        Work.execute(() -> {
            Rewriter out = new Rewriter(target);
            try {
                if (occurIn(content)) {
                    substitute(content, format(type, name), decrypt, out);
                } else {
                    out.write(content);
                }
                out.flush();
            } catch (IOException impossible) {
                throw new UncheckedIOException(impossible);
            }
        });
    }

    private static void substitute(String content, String format, UnaryOperator<String> decrypt, Rewriter out)
            throws IOException {
        switch (format) {
            case "yaml" -> YamlSubstitution.write(content, decrypt, out);
            case "json" -> new Substitution(content, decrypt, out).json();
            case "properties" -> new Substitution(content, decrypt, out).properties();
            case "toml" -> new Substitution(content, decrypt, out).toml();
            case "xml" -> new Substitution(content, decrypt, out).xml();
            default -> new Substitution(content, decrypt, out).text();
        }
    }

    /** All forms in which {@link #open} writes a plain text. */
    public static Set<String> spellings(String plainText) {
        return Stream.of(Escaping.values()).map(each -> each.apply(plainText)).collect(Collectors.toSet());
    }

    /** The content with three dots in place of each ciphertext. */
    public static String abbreviate(String content) {
        return occurIn(content) ? replace(content, value -> PREFIX + "..") : content;
    }

    /** Replaces each sealed value once; a replacement is not searched again. */
    public static String replace(String text, UnaryOperator<String> replacement) {
        return VALUE.matcher(text).replaceAll(value -> Matcher.quoteReplacement(replacement.apply(value.group())));
    }

    /** Some applications parse by the type and others by the name. Nacos clients publish with the type text. */
    private static String format(String type, String name) {
        String declared = ConfigRules.usualType(type);
        String implied = Objects.requireNonNullElse(ConfigRules.typeOf(name), "");
        if (FORMATS.contains(declared) && FORMATS.contains(implied) && !declared.equals(implied)) {
            throw new IllegalArgumentException("type: " + declared + " (expected: " + implied
                    + " as in the name, because the format decides how a sealed value is escaped)");
        }
        return FORMATS.contains(declared) ? declared : implied;
    }
}
