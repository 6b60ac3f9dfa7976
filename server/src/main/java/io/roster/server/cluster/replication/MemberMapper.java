// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import io.roster.proto.cluster.v1.Beacon;
import io.roster.proto.cluster.v1.FeedStart;
import io.roster.server.cluster.member.Member;
import io.roster.server.cluster.member.MemberInfo;

/** Converts what members report of themselves. Stateless; thread: any. */
final class MemberMapper {

    private MemberMapper() {}

    private static MemberInfo.Phase phase(Beacon.Phase phase) {
        return switch (phase) {
            case PHASE_JOINING -> MemberInfo.Phase.JOINING;
            case PHASE_SERVING -> MemberInfo.Phase.SERVING;
            case PHASE_LEAVING -> MemberInfo.Phase.LEAVING;
            case PHASE_UNSPECIFIED, UNRECOGNIZED -> MemberInfo.Phase.UNKNOWN;
        };
    }

    /** The value of a member's {@code node-name}; its address if it has no other name. */
    static String nodeName(Member member, FeedStart start) {
        return start.getNodeName().isEmpty() ? member.name() : start.getNodeName();
    }

    /**
     * Describes a member.
     *
     * @param start its first message on the latest connection
     * @param beacon its last beacon; empty if it is not connected
     */
    static MemberInfo info(Member member, FeedStart start, Beacon beacon) {
        return new MemberInfo(
                nodeName(member, start),
                start.getHost().isEmpty() ? member.host() : start.getHost(),
                start.getPort(),
                start.getGrpcPort(),
                start.getEpoch(),
                start.getVersion(),
                phase(beacon.getPhase()),
                beacon.getStreams());
    }
}
