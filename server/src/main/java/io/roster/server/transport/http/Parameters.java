// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.http;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The parameters of a request. A blank value counts as absent, as in Nacos. Immutable.
 *
 * @param values the decoded values by their names
 */
public record Parameters(Map<String, String> values) {

    public static final Parameters NONE = new Parameters(Map.of());

    /** Ten times as many as an archive has configurations, whose ids are the longest list. */
    private static final int MAX_PARTS = 100_000;

    Parameters with(Map<String, String> others) {
        Map<String, String> more = new HashMap<>(values);
        more.putAll(others);
        return new Parameters(more);
    }

    /** A value without surrounding white space, or null. */
    @Nullable
    public String find(String name) {
        String value = values.get(name);
        return value == null || value.isBlank() ? null : value.strip();
    }

    /** Whether the request has the parameter without a value. */
    public boolean isBlank(String name) {
        return values.containsKey(name) && find(name) == null;
    }

    public boolean has(String name) {
        return find(name) != null;
    }

    public String text(String name, String defaultValue) {
        String value = find(name);
        return value == null ? defaultValue : value;
    }

    /**
     * A required value.
     *
     * @throws HttpError if it is absent
     */
    public String required(String name) {
        String value = find(name);
        if (value == null) {
            throw HttpError.missing(name);
        }
        return value;
    }

    /**
     * The parts of a value, without empty ones; none if it is absent.
     *
     * @throws HttpError if there are too many
     */
    public List<String> list(String name, char separator) {
        String value = text(name, "");
        if (CharMatcher.is(separator).countIn(value) >= MAX_PARTS) {
            throw HttpError.illegal(name, "it should have at most " + MAX_PARTS + " parts.");
        }
        return Splitter.on(separator).omitEmptyStrings().splitToList(value);
    }

    /** The value of a parameter, or of its alias if the parameter is absent. */
    public boolean flag(String name, String alias, boolean defaultValue) {
        return has(name) ? flag(name, defaultValue) : flag(alias, defaultValue);
    }

    public boolean flag(String name, boolean defaultValue) {
        String value = find(name);
        if (value == null) {
            return defaultValue;
        }
        return switch (value.toLowerCase(Locale.ROOT)) {
            case "true", "t", "yes", "y", "on", "1" -> true;
            case "false", "f", "no", "n", "off", "0" -> false;
            default -> throw HttpError.illegal(name, "the value should be true or false.");
        };
    }

    /**
     * A whole number from {@code min} to {@code max}.
     *
     * @throws HttpError if the value is another one
     */
    public int number(String name, int defaultValue, int min, int max) {
        String value = find(name);
        if (value == null) {
            return defaultValue;
        }
        try {
            int number = Integer.parseInt(value);
            if (number >= min && number <= max) {
                return number;
            }
        } catch (NumberFormatException notANumber) {
            // Refused below, like a number that is out of range.
        }
        throw HttpError.illegal(name, "the value should be between " + min + " and " + max + '.');
    }
}
