// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.push;

/**
 * Until when a service may have a subscriber that is away, and why.
 *
 * @param untilMs by the clock of the loops; {@link #OPEN_END} if the end is not known yet
 * @param reason a clause for the report of a wait
 */
public record Doubt(long untilMs, String reason) {

    public static final long OPEN_END = Long.MAX_VALUE;

    public static final Doubt NONE = new Doubt(Long.MIN_VALUE, "");

    public boolean lastsAt(long nowMs) {
        return nowMs < untilMs;
    }

    /** The doubt that lasts longer. */
    public Doubt max(Doubt other) {
        return other.untilMs > untilMs ? other : this;
    }
}
