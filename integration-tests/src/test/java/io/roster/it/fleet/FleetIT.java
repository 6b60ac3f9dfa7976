// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.fleet;

import io.roster.it.fixture.ProgramHome;
import io.roster.it.fixture.TestTools;
import io.roster.it.fixture.server.ServerProgram;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** Members restart and crash. */
@Tag("fleet")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class FleetIT extends FleetEvents {

    @Test
    @Order(1)
    void rollingUpgrade() throws Exception {
        Path previous = ProgramHome.PROGRAMS
                .resolve("released-servers/" + ServerProgram.PREVIOUS_RELEASE + ".jar")
                .toAbsolutePath();
        TestTools.assumeFile(previous);
        restartOneByOne(startedWith(previous));
    }

    @Test
    void rollingRestart() throws Exception {
        restartOneByOne(fleet());
    }

    private static void restartOneByOne(Fleet fleet) throws Exception {
        fleet.begin(2);
        for (int member : Members.ALL) {
            fleet.members.stop(member);
            fleet.expectWrites(Members.without(member));
            if (member == 2) {
                // In an upgrade, no member of the previous release is left now.
                fleet.replaceProviders(1, any -> true);
                fleet.expectProblem(Members.without(member), UNREACHABLE, member);
            }
            fleet.members.start(member);
            if (!fleet.members.api(member).serves("/eureka/apps")) {
                fleet.oracle.report("member " + member + " is ready, but rejects Eureka's lookups");
            }
        }
        fleet.startConsumers(0);
        fleet.expectNewConsumersServed(any -> true);
    }

    @Test
    void killOne() throws Exception {
        Fleet fleet = fleet();
        int member = fleet.members.leader();
        fleet.begin(member);
        fleet.members.kill(member);
        workWithout(fleet, member, UNREACHABLE);
        fleet.members.start(member);
    }

    @Test
    void killTwo() throws Exception {
        Fleet fleet = fleet();
        fleet.begin(0);
        fleet.members.kill(0);
        fleet.members.kill(1);
        fleet.startConsumers(0);
        fleet.expectRejectedWrite(2);
        fleet.expectProblem(List.of(2), UNREACHABLE, 1);
        fleet.replaceProviders(2, any -> true);
        fleet.expectNewConsumersServed(any -> true);
        fleet.members.start(0);
        fleet.expectWrites(List.of(0, 2));
        fleet.members.start(1);
    }

    /** A weaker result: new consumers get their first lists only after the outage. */
    @Test
    void killAll() throws Exception {
        Fleet fleet = fleet();
        fleet.begin(0);
        fleet.awaitSaved();
        for (int member : Members.ALL) {
            fleet.members.kill(member);
        }
        fleet.startConsumers(0);
        Members.ALL.forEach(fleet.members::start);
    }
}
