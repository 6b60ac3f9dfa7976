// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.text;

import java.math.BigDecimal;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses and formats durations. Stateless; thread: any. */
public final class Durations {

    /** The result for a string that is not a duration. */
    public static final long INVALID = -1;

    public static final String EXPECTED = "a duration such as 90s, 10m, 1h30m or 30d";

    private static final int MAX_LENGTH = 64;
    private static final Pattern PART = Pattern.compile("([0-9]+(?:\\.[0-9]+)?) *([a-z]+) *");
    private static final Pattern NUMBER = Pattern.compile("\\+?[0-9]{1,18}");
    private static final Pattern CANONICAL = Pattern.compile("[0-9]{1,9}(ms|s|m|h|d)");

    /** Case does not matter otherwise, but this could mean months as well as minutes. */
    private static final Pattern MONTHS = Pattern.compile("[0-9.]+ *M");

    /** The largest comes first, and its first name is the canonical one. */
    private static final List<Unit> UNITS = List.of(
            new Unit(86_400_000, List.of("d", "day", "days")),
            new Unit(3_600_000, List.of("h", "hour", "hours")),
            new Unit(60_000, List.of("m", "min", "mins", "minute", "minutes")),
            new Unit(1_000, List.of("s", "sec", "secs", "second", "seconds")),
            new Unit(1, List.of("ms")));

    private record Unit(long ms, List<String> names) {}

    private Durations() {}

    /** The milliseconds of {@code 90s}, {@code 1m30s}, {@code 1.5 MIN} or {@code PT90S}, or {@link #INVALID}. */
    public static long millis(String typed) {
        String text = typed.strip().toLowerCase(Locale.ROOT);
        if (text.isEmpty()
                || text.length() > MAX_LENGTH
                || MONTHS.matcher(typed.strip()).matches()) {
            return INVALID;
        }
        try {
            return text.startsWith("p") ? Math.max(INVALID, Duration.parse(text).toMillis()) : sumOfParts(text);
        } catch (ArithmeticException | DateTimeParseException notWholeMilliseconds) {
            return INVALID;
        }
    }

    /** A duration in a unit, which is also that of a bare number. {@link #INVALID} if it would have to be rounded. */
    public static long in(TimeUnit unit, String typed) {
        if (NUMBER.matcher(typed.strip()).matches()) {
            return Long.parseLong(typed.strip());
        }
        long ms = millis(typed);
        return ms == INVALID || ms % unit.toMillis(1) != 0 ? INVALID : ms / unit.toMillis(1);
    }

    /** One number and one unit, such as {@code 90s}. Servers of all versions read this form. */
    public static String canonical(long ms) {
        Unit unit =
                UNITS.stream().filter(each -> ms % each.ms() == 0).findFirst().orElseThrow();
        return ms / unit.ms() + unit.names().get(0);
    }

    /** Parses only the {@link #canonical} form. For metadata, which older members of a cluster must read alike. */
    public static long canonicalMillis(String text) {
        return CANONICAL.matcher(text).matches() ? sumOfParts(text) : INVALID;
    }

    private static long sumOfParts(String text) {
        BigDecimal sum = BigDecimal.ZERO;
        Matcher part = PART.matcher(text);
        for (Unit unit : UNITS) {
            if (part.lookingAt() && unit.names().contains(part.group(2))) {
                sum = sum.add(new BigDecimal(part.group(1)).multiply(BigDecimal.valueOf(unit.ms())));
                part.region(part.end(), text.length());
            }
        }
        return part.regionStart() == text.length() ? sum.longValueExact() : INVALID;
    }
}
