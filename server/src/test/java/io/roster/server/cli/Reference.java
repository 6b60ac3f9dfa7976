// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli;

import java.lang.reflect.Field;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What the generated pages of the manual share. */
final class Reference {

    private Reference() {}

    /** A row of a Markdown table. */
    static String row(String... cells) {
        return Stream.of(cells)
                .map(cell -> cell.replace("|", "\\|").replace("*", "\\*"))
                .collect(Collectors.joining(" | ", "| ", " |\n"));
    }

    /** Reads a private constant, so that the documentation cannot differ from the code. */
    static String constant(String type, String name) {
        try {
            Field field = Class.forName("io.roster.server." + type).getDeclaredField(name);
            field.setAccessible(true);
            return number((Number) field.get(null));
        } catch (ReflectiveOperationException renamed) {
            throw new LinkageError("no constant " + type + '.' + name + "; update this test", renamed);
        }
    }

    static String number(Number value) {
        return String.format(Locale.ROOT, "%,d", value.longValue());
    }
}
