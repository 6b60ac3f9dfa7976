// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.diagnosis;

import io.roster.server.client.EvictionRule.Verdict;
import io.roster.server.text.ListingText;
import io.roster.server.text.Sentence;

/** Says why the instances of a missing client are still listed. Stateless. */
final class VerdictTexts {

    private VerdictTexts() {}

    static Sentence of(Verdict verdict) {
        long leftS = (verdict.keepMs() + 999) / 1_000;
        return switch (verdict.reason()) {
            case STARTUP_GRACE -> ListingText.KEPT_IN_STARTUP_GRACE.of();
            case GRACE_PERIOD -> ListingText.KEPT_IN_GRACE_PERIOD.of(leftS);
            case MINORITY -> ListingText.KEPT_BY_MINORITY.of();
            case PAUSE -> ListingText.KEPT_AFTER_PAUSE.of();
            case RECONNECTING -> ListingText.KEPT_WHILE_RECONNECTING.of();
            case REPLICATION_LATE, MEMBER_SILENT -> ListingText.KEPT_FOR_SILENT_MEMBER.of();
            case LEASE_RUNNING, NACOS_GRACE -> ListingText.KEPT_WHILE_RUNNING.of(leftS);
            case MASS_DISCONNECT -> ListingText.KEPT_IN_OUTAGE.of(leftS);
            case CRASHED -> ListingText.CLIENT_HAS_CRASHED.of();
            case EXPIRED -> ListingText.CLIENT_IS_LOST.of();
        };
    }
}
