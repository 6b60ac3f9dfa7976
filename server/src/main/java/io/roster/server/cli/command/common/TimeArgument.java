// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.common;

import io.roster.server.text.Durations;
import io.roster.server.text.Text;
import io.roster.server.text.Timestamps;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;

/**
 * A point in time or a duration on a command line. It is parsed when the command asks for it, so an invalid one gives
 * exit code 1. Each method takes the name of the option, for its messages.
 */
public record TimeArgument(String typed) {

    /** The same as an empty argument. */
    public static final TimeArgument NONE = new TimeArgument("");

    /** Whether there is no time. */
    public boolean isEmpty() {
        return typed.isEmpty();
    }

    /** A duration such as {@code 30d}, which is positive. */
    public long durationMs(String option) {
        long ms = Durations.millis(typed);
        if (ms <= 0) {
            throw invalid(option, Durations.EXPECTED);
        }
        return ms;
    }

    /** As the user has typed it, for messages. */
    @Override
    public String toString() {
        return typed;
    }

    /** An age, a date or a time, in milliseconds since 1970. It is never 0, which means no time in requests. */
    public long epochMs(String option) {
        ZonedDateTime now = ZonedDateTime.now(ZoneId.systemDefault());
        long ageMs = Durations.millis(typed);
        Instant time = ageMs == Durations.INVALID
                ? Timestamps.parse(typed.strip().replaceFirst("^\\d{4}[-/]\\d\\d[-/]\\d\\d$", "$0T00:00"), now)
                : now.toInstant().minusMillis(ageMs);
        if (time == null) {
            throw invalid(option, "an age such as 2h, or a time such as 14:03:12 or 2026-03-01T14:03:12");
        }
        return Math.max(1, time.toEpochMilli());
    }

    /** The same with a warning if it is in the future, where an empty result would read as "nothing has happened". */
    public long pastMs(String option, Invocation invocation) {
        long ms = epochMs(option);
        if (ms > System.currentTimeMillis()) {
            invocation.warn(option + ": " + Text.shown(typed) + " is in the future; it is now "
                    + Table.time(System.currentTimeMillis()) + " in the time zone " + ZoneId.systemDefault()
                    + ". Check the date, or add the offset of the time, such as +08:00.");
        }
        return ms;
    }

    private CommandException invalid(String option, String expected) {
        return new CommandException(option + ": " + Text.shown(typed) + " (expected: " + expected + ')');
    }
}
