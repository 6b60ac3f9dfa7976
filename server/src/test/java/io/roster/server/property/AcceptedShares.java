// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.property;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;

/** How many of the inputs of a property were accepted. Used by one thread. */
final class AcceptedShares {

    private final Map<String, Share> shares = new HashMap<>();

    /** The inputs with one label. */
    private record Share(int accepted, int all, double minPercent) {}

    /** See {@link Generator#count}. */
    void count(String label, boolean isAccepted, double minPercent) {
        shares.merge(
                label,
                new Share(isAccepted ? 1 : 0, 1, minPercent),
                (before, one) -> new Share(before.accepted + one.accepted, before.all + 1, minPercent));
    }

    /** Fails if too few were accepted. With new seeds the share varies by chance, so half of it is enough. */
    void check() {
        double part = Property.hasNewSeeds() ? 0.5 : 1;
        shares.forEach((label, share) -> assertThat(100.0 * share.accepted / share.all)
                .as("percent of %s inputs that were accepted: %s", label, share)
                .isGreaterThanOrEqualTo(part * share.minPercent));
    }
}
