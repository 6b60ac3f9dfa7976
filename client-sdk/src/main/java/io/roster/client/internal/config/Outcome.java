// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.config;

import io.roster.client.UnusedProperties;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * What listeners have reported about a version, truncated to the limits of a report.
 *
 * @param error why one has rejected it; else empty
 * @param unused the properties whose values they do not use
 */
record Outcome(String error, UnusedProperties unused) {
    static final Outcome APPLIED = new Outcome("", UnusedProperties.NONE);

    /** The message of an exception may quote a whole content. */
    private static final int MAX_CHARS = 1_000;

    private static final int MAX_PROPERTIES = 10;

    static Outcome rejected(String reason) {
        return new Outcome(reason.isBlank() ? "no reason given" : cut(reason), UnusedProperties.NONE);
    }

    boolean isRejected() {
        return !error.isEmpty();
    }

    /** Adds the report of a listener. A restart is inherited only if it is for each listener that needs one. */
    Outcome with(UnusedProperties more) {
        List<String> needRestart = Stream.concat(
                        unused.needRestart().stream(),
                        more.needRestart().stream().map(Outcome::cut))
                .distinct()
                .limit(MAX_PROPERTIES)
                .toList();
        boolean isInherited = !needRestart.isEmpty() && !causesRestart(unused) && !causesRestart(more);
        NavigableMap<String, String> overridden = new TreeMap<>(unused.overridden());
        more.overridden().forEach((name, source) -> overridden.putIfAbsent(cut(name), cut(source)));
        while (overridden.size() > MAX_PROPERTIES) {
            overridden.pollLastEntry();
        }
        return new Outcome(error, new UnusedProperties(needRestart, isInherited, overridden));
    }

    private static boolean causesRestart(UnusedProperties report) {
        return !report.needRestart().isEmpty() && !report.isRestartInherited();
    }

    private static String cut(String text) {
        return text.substring(0, Math.min(text.length(), MAX_CHARS));
    }
}
