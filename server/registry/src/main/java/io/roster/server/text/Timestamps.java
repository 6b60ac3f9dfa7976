// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.text;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.ResolverStyle;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Parses points in time as logs print them. Stateless; thread: any. */
public final class Timestamps {

    /** A region in brackets, as Java prints it, adds nothing to the offset before it. */
    private static final Pattern FORM = Pattern.compile(
            "(?:(?<date>\\d{4}[-/]\\d\\d[-/]\\d\\d)[T ]|(?<accessLogDate>\\d\\d/[A-Z]{3}/\\d{4}):)?"
                    + "(?<time>\\d?\\d:\\d\\d(?::\\d\\d(?:[.,]\\d{0,9})?)?)"
                    + "(?: ?(?<offset>Z|UTC|GMT|[+-][\\d:]+)(?:\\[[\\w/+:-]+])?)?",
            Pattern.CASE_INSENSITIVE);

    private static final Pattern EPOCH = Pattern.compile("\\d{10}(\\d{3})?");

    private Timestamps() {}

    /**
     * Returns null for a string that is not a time. A time without a date is its last occurrence.
     *
     * @param now also gives the zone of a time without an offset
     */
    public static @Nullable Instant parse(String typed, ZonedDateTime now) {
        String text = typed.strip().replaceFirst("^\\[(.*)]$", "$1");
        Matcher epoch = EPOCH.matcher(text);
        if (epoch.matches()) {
            return Instant.ofEpochMilli(Long.parseLong(text) * (epoch.group(1) == null ? 1_000 : 1));
        }
        Matcher parts = FORM.matcher(text);
        try {
            return parts.matches() ? resolve(parts, now).toInstant() : null;
        } catch (DateTimeException outOfRange) {
            return null;
        }
    }

    private static ZonedDateTime resolve(Matcher parts, ZonedDateTime now) {
        String offset = parts.group("offset");
        ZoneId zone = offset == null ? now.getZone() : ZoneId.of(offset.toUpperCase(Locale.ROOT));
        LocalTime time = LocalTime.parse(parts.group("time").replace(',', '.').replaceFirst("^\\d:", "0$0"));
        if (parts.group("date") != null) {
            return ZonedDateTime.of(LocalDate.parse(parts.group("date").replace('/', '-')), time, zone);
        }
        if (parts.group("accessLogDate") != null) {
            DateTimeFormatter format =
                    DateTimeFormatter.ofPattern("dd/MMM/uuuu", Locale.US).withResolverStyle(ResolverStyle.STRICT);
            return ZonedDateTime.of(LocalDate.parse(parts.group("accessLogDate"), format), time, zone);
        }
        // The clock that wrote the log may be a little ahead.
        ZonedDateTime today = now.withZoneSameInstant(zone).with(time);
        return today.isAfter(now.plusMinutes(1)) ? today.minusDays(1) : today;
    }
}
