// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.result;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Formats a result as a table for a terminal. */
public final class Table {

    private static final List<Figure> SUMMARY = List.of(
            Figure.RATE, Figure.P50, Figure.P99, Figure.TIME, Figure.SERVER_CPU, Figure.HEAP, Figure.VIOLATIONS);

    private Table() {}

    /** The lines without line terminators. */
    public static List<String> of(Result measured) {
        Result result = measured.forTables();
        List<String> lines = new ArrayList<>();
        Series baseline = result.baseline();
        lines.add("");
        lines.add(result.workload() + " over " + result.wire() + "  " + result.parameters() + "  took "
                + number(result.seconds()) + " s");
        lines.add(String.format(
                Locale.ROOT,
                "%-32s %-36s %-30s %s",
                "",
                result.server().name(),
                baseline == null ? "" : baseline.name(),
                baseline == null ? "" : "ratio"));
        Map<Figure, Spread> others = baseline == null ? Map.of() : baseline.spreads();
        Map<Figure, Spread> ratios = result.ratios();
        result.server()
                .spreads()
                .forEach((figure, spread) -> lines.add(String.format(
                                Locale.ROOT,
                                "%-32s %-36s %-30s %s",
                                label(figure),
                                text(spread),
                                text(others.get(figure)),
                                text(ratios.get(figure)))
                        .stripTrailing()));
        return lines;
    }

    /** The most important figures of a round in one line, to show progress. */
    public static String summary(Round round) {
        return SUMMARY.stream()
                        .filter(round.forTables().figures()::containsKey)
                        .map(figure ->
                                label(figure) + ' ' + number(round.figures().getOrDefault(figure, 0.0)))
                        .collect(Collectors.joining("; "))
                + pauseMark(round);
    }

    /** A remark for a round in which the load generator has paused, or empty. */
    public static String pauseMark(Round round) {
        return round.hasClientPause()
                ? " (the load generator paused for " + number(round.figures().getOrDefault(Figure.CLIENT_PAUSE, 0.0))
                        + " ms)"
                : "";
    }

    static String label(Figure figure) {
        return figure.unit().isEmpty() ? figure.label() : figure.label() + ", " + figure.unit();
    }

    /** The median and range of a figure, or an empty text without a figure. */
    public static String text(@Nullable Spread spread) {
        if (spread == null) {
            return "";
        }
        return number(spread.median())
                + (spread.min() == spread.max()
                        ? ""
                        : " (" + number(spread.min()) + " to " + number(spread.max()) + ')');
    }

    /** Formats a number with about three significant digits; the measurements are not more precise. */
    static String number(double value) {
        double size = Math.abs(value);
        String pattern = size >= 100 || value == Math.rint(value) ? "%,.0f" : size >= 10 ? "%.1f" : "%.3f";
        return String.format(Locale.ROOT, pattern, value);
    }
}
