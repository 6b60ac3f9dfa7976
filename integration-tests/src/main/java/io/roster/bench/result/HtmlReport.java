// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.bench.result;

import io.roster.server.admin.api.ServerVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.List;

/** Writes results with plots as a single HTML file. */
public final class HtmlReport {

    private HtmlReport() {}

    /** Writes the file. */
    public static void write(Path file, List<Result> results) throws IOException {
        StringBuilder page = new StringBuilder("""
                <!doctype html>
                <html lang="en"><head><meta charset="utf-8"><title>Roster benchmark results</title>
                <style>
                body { font: 15px/1.5 system-ui, sans-serif; max-width: 60rem; margin: 2rem auto; padding: 0 1rem }
                table { border-collapse: collapse } th, td { padding: .2rem .8rem; text-align: right }
                th:first-child, td:first-child { text-align: left } tr { border-bottom: 1px solid #ddd }
                img { max-width: 100% } .plan { color: #666 }
                </style></head><body>
                <h1>Roster benchmark results</h1>
                """);
        page.append("<p>Roster ")
                .append(escaped(ServerVersion.text()))
                .append(", ")
                .append(LocalDate.now(ZoneId.systemDefault()))
                .append(
                        ". Each figure is the median of all rounds, followed by the smallest and the largest value.</p>\n");
        results.forEach(result -> append(page, result.forTables()));
        page.append("</body></html>\n");
        Files.writeString(file, page);
    }

    private static void append(StringBuilder page, Result result) {
        Series baseline = result.baseline();
        page.append("<h2>")
                .append(escaped(result.workload() + " over " + result.wire()))
                .append("</h2>\n");
        page.append("<p class=\"plan\">")
                .append(escaped(result.parameters() + " took " + Table.number(result.seconds()) + " s"))
                .append("</p>\n");
        if (baseline != null) {
            page.append("<p>The other server ran on the same machine: the one given by --vs or, for growth, the same"
                    + " server with half the load. Ratios are computed for each pair of rounds.</p>\n");
        }
        page.append("<table><tr><th></th><th>")
                .append(escaped(result.server().name()))
                .append("</th>");
        if (baseline != null) {
            page.append("<th>").append(escaped(baseline.name())).append("</th><th>ratio</th>");
        }
        page.append("</tr>\n");
        result.server().spreads().forEach((figure, spread) -> {
            page.append("<tr><td>").append(escaped(Table.label(figure))).append("</td>");
            cell(page, Table.text(spread));
            if (baseline != null) {
                cell(page, Table.text(baseline.spreads().get(figure)));
                cell(page, Table.text(result.ratios().get(figure)));
            }
            page.append("</tr>\n");
        });
        page.append("</table>\n");
        for (String image : Plot.of(result)) {
            page.append("<p><img alt=\"plot\" src=\"data:image/png;base64,")
                    .append(image)
                    .append("\"></p>\n");
        }
    }

    private static void cell(StringBuilder page, String text) {
        page.append("<td>").append(escaped(text)).append("</td>");
    }

    private static String escaped(String text) {
        return text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;");
    }
}
