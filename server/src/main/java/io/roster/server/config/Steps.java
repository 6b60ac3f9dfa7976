// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import io.roster.server.outcome.RegistryException;
import io.roster.server.text.Durations;
import io.roster.server.text.RolloutText;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The steps of a rollout, with growing shares.
 *
 * @param text as {@code 5%:10m,25%:10m}, in the form that is stored
 */
public record Steps(String text, List<Step> all) {

    private static final String DEFAULT = "5%:10m,25%:10m,100%:10m";
    private static final String GRAY_PREFIX = "rollout_";
    private static final int MAX_STEPS = 8;
    private static final Pattern STEP = Pattern.compile("([1-9][0-9]?|100)%?:(.{1,40})");
    private static final Pattern CANONICAL_TIME = Pattern.compile("[0-9]{1,6}[a-z]{1,2}");

    /** A share of the clients, and how long they must stay healthy. */
    public record Step(int percent, long timeMs) {}

    public Steps {
        all = List.copyOf(all);
    }

    /** Parses the steps of a request; an empty string stands for the default. */
    public static Steps of(String text) {
        Steps steps = parse(text.isEmpty() ? DEFAULT : text.replace(" ", ""), Steps::canonical);
        if (steps == null) {
            throw RegistryException.invalid("steps", text, RolloutText.VALID_STEPS.of(MAX_STEPS, DEFAULT));
        }
        return steps;
    }

    private static String canonical(String time) {
        long timeMs = Durations.millis(time);
        return isCanonical(time) || timeMs <= 0 ? time : Durations.canonical(timeMs);
    }

    private static boolean isCanonical(String time) {
        return CANONICAL_TIME.matcher(time).matches() && Durations.canonicalMillis(time) > 0;
    }

    /** Parses stored steps; null if they are malformed. */
    public static @Nullable Steps ofCanonical(String text) {
        return parse(text, time -> time);
    }

    private static @Nullable Steps parse(String text, UnaryOperator<String> canonical) {
        List<Step> all = new ArrayList<>();
        StringJoiner shown = new StringJoiner(",");
        for (String part : text.split(",", MAX_STEPS + 1)) {
            Matcher step = STEP.matcher(part);
            if (all.size() == MAX_STEPS || !step.matches()) {
                return null;
            }
            int percent = Integer.parseInt(step.group(1));
            String time = canonical.apply(step.group(2));
            if (!isCanonical(time) || all.stream().anyMatch(before -> before.percent() >= percent)) {
                return null;
            }
            all.add(new Step(percent, Durations.canonicalMillis(time)));
            shown.add(percent + "%:" + time);
        }
        return new Steps(shown.toString(), all);
    }

    /** The name that clients and the history show for the version of the rollout. */
    public String gray() {
        return GRAY_PREFIX + text.replace("%", "").replace(',', '_');
    }

    /** The steps in a name from {@link #gray}; null for any other name. */
    public static @Nullable Steps ofGray(String gray) {
        return gray.startsWith(GRAY_PREFIX)
                ? ofCanonical(gray.substring(GRAY_PREFIX.length()).replace('_', ','))
                : null;
    }

    /** Whether a gray name looks like that of a rollout's version. */
    public static boolean isRolloutName(String gray) {
        return ofGray(gray) != null;
    }
}
