// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config.archive;

import com.google.common.base.Splitter;
import io.roster.server.outcome.RegistryException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;

/**
 * The patterns of {@link FileFilter#IGNORE_FILE}, as in a .gitignore but without brackets and backslashes. They are not
 * turned into regular expressions, which could take exponential time. Used by one thread.
 */
final class IgnorePatterns {
    private static final int MAX_LENGTH = 64 << 10;

    /** Comparisons for all files together: less than a second. */
    private static final long MAX_STEPS = 50_000_000;

    /** The last line first, since it decides. */
    private final List<Line> lines = new ArrayList<>();

    private long steps;

    enum Match {
        NONE,
        EXCLUDED,
        INCLUDED
    }

    /** @param isAnchored whether it describes the path from the top, and not a name at any depth */
    private record Line(List<String> names, boolean isAnchored, boolean isForDirectories, Match match) {}

    private interface Equality {
        boolean test(int inPattern, int inText);
    }

    IgnorePatterns(String text) {
        if (text.length() > MAX_LENGTH) {
            throw invalid(" is too large", "at most 64 KiB");
        }
        List<String> all = text.lines().map(String::strip).toList();
        for (int number = all.size(); number > 0; number--) {
            String line = all.get(number - 1);
            if (line.isEmpty() || line.startsWith("#")) {
                continue;
            }
            if (line.startsWith("<<<<<<<")) {
                throw invalid(", line " + number + " starts a merge conflict", "the patterns of one side");
            }
            if (line.contains("\uFEFF")) {
                throw invalid(
                        ", line " + number + " has an invisible byte order mark", "one only at the start of the file");
            }
            if (line.contains("[") || line.contains("\\")) {
                throw invalid(", line " + number + " is unsupported", "UTF-8 text with names, /, *, ?, ** and !");
            }
            lines.add(line.startsWith("!") ? parse(line.substring(1), Match.INCLUDED) : parse(line, Match.EXCLUDED));
        }
    }

    private static Line parse(String pattern, Match match) {
        List<String> names = new ArrayList<>(Splitter.on('/').omitEmptyStrings().splitToList(pattern));
        boolean isAnchored = pattern.startsWith("/") || names.size() > 1;
        // "./a" is what a shell completes.
        names.removeIf("."::equals);
        // At the end, two stars mean what is inside a directory, and not the directory itself.
        if (!names.isEmpty() && names.get(names.size() - 1).equals("**")) {
            names.add("*");
        }
        return new Line(names, isAnchored, pattern.endsWith("/"), match);
    }

    /** What the last fitting line says about a path itself, whatever applies to the directories above it. */
    Match match(List<String> path, boolean isDirectory) {
        for (Line line : lines) {
            step();
            List<String> pattern = line.names();
            List<String> names = line.isAnchored() ? path : path.subList(path.size() - 1, path.size());
            if ((isDirectory || !line.isForDirectories())
                    && fits(
                            pattern.size(),
                            names.size(),
                            at -> pattern.get(at).equals("**"),
                            (at, of) -> fits(pattern.get(at), names.get(of)))) {
                return line.match();
            }
        }
        return Match.NONE;
    }

    private boolean fits(String pattern, String name) {
        return fits(
                pattern.length(),
                name.length(),
                at -> pattern.charAt(at) == '*',
                (at, of) -> pattern.charAt(at) == '?' || pattern.charAt(at) == name.charAt(of));
    }

    /** Matches characters or names. After a mismatch, only the last star needs to take one more element. */
    private boolean fits(int patternLength, int textLength, IntPredicate isStar, Equality equality) {
        int star = -1;
        int afterStar = 0;
        int inText = 0;
        for (int inPattern = 0; inPattern < patternLength || inText < textLength; step()) {
            if (inPattern < patternLength && isStar.test(inPattern)) {
                star = inPattern++;
                afterStar = inText;
            } else if (inPattern < patternLength && inText < textLength && equality.test(inPattern, inText)) {
                inPattern++;
                inText++;
            } else if (star >= 0 && afterStar < textLength) {
                inPattern = star + 1;
                inText = ++afterStar;
            } else {
                return false;
            }
        }
        return true;
    }

    private void step() {
        if (++steps > MAX_STEPS) {
            throw invalid(" takes too long for these files", "fewer or simpler patterns");
        }
    }

    private static RegistryException invalid(String problem, String expected) {
        return RegistryException.invalidText(
                FileFilter.IGNORE_FILE, FileFilter.IGNORE_FILE + problem + " (expected: " + expected + ')');
    }
}
