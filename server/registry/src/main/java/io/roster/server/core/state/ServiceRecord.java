// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.core.command.TrafficRecord;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.ServiceName;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Ephemeral registrations of one service at one moment, to be saved. Other threads may read
 * only the immutable values of the claims.
 *
 * @param claims the oldest claim of each instance first
 * @param traffic of the instances that have any, including persistent ones
 * @param failing the newest claims of the instances whose health checks fail, including persistent ones
 */
public record ServiceRecord(
        ServiceName name,
        List<Registration> claims,
        Map<InstanceKey, TrafficRecord> traffic,
        Set<Registration> failing) {

    /** Copies the claims of this server's clients on some instances, given the newest claim of each. */
    static ServiceRecord of(ServiceName name, Collection<Registration> newest) {
        List<Registration> all = new ArrayList<>(newest.size());
        Map<InstanceKey, TrafficRecord> traffic = new HashMap<>();
        Set<Registration> failing = new HashSet<>();
        for (Registration head : newest) {
            if (head.isFailing() && !head.isRemote()) {
                failing.add(head);
            }
            TrafficRecord own = head.isOwn() ? head.traffic() : null;
            if (own != null && !own.equals(TrafficRecord.NONE)) {
                traffic.put(head.instance().key(), own);
            }
            int first = all.size();
            for (Registration claim = head; claim != null; claim = claim.older) {
                if (claim.isOwn()) {
                    claim.isSaved = true;
                    all.add(claim);
                }
            }
            if (all.size() - first > 1) {
                Collections.reverse(all.subList(first, all.size()));
            }
        }
        return new ServiceRecord(name, all, Map.copyOf(traffic), Set.copyOf(failing));
    }
}
