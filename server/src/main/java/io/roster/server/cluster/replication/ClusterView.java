// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import io.roster.proto.cluster.v1.Beacon;
import io.roster.server.cluster.member.MemberView;
import io.roster.server.core.state.ListStates;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a server knew of its cluster at one moment, at most half a second ago. Immutable.
 *
 * @param members all of them, this server first
 * @param beacon what this server sends to the others
 * @param problem why this server does not know what the whole cluster knows, or what it cannot do therefore; empty if there is none
 * @param copies what this server has of the other members
 * @param clocks the times of day on the other members
 * @param leavingClients how many clients should connect to other members within the next second
 * @param isLogElsewhere whether a connected member has a durable log
 * @param knowsAllInstances whether no member may have instances that this server does not list
 */
public record ClusterView(
        List<MemberView> members,
        Beacon beacon,
        String problem,
        List<MemberCopy> copies,
        List<Long> clocks,
        int leavingClients,
        boolean isLogElsewhere,
        boolean knowsAllInstances) {

    static final ClusterView EMPTY =
            new ClusterView(List.of(), Beacon.getDefaultInstance(), "", List.of(), List.of(), 0, false, false);

    private static final long MAX_CLOCK_ERROR_MS = 600_000;

    /** Called on the loop of the links. */
    static ClusterView of(List<MemberView> members, Beacon beacon, String problem, List<Link> links) {
        return new ClusterView(
                members,
                beacon,
                problem,
                links.stream().map(Link::copy).filter(Objects::nonNull).toList(),
                links.stream()
                        .map(link -> link.beacon().getClockMs())
                        .filter(ms -> ms != 0)
                        .toList(),
                StreamBalance.leaving(
                        beacon.getStreams(),
                        links.stream()
                                .map(Link::streams)
                                .filter(count -> count >= 0)
                                .toList()),
                links.stream().anyMatch(link -> link.beacon().getHasLog()),
                links.stream().allMatch(Link::isKnown));
    }

    /** What the state of the lists depends on. Called on the loop of the links. */
    ListStates.Peers peers(List<Link> links) {
        List<Beacon> beacons =
                links.stream().filter(Link::isCurrent).map(Link::beacon).toList();
        return new ListStates.Peers(
                members.stream().skip(1).map(member -> member.info().epoch()).toList(),
                knowsAllInstances,
                beacons.stream()
                        .anyMatch(
                                each -> each.getPhase() == Beacon.Phase.PHASE_SERVING && !each.getExpectsReconnects()),
                beacons.stream().anyMatch(Beacon::getMayLackRegistrations));
    }

    /** The other members that are connected directly. */
    public List<String> connected() {
        return members.stream()
                .filter(member -> member.state() == MemberView.State.CONNECTED)
                .map(MemberView::name)
                .toList();
    }

    /** The other members that cannot be asked now. */
    public List<String> disconnected() {
        return members.stream()
                .filter(member -> !member.isKnown())
                .map(MemberView::name)
                .toList();
    }

    /** This server or the connected member that has a {@code node-name}; null if none has. */
    @Nullable
    String owner(String nodeName) {
        return members.stream()
                .filter(member -> member.isKnown() && member.info().nodeName().equals(nodeName))
                .map(MemberView::name)
                .findFirst()
                .orElse(null);
    }

    /** The time of day here or, if that is far off, the median of all members. Of two, the earlier one counts. */
    long wallClockMs(long ownMs) {
        return wallClockMs(ownMs, MAX_CLOCK_ERROR_MS);
    }

    /** @param toleranceMs from which difference on it is far off */
    long wallClockMs(long ownMs, long toleranceMs) {
        List<Long> sorted =
                Stream.concat(Stream.of(ownMs), clocks.stream()).sorted().toList();
        long medianMs = sorted.get((sorted.size() - 1) / 2);
        return Math.abs(medianMs - ownMs) < toleranceMs ? ownMs : medianMs;
    }
}
