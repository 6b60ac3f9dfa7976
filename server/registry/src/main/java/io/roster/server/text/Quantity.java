// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.text;

/** A number with its noun, for English texts that are not translated, such as log lines. Stateless. */
public final class Quantity {
    private Quantity() {}

    /** Returns {@code 1 service} or {@code 2 services}. The plural of the noun must be its singular with an s. */
    public static String of(long number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }
}
