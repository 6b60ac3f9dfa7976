// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.linearizability;

import org.jspecify.annotations.Nullable;

/**
 * What a call has found and done in one register, in one step. The empty string is the value of a missing register.
 *
 * @param saw the value that it had
 * @param missed a value that it did not have
 * @param wrote its next value
 */
record Effect(
        @Nullable String saw,
        @Nullable String missed,
        @Nullable String wrote) {

    static final String ABSENT = "";

    static Effect read(String value) {
        return new Effect(value, null, null);
    }

    static Effect write(String value) {
        return new Effect(null, null, value);
    }

    static Effect swap(String former, String next) {
        return new Effect(former, null, next);
    }

    static Effect conflict(String expected) {
        return new Effect(null, expected, null);
    }
}
