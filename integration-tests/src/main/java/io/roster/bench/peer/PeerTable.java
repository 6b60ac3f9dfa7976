// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.peer;

import io.roster.bench.result.Figure;
import io.roster.bench.result.Series;
import io.roster.bench.result.Spread;
import io.roster.bench.result.Table;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The comparison as a Markdown table: a column for each registry and a row for each figure. Used by one thread. */
public final class PeerTable {

    static final String NOT_MEASURED = "-";

    private final List<String> registries;
    private final List<String> rows = new ArrayList<>();

    /**
     * @param registries the names of the columns
     */
    public PeerTable(List<String> registries) {
        this.registries = List.copyOf(registries);
    }

    /**
     * Adds the rows of one kind of work.
     *
     * @param measured the figures of each registry that did the work
     * @param substitutes what happens instead in the other registries; the first row contains it
     * @return the lines of these rows
     */
    public List<String> add(PeerWork work, List<Series> measured, Map<String, String> substitutes) {
        List<String> added = new ArrayList<>();
        Map<String, Map<Figure, Spread>> spreads = new HashMap<>();
        measured.forEach(series -> spreads.put(series.name(), series.forTables().spreads()));
        for (PeerFigure row : work.figures()) {
            boolean isFirst = row.equals(work.figures().get(0));
            List<String> cells = new ArrayList<>();
            for (String registry : registries) {
                Spread spread = spreads.getOrDefault(registry, Map.of()).get(row.figure());
                String substitute = isFirst ? substitutes.getOrDefault(registry, "") : "";
                cells.add(spread == null ? text(substitute) : Table.text(spread.times(row.scale())));
            }
            added.add(line(work.name() + ": " + row.label(), cells));
        }
        rows.addAll(added);
        return added;
    }

    private static String text(String substitute) {
        return substitute.isEmpty() ? NOT_MEASURED : substitute;
    }

    /** The lines without line terminators. */
    public List<String> lines() {
        List<String> lines = new ArrayList<>();
        lines.add(line("", registries));
        lines.add("|---".repeat(1 + registries.size()) + '|');
        lines.addAll(rows);
        return lines;
    }

    private static String line(String name, List<String> cells) {
        return "| " + name + " | " + String.join(" | ", cells) + " |";
    }
}
