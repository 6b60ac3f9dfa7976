// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * How many versions of one configuration are kept, and for how long. The one in force is always kept. Each command has its own
 * limits, so that all servers of a cluster keep the same versions.
 */
public record HistoryLimits(int versions, long ageMs) {

    public static final HistoryLimits DEFAULT = new HistoryLimits(100, TimeUnit.DAYS.toMillis(30));

    /**
     * The versions that are not too many or too old, and those in force.
     *
     * @param history the newest first
     */
    List<ConfigVersion> kept(
            List<ConfigVersion> history, @Nullable ConfigVersion current, List<GrayVersion> grays, long nowMs) {
        List<ConfigVersion> kept = new ArrayList<>(history.size());
        for (ConfigVersion version : history) {
            if ((kept.size() < versions && version.change().atMs() >= nowMs - ageMs)
                    || isInForce(version.revision(), current, grays)) {
                kept.add(version);
            }
        }
        return List.copyOf(kept);
    }

    private static boolean isInForce(long revision, @Nullable ConfigVersion current, List<GrayVersion> grays) {
        return (current != null && current.revision() == revision)
                || grays.stream().anyMatch(gray -> gray.version().revision() == revision);
    }
}
