// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.cache;

import java.time.Duration;
import java.time.Instant;

/** A value of the local cache, and when it was saved. */
public record Saved<T>(T value, Instant at) {
    /** The time since a value was saved; zero if the clock was set back. */
    public static Duration age(Instant savedAt) {
        Duration age = Duration.between(savedAt, Instant.now());
        return age.isNegative() ? Duration.ZERO : age;
    }

    /** A value that has this age now. */
    public static <T> Saved<T> before(Duration age, T value) {
        return new Saved<>(value, Instant.now().minus(age));
    }
}
