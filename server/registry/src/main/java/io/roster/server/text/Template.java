// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.text;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An entry in the catalog of the sentences that the console translates. Each area has an enum in this package, such as
 * {@link CommonText}, and a translation such as {@code ui/chinese-common.js}.
 */
public interface Template {

    /**
     * The code, unique among all areas. A sentence with another meaning or other arguments needs a new code, because
     * the console may come from a member with another version.
     */
    String name();

    /** The English text, with the placeholders {0} to {9} and no other braces. */
    String english();

    /** The sentence with these arguments, each converted by {@link Sentence#of}. */
    default Sentence of(@Nullable Object... values) {
        List<Sentence> arguments = new ArrayList<>(values.length);
        for (Object value : values) {
            arguments.add(Sentence.of(value));
        }
        String english = english();
        StringBuilder text = new StringBuilder();
        int from = 0;
        for (int at = english.indexOf('{'); at >= 0; at = english.indexOf('{', from)) {
            Sentence argument = arguments.get(english.charAt(at + 1) - '0');
            text.append(english, from, at).append(argument.text());
            from = at + "{0}".length();
        }
        text.append(english, from, english.length());
        return new Sentence(name(), arguments, text.toString());
    }
}
