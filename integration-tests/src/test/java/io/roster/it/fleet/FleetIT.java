// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.fleet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.base.Stopwatch;
import io.roster.it.faults.Link;
import io.roster.it.fixture.ProgramHome;
import io.roster.it.fixture.TestTools;
import io.roster.it.fixture.cluster.MemberLinks;
import io.roster.it.fixture.server.DiskImage;
import io.roster.it.fixture.server.RosterProcess;
import io.roster.it.fixture.server.ServerProgram;
import io.roster.it.reference.Api;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjIntConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The events. They run one after another on one {@link Fleet}, whose {@link Oracle} judges them all in the same way. To
 * run one alone, name its method in {@code -Dit.test}. The logs stay in {@code target/fleet}.
 */
@Tag("fleet")
@Isolated("clients must fail over within their grace periods, which an overloaded machine does not allow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class FleetIT {

    private static final String UNREACHABLE = "KIND_MEMBER_UNREACHABLE";

    private @Nullable Fleet started;

    enum Role {
        LEADER,
        FOLLOWER;

        int in(Members members) {
            return this == LEADER ? members.leader() : members.follower();
        }
    }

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
        partitionLeader((links, leader) -> links.around(leader, FleetIT::dropAll));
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

    @ParameterizedTest
    @EnumSource
    void hungDisk(Role role) throws Exception {
        breakDisk(role, DiskImage::freeze);
    }

    @ParameterizedTest
    @EnumSource
    void fullDisk(Role role) throws Exception {
        breakDisk(role, server -> {
            Path filler = server.fillDisk();
            return () -> Files.delete(filler);
        });
    }

    private interface DiskFault {
        AutoCloseable begin(RosterProcess server) throws IOException;
    }

    private void breakDisk(Role role, DiskFault fault) throws Exception {
        Fleet fleet = fleet();
        int member = role.in(fleet.members);
        fleet.begin(member);
        AutoCloseable repair = fault.begin(fleet.members.process(member));
        try (repair) {
            workWithout(fleet, member, "KIND_DISK");
            fleet.expectRejectedWrite(member);
            Api api = fleet.members.api(member);
            fleet.expect("the health of member " + member, Duration.ofSeconds(5), () -> {
                assertThat(api.isReady()).as("/health/ready").isTrue();
                assertThat(api.serves("/health/quorum")).as("/health/quorum").isFalse();
                assertThat(api.metric("roster_durable_writable")).isZero();
            });
        }
    }

    @ParameterizedTest
    @EnumSource
    void wipedDisk(Role role) throws Exception {
        Fleet fleet = fleet();
        int member = role.in(fleet.members);
        fleet.begin(member);
        fleet.members.kill(member);
        Files.delete(fleet.members.disk(member));
        workWithout(fleet, member, UNREACHABLE);
        fleet.members.start(member);
    }

    @Test
    void replacementByAClone() throws Exception {
        Fleet fleet = fleet();
        Members members = fleet.members;
        int original = members.follower();
        int member = (original + 1) % Members.SIZE;
        fleet.begin(member);
        members.kill(member);
        AutoCloseable thaw = DiskImage.freeze(members.process(original));
        try (thaw) {
            Files.copy(members.disk(original), members.disk(member), StandardCopyOption.REPLACE_EXISTING);
        }
        assertThatThrownBy(() -> members.start(member))
                .hasMessageContainingAll("is a copy of", MemberLinks.name(original), "empty");
        workWithout(fleet, member, UNREACHABLE);
        Files.delete(members.disk(member));
        members.start(member);
    }

    /** What must work while one member has a fault that has just begun. */
    private static void workWithout(Fleet fleet, int faulty, String problem) throws Exception {
        workWithout(fleet, faulty, problem, any -> true);
    }

    private static void workWithout(Fleet fleet, int faulty, String problem, Predicate<ClientKind> prompt)
            throws Exception {
        List<Integer> sound = Members.without(faulty);
        fleet.expectWrites(sound);
        fleet.startConsumers(faulty);
        fleet.expectProblem(sound, problem, faulty);
        fleet.expectNewConsumersServed(prompt);
        fleet.replaceProviders(sound.get(0), prompt);
        fleet.expectWrites(sound);
    }

    private static void outlastEveryLease(Stopwatch fault) throws InterruptedException {
        TimeUnit.MILLISECONDS.sleep(Members.LONG_FAULT.minus(fault.elapsed()).toMillis());
    }

    @AfterEach
    void judge() {
        if (started != null) {
            assertThat(started.end()).isEmpty();
        }
    }

    @AfterAll
    void stop() throws IOException {
        if (started != null) {
            started.close();
        }
    }

    private Fleet fleet() throws Exception {
        return startedWith(ServerProgram.JAR);
    }

    private Fleet startedWith(Path jar) throws Exception {
        if (started == null) {
            TestTools.assumeJavaPrograms("eureka-program", "eureka-hoxton-program");
            Path folder = Files.createTempDirectory(Files.createDirectories(Path.of("target", "fleet")), "run-");
            DiskImage.assumePossible(folder);
            started = new Fleet(folder, jar);
            started.populate();
        }
        return started;
    }
}
