// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.fleet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.it.fixture.cluster.MemberLinks;
import io.roster.it.fixture.server.DiskImage;
import io.roster.it.fixture.server.RosterProcess;
import io.roster.it.reference.Api;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The disk of a member hangs, fills up, is wiped or is replaced by a copy. */
@Tag("fleet-disks")
class FleetDisksIT extends FleetEvents {

    enum Role {
        LEADER,
        FOLLOWER;

        int in(Members members) {
            return this == LEADER ? members.leader() : members.follower();
        }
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
}
