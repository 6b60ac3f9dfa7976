// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import io.roster.proto.storage.v1.StoredDrains;
import io.roster.server.core.model.Drain;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.storage.format.StoredMapper;
import io.roster.server.storage.format.TrafficMapper;
import java.util.List;

/**
 * The drains of one instance.
 *
 * @param revision grows each time the instance is drained, so that an earlier expiry has no effect
 */
record KeptDrains(List<Drain> all, long revision) {

    static final KeptDrains NONE = new KeptDrains(List.of(), 0);

    static KeptDrains of(StoredDrains stored) {
        return new KeptDrains(TrafficMapper.drains(stored), stored.getRevision());
    }

    StoredDrains stored(InstanceKey key) {
        return TrafficMapper.stored(all, revision).setKey(StoredMapper.key(key)).build();
    }
}
