// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config.archive;

import io.roster.server.budget.Work;
import io.roster.server.config.ConfigRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Applies the corrections that projects such as pig append to their dumps: {@code UPDATE config_info SET a = 'x', b =
 * REPLACE(b, 'old', 'new') WHERE c = 1 AND d = 'y'}. Other forms are rejected. Used by one thread.
 */
final class DumpUpdates {
    /** Each assignment and condition visits all rows. */
    private static final int MAX_TERMS = 1_000;

    /** Characters that all searches compare in the worst case: about a second. */
    private static final long MAX_COMPARED = 1L << 30;

    private static final String REMEDY = "a dump made after it has run";

    private final SqlTokens tokens;
    private final List<Map<String, String>> rows;
    private int terms;
    private long compared;
    private long written;

    DumpUpdates(SqlTokens tokens, List<Map<String, String>> rows) {
        this.tokens = tokens;
        this.rows = rows;
    }

    /** Applies the statement whose table was just taken. */
    void apply() {
        List<Consumer<Map<String, String>>> assignments = new ArrayList<>();
        tokens.expect("SET");
        do {
            assignments.add(assignment(column()));
        } while (tokens.accept(","));
        List<Map<String, String>> matching = new ArrayList<>(rows);
        for (String word = "WHERE"; tokens.accept(word); word = "AND") {
            String column = column();
            String value = tokens.takeLiteral(column);
            matching.removeIf(row -> !value.equals(row.get(column)));
        }
        // MySQL may find a row by a collation, a default or a column that is not read here.
        if (!tokens.isEndOfStatement() || matching.isEmpty()) {
            throw tokens.invalid("the condition of an UPDATE is unsupported or matches no row", REMEDY);
        }
        assignments.forEach(matching::forEach);
    }

    private String column() {
        terms++;
        checkLimits();
        String column = tokens.takeName();
        tokens.expect("=");
        return column;
    }

    private Consumer<Map<String, String>> assignment(String column) {
        if (tokens.accept("NULL")) {
            return row -> row.remove(column);
        }
        if (!tokens.accept("REPLACE")) {
            String value = tokens.takeLiteral(column);
            return row -> set(row, column, value);
        }
        tokens.expect("(");
        if (!tokens.takeName().equals(column)) {
            throw tokens.invalid("REPLACE does not start with " + column, REMEDY);
        }
        tokens.expect(",");
        String from = tokens.takeLiteral(column);
        tokens.expect(",");
        String to = tokens.takeLiteral(column);
        tokens.expect(")");
        return row -> row.computeIfPresent(column, (name, text) -> from.isEmpty() ? text : replaced(text, from, to));
    }

    private void set(Map<String, String> row, String column, String value) {
        if (DumpRows.isImported(column) || row.containsKey(column)) {
            written += value.length();
            checkLimits();
            row.put(column, value);
        }
    }

    private String replaced(String text, String from, String to) {
        compared += (long) text.length() * from.length();
        checkLimits();
        for (int at = text.indexOf(from); at >= 0; at = text.indexOf(from, at + from.length())) {
            written += to.length();
        }
        checkLimits();
        Work.checkRoomFor(2L * (text.length() + written));
        return text.replace(from, to);
    }

    private void checkLimits() {
        if (terms > MAX_TERMS || compared > MAX_COMPARED || written > ConfigRules.MAX_CONTENT_BYTES) {
            throw tokens.invalid("the script has too many or too large updates", REMEDY);
        }
    }
}
