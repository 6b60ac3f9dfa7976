// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.config;

import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/**
 * What listeners have reported about a version, truncated to the limits of a report.
 *
 * @param error why one has rejected it; else empty
 * @param restartProperties the names of the properties that they use only after a restart
 */
record Outcome(String error, List<String> restartProperties) {
    static final Outcome APPLIED = new Outcome("", List.of());

    /** The message of an exception may quote a whole content. */
    private static final int MAX_CHARS = 1_000;

    private static final int MAX_PROPERTIES = 10;

    static Outcome rejected(String reason) {
        return new Outcome(reason.isBlank() ? "no reason given" : cut(reason), List.of());
    }

    boolean isRejected() {
        return !error.isEmpty();
    }

    Outcome withRestartProperties(Collection<String> more) {
        return new Outcome(
                error,
                Stream.concat(restartProperties.stream(), more.stream().map(Outcome::cut))
                        .distinct()
                        .limit(MAX_PROPERTIES)
                        .toList());
    }

    private static String cut(String text) {
        return text.substring(0, Math.min(text.length(), MAX_CHARS));
    }
}
