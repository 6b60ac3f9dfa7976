// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.core.model.ServiceName;
import java.util.List;

/**
 * The recent changes of the list of a service.
 *
 * @param changes the newest first
 * @param knownSinceMs all changes after this time are known: wall clock, milliseconds since 1970
 */
public record ServiceHistory(ServiceName service, List<ListChange> changes, long knownSinceMs) {

    /** Whether older changes may have been dropped to make room for these. */
    public boolean isFull() {
        return changes.size() >= RecentChanges.PER_SERVICE;
    }
}
