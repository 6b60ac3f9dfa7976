// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * How many versions of one configuration are kept, and for how long. The one in force is always kept. Each command has its own
 * limits, so that all servers of a cluster keep the same versions.
 */
public record HistoryLimits(int versions, long ageMs) {

    public static final HistoryLimits DEFAULT = new HistoryLimits(100, TimeUnit.DAYS.toMillis(30));

    /** The versions that are not too many or too old, and those in force. An owned entry remembers its removal. */
    List<ConfigVersion> kept(ConfigEntry entry, long nowMs) {
        List<ConfigVersion> kept = new ArrayList<>(entry.history().size());
        for (ConfigVersion version : entry.history()) {
            if ((kept.size() < versions && version.change().atMs() >= nowMs - ageMs)
                    || (kept.isEmpty() && entry.ownership() != null)
                    || entry.isInForce(version.revision())) {
                kept.add(version);
            }
        }
        return List.copyOf(kept);
    }
}
