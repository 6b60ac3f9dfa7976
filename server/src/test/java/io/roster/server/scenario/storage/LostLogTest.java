// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.scenario.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.server.fixture.server.Directories;
import io.roster.server.fixture.server.Site;
import io.roster.server.fixture.server.Sites;
import io.roster.server.storage.raft.DurableFiles;
import io.roster.server.storage.raft.ratis.RatisLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * A standalone server whose Raft log has disappeared does not start, until the operator takes one of three ways out.
 */
class LostLogTest extends Sites {

    private static final DurableFiles FILES = new DurableFiles(RatisLog::open, RatisLog::read, RatisLog::lock);

    @BeforeEach
    void loseTheLog() throws IOException {
        try (Site first = site("one")) {
            first.publish("db", "first");
        }
        FILES.backUp(folder.resolve("one"), folder.resolve("backup"));
        Files.move(log(), folder.resolve("aside"));
    }

    @Test
    void itStartsWhenTheLogIsBack() throws IOException {
        assertThatItDoesNotStart();
        assertThatItDoesNotStart();

        Files.move(folder.resolve("aside"), log());

        assertThatItHasItsData();
    }

    @Test
    void itStartsAfterARestore() throws IOException {
        assertThatItDoesNotStart();

        FILES.restore(folder.resolve("backup"), folder.resolve("one"));

        assertThatItHasItsData();
    }

    @Test
    void itStartsEmptyWhenTheLossIsAccepted() throws IOException {
        assertThatItDoesNotStart();

        Files.delete(marker());

        site("one").close();
        Site empty = site("one");
        assertThat(empty.contents("db")).isEmpty();
        assertThat(empty.problems()).isEmpty();
    }

    @Test
    void anEmptyMountPointIsALossToo() throws IOException {
        Files.createDirectory(log());

        assertThatItDoesNotStart();
    }

    @Test
    void soIsTheLossOfOnlyTheSubdirectoryWithTheEntries() throws IOException {
        Directories.copy(folder.resolve("aside"), log());
        Directories.deleteSubdirectories(log());
        assertThatItDoesNotStart();
        assertThatItDoesNotStart();

        Directories.delete(log());
        Files.move(folder.resolve("aside"), log());

        assertThatItHasItsData();
    }

    @Test
    void whatIsLeftOfTheLogIsNeitherBackedUpNorRecovered() throws IOException {
        Directories.copy(folder.resolve("aside"), log());
        Directories.deleteSubdirectories(log());
        Path backup = folder.resolve("backup");
        byte[] good = Files.readAllBytes(backup);

        assertThatThrownBy(() -> FILES.backUp(folder.resolve("one"), backup)).hasMessageContaining("has no data");
        assertThatThrownBy(() -> FILES.recover(folder.resolve("one"))).hasMessageContaining("has no data");

        assertThat(backup).hasBinaryContent(good);
        assertThatItDoesNotStart();
    }

    @Test
    void theLogOfAnotherServerDoesNotMakeUpForIt() throws IOException {
        try (Site other = site("other")) {
            other.publish("db", "other");
        }
        assertThatItDoesNotStart();

        Directories.copy(folder.resolve("other/durable"), log());

        assertThatItDoesNotStart();
    }

    /**
     * Early releases did not note the id of their log, so only the contents of configurations show that there was one.
     */
    @Test
    void aLogWhoseIdWasNeverNotedCanBePutBack() throws IOException {
        Files.delete(folder.resolve("one/registry.log-id"));
        assertThatItDoesNotStart();

        Files.move(folder.resolve("aside"), log());

        assertThatItHasItsData();
    }

    private void assertThatItDoesNotStart() {
        assertThatThrownBy(() -> site("one"))
                .isInstanceOf(IOException.class)
                .hasMessageContainingAll(
                        log() + " is missing", "Put that directory back", "roster restore", "delete " + marker());
    }

    private void assertThatItHasItsData() throws IOException {
        Site repaired = site("one");
        assertThat(repaired.content("db")).isEqualTo("first");
        assertThat(repaired.problems()).isEmpty();
    }

    private Path log() {
        return folder.resolve("one/durable");
    }

    private Path marker() {
        return folder.resolve("one/durable.lost");
    }
}
