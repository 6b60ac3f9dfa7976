// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.push;

/**
 * How long clients that poll may still lack a list.
 *
 * @param clients who they are, such as "DNS resolvers"
 * @param problem the message for an operator; empty if no time is left
 */
public record PollingDelay(long leftMs, String clients, String problem) {

    public static final PollingDelay NONE = new PollingDelay(0, "", "");

    public PollingDelay max(PollingDelay other) {
        return leftMs >= other.leftMs ? this : other;
    }
}
