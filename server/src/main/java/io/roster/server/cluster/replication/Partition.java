// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import io.roster.proto.cluster.v1.Beacon;
import io.roster.server.client.Situation;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Derives from the links on which side of a network partition this server is. Confined to the loop of the links. */
final class Partition {

    /** After a majority is back, the other members, which may have this server's clients, get this long to follow. */
    private static final long REJOIN_MS = 15_000;

    /** A short interruption should move no client. */
    private static final long ISOLATION_MS = 2_000;

    /** A longer gap between two updates is a pause of this server. The others then need time to connect again. */
    private static final long PAUSE_MS = 1_500;

    private final String self;
    private boolean isInMinority;
    private long inMinorityAtMs;

    /** See {@link Situation#hangMs}. A value holds a little longer than its cause, since heartbeats need time to resume. */
    private long hangMs;

    private long hangUntilMs = Long.MIN_VALUE;
    private long heardAtMs;
    private long updatedAtMs;

    Partition(String self, long nowMs) {
        this.self = self;
        this.updatedAtMs = nowMs;
        this.heardAtMs = nowMs + Link.SILENCE_MS;
    }

    /**
     * Takes the present state of the links.
     *
     * @param size the number of members that count
     * @param seesMoves whether this server has current lists from a majority
     */
    void update(List<Link> links, int size, boolean seesMoves, long nowMs) {
        if (!seesMoves) {
            inMinorityAtMs = nowMs;
            isInMinority = true;
        } else if (nowMs - inMinorityAtMs >= REJOIN_MS
                || links.stream().allMatch(link -> link.isCurrent() || link.isDown())) {
            isInMinority = false;
        }
        long longestMs = links.stream().mapToLong(Link::hangMs).max().orElse(0);
        if (longestMs >= hangMs || nowMs >= hangUntilMs) {
            hangMs = longestMs;
            hangUntilMs = nowMs + Link.SILENCE_MS;
        }
        updateIsolation(links, size, nowMs);
    }

    /** The situation of this server as of the last update. What does not depend on the links stays as it was. */
    Situation situation(Situation former, Links links) {
        return new Situation(
                former.isStarting(),
                links.withFormer().anyMatch(Link::expectsReconnects),
                isInMinority,
                isIsolated(),
                hangMs,
                links.present().stream()
                        .anyMatch(link -> !link.isCurrent() && links.isConnectedElsewhere(link.member())),
                former.isBehindLog());
    }

    private boolean isIsolated() {
        return updatedAtMs - heardAtMs >= ISOLATION_MS;
    }

    private void updateIsolation(List<Link> links, int size, long nowMs) {
        Set<String> hearing = hearing(links);
        long others = links.stream()
                .filter(link -> !link.isForgotten()
                        && !hearing.contains(link.member().name())
                        && link.beacon().getPhase() != Beacon.Phase.PHASE_JOINING)
                .count();
        // A pause ends no isolation, or the clients that have stayed would be asked to move again.
        if (nowMs - updatedAtMs > PAUSE_MS && !isIsolated()) {
            heardAtMs = nowMs + Link.SILENCE_MS;
        } else if (others <= size / 2) {
            heardAtMs = Math.max(heardAtMs, nowMs);
        }
        updatedAtMs = nowMs;
    }

    /** The members that are known to receive this server's registrations, directly or through others. */
    private Set<String> hearing(List<Link> links) {
        Set<String> found = new HashSet<>(Set.of(self));
        List<String> next;
        do {
            next = links.stream()
                    .filter(link -> link.isCurrent() && !Collections.disjoint(link.connectedMembers(), found))
                    .map(link -> link.member().name())
                    .toList();
        } while (found.addAll(next));
        return found;
    }
}
