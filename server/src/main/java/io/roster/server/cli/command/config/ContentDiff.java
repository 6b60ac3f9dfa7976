// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.config;

import com.github.difflib.DiffUtils;
import com.github.difflib.UnifiedDiffUtils;
import com.github.difflib.algorithm.DiffAlgorithmListener;
import com.github.difflib.patch.ChangeDelta;
import com.github.difflib.patch.Chunk;
import com.github.difflib.patch.Patch;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A unified diff, followed by a note on each difference that a terminal would not show. It is empty only for equal
 * contents. An empty content stands for none.
 */
record ContentDiff(String oldName, String oldContent, String newName, String newContent) {

    private static final int CONTEXT_LINES = 3;

    /** The search takes time and memory by the square of the changed lines. Beyond this, all lines are replaced. */
    private static final int MAX_CHANGED_LINES = 2_000;

    private static final Pattern LINE_ENDING = Pattern.compile("\r\n?|\n");

    void print(PrintWriter out) {
        lines().forEach(line -> SingleConfigCommand.printContent(line + '\n', out));
    }

    List<String> lines() {
        List<String> before = oldContent.lines().toList();
        List<String> lines = new ArrayList<>(UnifiedDiffUtils.generateUnifiedDiff(
                oldName, newName, before, patch(before, newContent.lines().toList()), CONTEXT_LINES));
        // The library starts an empty side at line 1, but the unified format at 0.
        if (oldContent.isEmpty() || newContent.isEmpty()) {
            lines.replaceAll(line -> line.startsWith("@@") ? line.replaceFirst("(?<=[-+])1,0 ", "0,0 ") : line);
        }
        if (!oldContent.isEmpty() && !newContent.isEmpty()) {
            note("Line endings", ContentDiff::lineEndings, lines);
            note("Newline at the end", text -> text.endsWith("\n") || text.endsWith("\r") ? "yes" : "no", lines);
            note("Byte order mark", text -> text.startsWith("\uFEFF") ? "yes" : "no", lines);
        }
        if (lines.isEmpty() && !oldContent.equals(newContent)) {
            lines.add("\\ Line endings: mixed differently in " + oldName + " and " + newName);
        }
        return lines;
    }

    private static Patch<String> patch(List<String> before, List<String> after) {
        try {
            return DiffUtils.diff(before, after, new SearchLimit());
        } catch (CancellationException tooDifferent) {
            Patch<String> whole = new Patch<>();
            whole.addDelta(new ChangeDelta<>(new Chunk<>(0, before), new Chunk<>(0, after)));
            return whole;
        }
    }

    private void note(String subject, UnaryOperator<String> property, List<String> lines) {
        String before = property.apply(oldContent);
        String after = property.apply(newContent);
        if (!before.isEmpty() && !after.isEmpty() && !before.equals(after)) {
            lines.add("\\ " + subject + ": " + before + " in " + oldName + ", " + after + " in " + newName);
        }
    }

    private static String lineEndings(String text) {
        return LINE_ENDING
                .matcher(text)
                .results()
                .map(found -> found.group().replace("\r", "CR").replace("\n", "LF"))
                .distinct()
                .sorted()
                .collect(Collectors.joining(" and "));
    }

    private static final class SearchLimit implements DiffAlgorithmListener {
        @Override
        public void diffStart() {}

        @Override
        public void diffStep(int changedLines, int most) {
            if (changedLines > MAX_CHANGED_LINES) {
                throw new CancellationException();
            }
        }

        @Override
        public void diffEnd() {}
    }
}
