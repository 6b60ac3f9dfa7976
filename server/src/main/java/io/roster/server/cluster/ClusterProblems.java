// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster;

import com.google.common.collect.Streams;
import io.roster.server.cluster.member.MemberView;
import io.roster.server.loop.ServerClock;
import io.roster.server.outcome.Problem;
import java.util.List;
import java.util.stream.Stream;

/** The problems that a member sees between itself and the others. Thread: any. */
record ClusterProblems(Cluster cluster) {

    Stream<Problem> all() {
        List<String> lost = cluster.all().stream()
                .filter(each -> each.state() == MemberView.State.LOST || each.state() == MemberView.State.ENDED)
                .map(MemberView::name)
                .toList();
        String remedy = lost.isEmpty() ? Problem.Kind.STALE.remedy() : reconnect(lost);
        return Streams.concat(
                Problem.Kind.MEMBER_UNREACHABLE.because(
                        lost.isEmpty() ? "" : "it cannot reach " + String.join(", ", lost), remedy),
                Problem.Kind.MEMBER_UNREACHABLE.because(
                        lost.isEmpty() && cluster.isIsolated() ? "the others cannot connect to it" : "",
                        "open its cluster port to the other members, and check the address that they have for it"),
                Problem.Kind.MEMBER_UNREACHABLE.because(cluster.port().problem(), "replace its certificate"),
                Problem.Kind.STALE.because(cluster.sharedLog().whyStale(), remedy),
                clock());
    }

    private String reconnect(List<String> lost) {
        String start = "start or reconnect " + String.join(", ", lost);
        if (2 * lost.size() >= cluster.all().size() || cluster.readIndex().mayBeStale()) {
            return "there is no quorum: " + start + ". Run roster status at another member first, because the others"
                    + " may still work. Only if most members have lost their data or addresses, use roster recover";
        }
        return start + ". Remove a server that will not return "
                + (cluster.areChangeable()
                        ? "with roster members remove"
                        : "from --cluster-members, and restart the others one at a time");
    }

    private Stream<Problem> clock() {
        long leadMs = cluster.membership().clockLeadMs();
        String direction = leadMs > 0 ? " ahead of" : " behind";
        return Problem.Kind.CLOCK.because(
                leadMs == 0
                        ? ""
                        : "it is " + ServerClock.text(Math.abs(leadMs)) + direction + " the clocks of the others");
    }
}
