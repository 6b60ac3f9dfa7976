// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.fleet;

import com.google.common.base.Stopwatch;
import io.roster.it.faults.Link;
import io.roster.it.fixture.cluster.MemberLinks;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjIntConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Members freeze, or cannot reach each other. */
@Tag("fleet-network")
class FleetNetworkIT extends FleetEvents {

    @Test
    void pauseOne() throws Exception {
        Fleet fleet = fleet();
        int member = fleet.members.leader();
        fleet.begin(member);
        fleet.members.pause(member);
        Stopwatch fault = Stopwatch.createStarted();
        // A weaker result: the other clients wait for their own long timeouts before they ask the next member.
        workWithout(fleet, member, UNREACHABLE, ClientKind::leavesAFrozenMember);
        outlastEveryLease(fault);
        fleet.members.resume(member);
        fleet.members.awaitLists(member);
    }

    @Test
    void pauseAll() throws Exception {
        Fleet fleet = fleet();
        fleet.begin(0);
        for (int member : Members.ALL) {
            fleet.members.pause(member);
        }
        fleet.startConsumers(0);
        outlastEveryLease(Stopwatch.createStarted());
        for (int member : Members.ALL) {
            fleet.members.resume(member);
        }
        Members.ALL.forEach(fleet.members::awaitLists);
    }

    @Test
    void partition() throws Exception {
        partitionLeader((links, leader) -> links.around(leader, FleetNetworkIT::dropAll));
    }

    /** The leader reaches the others, but they cannot connect to it. */
    @Test
    void oneWayPartition() throws Exception {
        partitionLeader(
                (links, leader) -> Members.without(leader).forEach(other -> dropAll(links.link(other, leader))));
    }

    private static void dropAll(Link link) {
        link.flow(Link.Flow.SWALLOW, Link.Flow.SWALLOW);
    }

    private void partitionLeader(ObjIntConsumer<MemberLinks> cut) throws Exception {
        Fleet fleet = fleet();
        int member = fleet.members.leader();
        fleet.begin(member);
        fleet.oracle.allowSplitNews();
        cut.accept(fleet.members.links(), member);
        Stopwatch fault = Stopwatch.createStarted();
        workWithout(fleet, member, UNREACHABLE);
        fleet.expectRejectedWrite(member);
        outlastEveryLease(fault);
        fleet.expectProblem(Members.without(member), UNREACHABLE, member);
        fleet.members.links().calm();
    }

    private static void outlastEveryLease(Stopwatch fault) throws InterruptedException {
        TimeUnit.MILLISECONDS.sleep(Members.LONG_FAULT.minus(fault.elapsed()).toMillis());
    }
}
