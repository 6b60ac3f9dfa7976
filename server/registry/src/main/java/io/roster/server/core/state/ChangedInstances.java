// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.core.model.InstanceKey;
import java.util.Set;

/**
 * Some instances of one service that have changed, for a journal.
 *
 * @param keys includes the instances that have no registration any more
 * @param present what is registered for them now
 */
public record ChangedInstances(Set<InstanceKey> keys, ServiceRecord present) {
    /** The estimated memory that this keeps from being freed. */
    public long bytes() {
        long bytes = 128L * keys.size();
        for (Registration claim : present.claims()) {
            bytes += claim.bytes();
        }
        return bytes;
    }
}
