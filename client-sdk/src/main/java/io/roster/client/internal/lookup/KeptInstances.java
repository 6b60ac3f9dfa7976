// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.lookup;

import io.roster.client.Instance;
import io.roster.client.InstanceList;
import io.roster.client.internal.session.InstanceKey;
import io.roster.client.internal.session.ProtoMapper;
import io.roster.client.internal.subscription.LocalView;
import io.roster.proto.v1.Snapshot;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The instances of an earlier lookup that the incomplete lists of one server have not named yet. Once that server has
 * listed or removed an instance, its lists alone decide about it. Loop only.
 */
final class KeptInstances {
    private final long epoch;
    private final Map<InstanceKey, Instance> kept = new TreeMap<>();

    KeptInstances(long epoch, List<Instance> earlier) {
        this.epoch = epoch;
        earlier.forEach(each -> kept.put(InstanceKey.of(each), each));
    }

    /** The epoch of the incomplete lists. */
    long epoch() {
        return epoch;
    }

    /** Adds the instances that are still kept to the list of a snapshot. If there are any, the result is stale. */
    InstanceList addTo(InstanceList listed, Snapshot snapshot) {
        snapshot.getRemovedList().forEach(key -> kept.remove(ProtoMapper.key(key)));
        listed.forEach(each -> kept.remove(InstanceKey.of(each)));
        if (kept.isEmpty()) {
            return listed;
        }
        Map<InstanceKey, Instance> all = new TreeMap<>(kept);
        listed.forEach(each -> all.put(InstanceKey.of(each), each));
        Set<InstanceList.Condition> conditions = new HashSet<>(listed.conditions());
        conditions.add(InstanceList.Condition.STALE);
        return new InstanceList(LocalView.matching(all.values(), ProtoMapper.view(snapshot.getView())), conditions);
    }
}
