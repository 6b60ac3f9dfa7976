// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.settings;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The values that a setting accepts. Immutable.
 *
 * @param label the kind of value or its unit, in capital letters, for the help text
 * @param range the accepted values, for people
 * @param min the smallest accepted number; unused unless the value is a whole number
 * @param max the largest accepted number; unused unless the value is a whole number
 * @param isNumber whether the value is a whole number
 * @param unit that of a bare number if the value is a duration, else null
 */
public record ValueType(
        String label,
        String range,
        long min,
        long max,
        boolean isNumber,
        @Nullable TimeUnit unit) {

    static final ValueType BOOLEAN = text("BOOLEAN", "true or false");
    static final ValueType SHARE = text("SHARE", "0 to 1");
    static final ValueType FILE = text("FILE", "a path");
    static final ValueType DIRECTORY = text("DIRECTORY", "a path");
    static final ValueType PORT = number("PORT", 0, 65_535);

    /** At least one. */
    static final ValueType COUNT = number("COUNT", 1, Integer.MAX_VALUE);

    /** A number of things, or 0 if the server chooses it. */
    static final ValueType COUNT_OR_0 = number("COUNT", 0, Integer.MAX_VALUE);

    static final ValueType LENGTH = number("CHARACTERS", 1, Integer.MAX_VALUE);

    static ValueType text(String label, String range) {
        return new ValueType(label, range, 0, 0, false, null);
    }

    static ValueType number(String label, long min, long max) {
        return number(label, min, max, null);
    }

    private static ValueType number(String label, long min, long max, @Nullable TimeUnit unit) {
        return new ValueType(label, min + " to " + (max == Long.MAX_VALUE ? "2^63 - 1" : max), min, max, true, unit);
    }

    /** A time in milliseconds. */
    static ValueType millis(long min, long max) {
        return number("MS", min, max, TimeUnit.MILLISECONDS);
    }

    static ValueType days(long min, long max) {
        return number("DAYS", min, max, TimeUnit.DAYS);
    }

    static ValueType bytes(long min, long max) {
        return number("BYTES", min, max);
    }
}
