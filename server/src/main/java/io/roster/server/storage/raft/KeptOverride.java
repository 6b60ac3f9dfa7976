// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import io.roster.proto.storage.v1.StoredOverride;
import io.roster.server.core.model.AttributedOverride;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.InstanceOverride;
import io.roster.server.core.model.OverrideOrigins;
import io.roster.server.storage.format.StoredMapper;

/**
 * An override, and what decides when it ends.
 *
 * @param revision grows each time it is set; 0 if it was set in a way that servers of version 1 know
 * @param isLasting whether it waits for its instance for 30 days
 */
record KeptOverride(InstanceOverride values, long revision, boolean isLasting, OverrideOrigins origins) {

    static KeptOverride of(StoredOverride stored) {
        return new KeptOverride(
                StoredMapper.override(stored),
                stored.getRevision(),
                stored.getLasting(),
                StoredMapper.attributed(stored).origins());
    }

    StoredOverride stored(InstanceKey key) {
        return StoredMapper.override(key, new AttributedOverride(values, origins)).toBuilder()
                .setRevision(revision)
                .setLasting(isLasting)
                .build();
    }
}
