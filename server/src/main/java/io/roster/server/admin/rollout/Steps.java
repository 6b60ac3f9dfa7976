// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.rollout;

import io.roster.server.outcome.RegistryException;
import io.roster.server.text.Durations;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The steps of a rollout. They are kept in the name of its gray version, so each server can continue it. Immutable.
 *
 * @param text as {@code 5%:10m,25%:10m}
 * @param timesMs for each share in percent how long its programs must stay healthy
 */
public record Steps(String text, NavigableMap<Integer, Long> timesMs) {

    private static final String DEFAULT = "5%:10m,25%:10m,100%:10m";
    private static final String GRAY_PREFIX = "rollout_";
    private static final int MAX_STEPS = 8;
    private static final Pattern STEP = Pattern.compile("([1-9][0-9]?|100)%?:([0-9]{1,6}[a-z]{1,2})");

    /** Reads the steps of a request; an empty text stands for the default. */
    public static Steps of(String text) {
        Steps steps = parse((text.isEmpty() ? DEFAULT : text.replace(" ", "")).split(",", MAX_STEPS + 1));
        if (steps == null) {
            throw RegistryException.invalid(
                    "steps", text, "up to " + MAX_STEPS + " growing shares with their times, such as " + DEFAULT);
        }
        return steps;
    }

    /** The steps in the name of a gray version; null if it is not that of a rollout. */
    static @Nullable Steps ofGray(String name) {
        return name.startsWith(GRAY_PREFIX)
                ? parse(name.substring(GRAY_PREFIX.length()).split("_", -1))
                : null;
    }

    private static @Nullable Steps parse(String[] parts) {
        NavigableMap<Integer, Long> timesMs = new TreeMap<>();
        StringJoiner text = new StringJoiner(",");
        for (String part : parts) {
            Matcher step = STEP.matcher(part);
            if (parts.length > MAX_STEPS || !step.matches() || Durations.canonicalMillis(step.group(2)) <= 0) {
                return null;
            }
            int percent = Integer.parseInt(step.group(1));
            if (timesMs.ceilingKey(percent) != null) {
                return null;
            }
            timesMs.put(percent, Durations.canonicalMillis(step.group(2)));
            text.add(percent + "%:" + step.group(2));
        }
        return new Steps(text.toString(), timesMs);
    }

    /** The name of the gray version. */
    public String gray() {
        return GRAY_PREFIX + text.replace("%", "").replace(',', '_');
    }

    /** The time of the step that a share belongs to. */
    long timeMs(int percent) {
        return Objects.requireNonNullElse(timesMs.floorEntry(percent), timesMs.firstEntry())
                .getValue();
    }
}
