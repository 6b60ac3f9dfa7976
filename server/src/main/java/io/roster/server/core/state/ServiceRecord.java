// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.core.model.ServiceName;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * The ephemeral registrations that this server's clients have in one service at one moment, to be saved. Other threads may read
 * only the immutable values of the claims.
 *
 * @param claims the oldest claim of each instance first
 */
public record ServiceRecord(ServiceName name, List<Registration> claims) {

    /** A copy of the claims of this server's clients; takes time in proportion to all claims. */
    static ServiceRecord of(ServiceState service) {
        List<Registration> all = new ArrayList<>(service.claimCount());
        for (Registration head : service.instances().newest()) {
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
        return new ServiceRecord(service.name(), all);
    }
}
