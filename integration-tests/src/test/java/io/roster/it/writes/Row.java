// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.writes;

import com.google.common.base.Splitter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * A row of the table {@code writes.txt}, whose first lines describe its format.
 *
 * @param calls a pattern for the names of {@link WritingCalls} or of {@link ConsoleWrites}
 * @param request empty if the row only has a reason
 * @param reason a file and a sentence of it; empty if the row needs none
 */
record Row(int line, List<Given> givens, String calls, String request, String changes, String reason) {

    private static final Path TABLE = Path.of("src/test/resources/writes.txt");
    private static final Splitter COLUMNS = Splitter.on(" ; ").trimResults();

    /** A request that sets fields before the request of a row. */
    record Given(String call, String request) {}

    static List<Row> all() throws IOException {
        List<Row> rows = new ArrayList<>();
        List<Given> givens = new ArrayList<>();
        Map<String, String> abbreviations = new LinkedHashMap<>();
        List<String> lines = Files.readAllLines(TABLE);
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i);
            for (Map.Entry<String, String> each : abbreviations.entrySet()) {
                line = line.replace(each.getKey(), each.getValue());
            }
            if (line.startsWith("==")) {
                givens.clear();
            } else if (line.startsWith("let ")) {
                String[] words = line.split(" ", 4);
                abbreviations.put('<' + words[1] + '>', words[3]);
            } else if (line.startsWith("given ")) {
                List<String> columns = COLUMNS.splitToList(line.substring("given ".length()));
                givens.add(new Given(columns.get(0), columns.get(1)));
            } else if (line.startsWith("  because ")) {
                rows.add(rows.remove(rows.size() - 1).because(line.substring("  because ".length())));
            } else if (!line.isEmpty() && !line.startsWith("#")) {
                rows.add(of(i + 1, List.copyOf(givens), COLUMNS.splitToList(line)));
            }
        }
        return rows;
    }

    boolean hasRequest() {
        return !request.isEmpty();
    }

    boolean isOfConsole() {
        return calls.contains(".js#");
    }

    List<String> matching(Collection<String> names) {
        return names.stream()
                .filter(Pattern.compile(calls.replace(" /", " .*/")).asMatchPredicate())
                .toList();
    }

    @Override
    public String toString() {
        return TABLE.getFileName() + ":" + line;
    }

    private static Row of(int line, List<Given> givens, List<String> columns) {
        return columns.size() == 1
                ? new Row(line, givens, columns.get(0), "", "", "")
                : new Row(line, givens, columns.get(0), columns.get(1), columns.get(2), "");
    }

    private Row because(String sentence) {
        return new Row(line, givens, calls, request, changes, sentence);
    }
}
