// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.push;

/**
 * Until when consumers without a subscription may use an old list, because a response has allowed them to cache it.
 *
 * @param atMs by the clock of the loops
 * @param clients who they are, such as "DNS resolvers"
 */
public record CacheExpiry(long atMs, String clients) {

    public static final CacheExpiry NONE = new CacheExpiry(Long.MIN_VALUE, "");

    /** The later expiry. */
    public CacheExpiry max(CacheExpiry other) {
        return other.atMs > atMs ? other : this;
    }

    public PollingDelay delayAt(long nowMs) {
        if (atMs <= nowMs) {
            return PollingDelay.NONE;
        }
        long leftMs = atMs - nowMs;
        return new PollingDelay(
                leftMs, clients, clients + " may cache the old list for another " + (leftMs + 999) / 1_000 + " s");
    }
}
