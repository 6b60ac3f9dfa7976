// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config.archive;

import com.google.common.base.Utf8;
import io.roster.server.budget.Work;
import io.roster.server.outcome.RegistryException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * The rows after a statement {@code COPY ... FROM stdin}, in the text format of PostgreSQL: one line each, with tabs
 * between the values. Used once, by one thread.
 */
final class CopyLines {
    private final String sql;
    private int start;
    private int position;

    /** @param position in the line of the statement, after its end */
    CopyLines(String sql, int position) {
        this.sql = sql;
        this.position = position;
    }

    int position() {
        return position;
    }

    /** Goes to the next row. False after the last one. */
    boolean next() {
        skipLine();
        position += sql.startsWith("\r\n", position) ? 2 : 1;
        start = position;
        if (position >= sql.length()) {
            throw invalid("the file is truncated", "a line \\. after the rows of COPY");
        }
        if (sql.startsWith("\\.", position) && isEndOfLine(position + 2)) {
            position += 2;
            return false;
        }
        return true;
    }

    /** The values of the current row in the wanted columns. NULL is absent. */
    Map<String, String> row(List<String> columns, Predicate<String> isWanted) {
        Map<String, String> row = new HashMap<>();
        int count = 0;
        for (boolean hasMore = true; hasMore; count++) {
            Work.check();
            int from = position;
            String value = value();
            boolean isNull = position == from + 2 && sql.startsWith("\\N", from);
            if (count < columns.size() && isWanted.test(columns.get(count)) && !isNull) {
                row.put(columns.get(count), decoded(columns.get(count), value));
            }
            hasMore = !isEndOfLine(position);
            position += hasMore ? 1 : 0;
        }
        if (count != columns.size() && position < sql.length()) {
            throw invalid("a row has " + count + " values", columns.size() + ", with tabs between them");
        }
        return row;
    }

    private String value() {
        StringBuilder value = new StringBuilder();
        while (!isEndOfLine(position) && sql.charAt(position) != '\t') {
            char next = sql.charAt(position++);
            if (next == '\\' && position < sql.length()) {
                position = SqlEscapes.copy(sql, position, value);
            } else {
                value.append(next);
            }
        }
        return value.toString();
    }

    private String decoded(String column, String value) {
        byte[] bytes = value.getBytes(StandardCharsets.ISO_8859_1);
        if (!Utf8.isWellFormed(bytes)) {
            throw invalid(column + " has another encoding", "a dump in UTF-8");
        }
        return Work.decode(bytes);
    }

    private void skipLine() {
        while (!isEndOfLine(position)) {
            position++;
        }
    }

    private boolean isEndOfLine(int offset) {
        return offset >= sql.length() || sql.charAt(offset) == '\n' || sql.charAt(offset) == '\r';
    }

    private RegistryException invalid(String problem, String expected) {
        return SqlTokens.invalid(sql, start, problem, expected);
    }
}
