// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.common;

import com.google.common.primitives.Ints;
import io.roster.server.text.Durations;
import io.roster.server.text.Text;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Converts the values of options that are durations. Stateless; thread: any. */
public final class DurationOptions {

    private DurationOptions() {}

    /** For an option whose bare number means seconds. */
    public static final class Seconds implements ITypeConverter<Integer> {
        @Override
        public Integer convert(String text) {
            return whole(TimeUnit.SECONDS, text);
        }
    }

    /** For an option whose bare number means minutes. */
    public static final class Minutes implements ITypeConverter<Integer> {
        @Override
        public Integer convert(String text) {
            return whole(TimeUnit.MINUTES, text);
        }
    }

    /** For all options of the type {@link Duration}. They need a unit. */
    public static Duration parse(String text) {
        long ms = Durations.millis(text);
        if (ms == Durations.INVALID) {
            throw new TypeConversionException(Text.shown(text) + " (expected: " + Durations.EXPECTED + ')');
        }
        return Duration.ofMillis(ms);
    }

    private static int whole(TimeUnit unit, String text) {
        // The server checks the range, also of a negative number.
        Integer number = Ints.tryParse(text);
        if (number != null) {
            return number;
        }
        long count = Durations.in(unit, text);
        if (count == Durations.INVALID || count > Integer.MAX_VALUE) {
            throw new TypeConversionException(
                    Text.shown(text) + " (expected: whole " + unit.name().toLowerCase(Locale.ROOT) + ", such as 10 or "
                            + Durations.canonical(unit.toMillis(10)) + ')');
        }
        return (int) count;
    }
}
