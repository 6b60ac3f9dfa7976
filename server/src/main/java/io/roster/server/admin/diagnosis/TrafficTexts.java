// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.diagnosis;

import io.roster.server.core.model.Instance;
import io.roster.server.core.model.Listing;
import io.roster.server.core.model.Listing.Reason;
import io.roster.server.core.model.SelectedInstances;
import io.roster.server.text.ListingText;
import io.roster.server.text.Sentence;
import org.jspecify.annotations.Nullable;

/** Says in one sentence whether consumers receive an instance, and why. Stateless; thread: any. */
final class TrafficTexts {

    private TrafficTexts() {}

    static Sentence of(Listing listing, Listing.@Nullable Entry entry) {
        if (entry == null) {
            return ListingText.NOT_RECEIVED.of(ListingText.ABSENT.of());
        } else if (entry.reason() == Reason.UNHEALTHY) {
            return ListingText.RECEIVED_AS_UNHEALTHY.of();
        }
        Instance seen = entry.seen();
        if (seen == null) {
            // The state names the author and the reason of a drain.
            return ListingText.NOT_RECEIVED.of(
                    entry.reason() == Reason.DRAINED ? ListingText.DRAINED.of() : ChangeTexts.of(entry));
        }
        return switch (entry.reason()) {
            case DRAINED, ZERO_WEIGHT -> ListingText.RECEIVED_WITHOUT_WEIGHT.of();
            case PROTECTED -> ofProtected(listing);
            case STARTING -> ListingText.RECEIVED_STARTING.of(seen.startingPercent());
            default -> ListingText.RECEIVED.of();
        };
    }

    private static Sentence ofProtected(Listing listing) {
        double threshold = listing.source().settings().protectionThreshold();
        SelectedInstances selected = listing.selected();
        return threshold == 0
                ? ListingText.RECEIVED_AS_LAST_RESORT.of()
                : ListingText.RECEIVED_BY_THRESHOLD.of(selected.healthy(), selected.total(), threshold);
    }
}
