// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.roster.it.fixture.server.RosterProcess;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A server without {@code --data-dir} whose default directory cannot be written. */
@Tag("commands")
class DefaultDirectoryIT {

    private static final Map<String, String> READ_ONLY = RosterProcess.withDisk(1 << 20, "ro");

    @BeforeEach
    void requireMounts() throws Exception {
        assumeTrue(RosterProcess.canHaveDisk());
    }

    @Test
    void aReadOnlyDirectoryFailsTheStart() throws Exception {
        try (RosterProcess server = RosterProcess.launchOn(RosterProcess.freePorts(), READ_ONLY)) {
            assertThat(server.exitCode()).isEqualTo(1);
            assertThat(String.join("\n", server.output())).contains("data-dir: ", "roster-data", "mount a volume");
        }
    }

    @Test
    void aServerThatSavesNothingNeedsNoDirectory() {
        try (RosterProcess server =
                RosterProcess.startOn(RosterProcess.freePorts(), READ_ONLY, "--durable=false", "--warm-start=false")) {
            assertThat(server.isServing()).isTrue();
        }
    }

    @Test
    void aFullDiskDoesNotFailTheStart() {
        Map<String, String> full = RosterProcess.withDisk(1 << 20, "nr_inodes=1");
        try (RosterProcess server = RosterProcess.startOn(RosterProcess.freePorts(), full)) {
            server.awaitLine(line -> line.contains("the state of the registry is not saved"));
            assertThat(server.isServing()).isTrue();
        }
    }
}
