// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.text;

import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * A text for people, with the code and the arguments from which the console translates it. Its characters are
 * the English text. Immutable.
 *
 * @param code the name of its {@link Template}; empty for plain text, which is never translated
 * @param text the whole sentence in English
 */
public record Sentence(String code, List<Sentence> arguments, String text) implements CharSequence {

    public static final Sentence EMPTY = of("");

    /** The code of a list. Its first argument is the separator. */
    private static final String JOIN = "JOIN";

    public Sentence {
        arguments = List.copyOf(arguments);
    }

    /** A sentence itself, the sentence of a template without placeholders, or any other value as plain text. */
    public static Sentence of(@Nullable Object value) {
        if (value instanceof Sentence sentence) {
            return sentence;
        }
        return value instanceof Template template ? template.of() : new Sentence("", List.of(), String.valueOf(value));
    }

    /** The parts that are not empty, with a separator between them. All are converted by {@link #of}. */
    public static Sentence join(Object separator, Iterable<?> parts) {
        List<Sentence> arguments = new ArrayList<>(List.of(of(separator)));
        StringJoiner text = new StringJoiner(arguments.get(0).text);
        for (Object part : parts) {
            Sentence sentence = of(part);
            if (!sentence.isEmpty()) {
                arguments.add(sentence);
                text.add(sentence.text);
            }
        }
        return switch (arguments.size()) {
            case 1 -> EMPTY;
            case 2 -> arguments.get(1);
            default -> new Sentence(JOIN, arguments, text.toString());
        };
    }

    /** The parts without a separator. */
    public static Sentence concat(Object... parts) {
        return join(EMPTY, List.of(parts));
    }

    /** This sentence or, if it is too long for an error, its {@link Text#shortened} text without a code. */
    public Sentence shortened() {
        String shortened = Text.shortened(text);
        return shortened.equals(text) ? this : of(shortened);
    }

    /** This sentence or, if {@link Text#shown} changes its text, that text without a code. */
    public Sentence shown() {
        String shown = Text.shown(text);
        return shown.equals(text) ? this : of(shown);
    }

    @Override
    public int length() {
        return text.length();
    }

    @Override
    public char charAt(int index) {
        return text.charAt(index);
    }

    @Override
    public CharSequence subSequence(int start, int end) {
        return text.subSequence(start, end);
    }

    /** The English text. */
    @Override
    public String toString() {
        return text;
    }
}
