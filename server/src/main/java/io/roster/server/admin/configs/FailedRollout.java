// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.configs;

import io.roster.server.config.ConfigEntry;
import io.roster.server.config.ConfigVersion;
import io.roster.server.config.ContentDigest;
import io.roster.server.config.Rollout;
import io.roster.server.config.Rollout.Outcome;
import io.roster.server.config.Steps;
import org.jspecify.annotations.Nullable;

/**
 * A rollout that was rolled back or aborted since its configuration was last published.
 *
 * @param outcome null for a rollout before the last one, of which only the history remains
 */
record FailedRollout(long revision, Outcome.@Nullable Kind outcome) {

    /** The latest one with this content, or null. */
    static @Nullable FailedRollout of(ConfigEntry entry, ContentDigest content) {
        Rollout last = entry.lastRollout();
        long published = entry.current() == null ? entry.deletedRevision() : entry.currentRevision();
        if (last == null || last.revision() < published) {
            return null;
        }
        if (has(last.version(), content)) {
            Outcome.Kind end = last.outcome() == null ? null : last.outcome().kind();
            boolean hasFailed = end == Outcome.Kind.ROLLED_BACK || end == Outcome.Kind.ABORTED;
            return hasFailed ? new FailedRollout(last.revision(), end) : null;
        }
        // A promotion would have published the configuration.
        return entry.history().stream()
                .filter(each -> each.revision() > published && each.revision() < last.revision())
                .filter(each -> Steps.isRolloutName(each.gray()) && has(each, content))
                .findFirst()
                .map(each -> new FailedRollout(each.revision(), null))
                .orElse(null);
    }

    private static boolean has(ConfigVersion version, ContentDigest content) {
        return !version.isRemoval() && version.digest().equals(content);
    }

    /** Another rollout would catch the same failure, but not what made an operator abort. */
    boolean mayBeRepeated() {
        return outcome == Outcome.Kind.ROLLED_BACK;
    }

    String problem() {
        return "this content was rolled back (revision " + revision
                + (outcome == Outcome.Kind.ABORTED ? ", aborted by an operator)" : ")");
    }
}
