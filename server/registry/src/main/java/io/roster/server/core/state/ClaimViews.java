// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.core.model.InstanceKey;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Describes the registrations of a service for operators. Called on the shard's loop. */
final class ClaimViews {

    private ClaimViews() {}

    /** Every claim, sorted by instance, the newest of each instance first. */
    static List<ClaimView> of(@Nullable ServiceState service, long nowMs) {
        if (service == null) {
            return List.of();
        }
        List<ClaimView> views = new ArrayList<>(service.claimCount());
        for (InstanceKey key : service.instances().sortedKeys()) {
            service.claims(key).forEach(claim -> views.add(view(service, claim, nowMs)));
        }
        return views;
    }

    /** The newest claim of each instance with a registered or listed address, sorted. */
    static List<ClaimView> at(@Nullable ServiceState service, String ip, int port, long nowMs) {
        return service == null
                ? List.of()
                : service.instances().newest().stream()
                        .filter(claim -> claim.isAt(ip, port))
                        .sorted(Comparator.comparing(claim -> claim.instance().key()))
                        .map(claim -> view(service, claim, nowMs))
                        .toList();
    }

    private static ClaimView view(ServiceState service, Registration claim, long nowMs) {
        return new ClaimView(
                claim,
                service.isNewest(claim),
                claim.isTimedOut(),
                claim.isFailing(),
                claim.isHeld(),
                service.isHiddenByVip(claim),
                claim.lease() == null ? null : nowMs - claim.lastHeartbeatMs(),
                service.controls().overrideOf(claim),
                service.drainsOf(claim),
                claim.verdict());
    }
}
