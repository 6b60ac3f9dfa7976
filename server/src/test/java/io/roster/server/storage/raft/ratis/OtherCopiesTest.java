// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.proto.cluster.v1.LogAnswer;
import io.roster.proto.cluster.v1.LogCall;
import io.roster.proto.cluster.v1.LogStatus;
import io.roster.server.storage.raft.LogPeers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OtherCopiesTest {

    @TempDir
    private Path folder;

    /** What the members that run say. */
    private final Map<String, LogStatus> running = new HashMap<>();

    private final LogPeers peers = new LogPeers() {

        @Override
        public String self() {
            return "a:1";
        }

        @Override
        public List<String> others() {
            return List.of("b:1", "c:1");
        }

        @Override
        public int size() {
            return 3;
        }

        @Override
        public CompletableFuture<LogAnswer> call(String member, LogCall call, long timeoutMs) {
            LogStatus status = running.get(member);
            return status == null
                    ? CompletableFuture.failedFuture(new IOException("it is down"))
                    : CompletableFuture.completedFuture(
                            LogAnswer.newBuilder().setStatus(status).build());
        }

        @Override
        public void answerWith(@Nullable Handler handler) {}
    };

    private final AppliedDigests digests = new AppliedDigests();

    private static LogStatus version(int version) {
        return LogStatus.newBuilder().setVersion(version).build();
    }

    private static LogStatus digest(long index, long digest) {
        return LogStatus.newBuilder().setDigestAt(index).setDigest(digest).build();
    }

    @Test
    void aMemberWithOtherDataIsFoundAtTheSameEntry() throws IOException {
        OtherCopies copies = new OtherCopies(peers, folder, digests);
        digests.add(5, 50);
        digests.add(7, 70);
        running.put("b:1", digest(5, 50));
        running.put("c:1", digest(9, 91));
        copies.ask();
        copies.compare(any -> false);
        assertThat(copies.differing()).as("c is ahead").isEmpty();

        digests.add(9, 90);
        copies.compare(any -> false);
        assertThat(copies.differing()).containsExactly("c:1");

        digests.onApplied(12);
        running.put("b:1", digest(12, 90));
        running.put("c:1", digest(12, 90));
        copies.ask();
        copies.compare(any -> false);
        assertThat(copies.differing()).as("c was copied again").isEmpty();

        running.put("b:1", LogStatus.getDefaultInstance());
        copies.ask();
        copies.compare(any -> false);
        assertThat(copies.differing()).as("a closed log has no digests").isEmpty();
    }

    @Test
    void theMemberToUpdateIsNamed() throws IOException {
        OtherCopies copies = new OtherCopies(peers, folder, digests);
        running.put("b:1", version(9));
        copies.ask();
        assertThat(copies.obstacle(9))
                .isEqualTo("c:1 is not connected, and may be too old to apply this change: start that server first");

        running.put("c:1", version(8));
        copies.ask();
        assertThat(copies.obstacle(9)).isEqualTo("c:1 cannot apply this change: upgrade that server first");

        running.put("c:1", version(10));
        copies.ask();
        assertThat(copies.obstacle(9)).isNull();
        assertThat(copies.obstacle(10)).isEqualTo("b:1 cannot apply this change: upgrade that server first");
    }

    @Test
    void theClusterVersionIsTheLowestOfTheMembers() throws IOException {
        OtherCopies copies = new OtherCopies(peers, folder, digests);
        running.put("b:1", version(9));
        running.put("c:1", version(8));
        copies.ask();
        assertThat(copies.clusterVersion()).isEqualTo(8);

        running.remove("c:1");
        copies.ask();
        assertThat(copies.clusterVersion()).as("c may return with its version").isEqualTo(8);

        running.put("c:1", version(9));
        copies.ask();
        running.clear();
        assertThat(new OtherCopies(peers, folder, digests).clusterVersion())
                .as("after a restart")
                .isEqualTo(9);
    }

    @Test
    void aMemberThatIsDownDoesNotMatterIfAllWereUpdatedBefore() throws IOException {
        running.put("b:1", version(9));
        running.put("c:1", version(9));
        new OtherCopies(peers, folder, digests).ask();

        running.remove("c:1");
        OtherCopies afterRestart = new OtherCopies(peers, folder, digests);
        assertThat(afterRestart.obstacle(9)).isNull();
        afterRestart.ask();
        assertThat(afterRestart.obstacle(9)).isNull();
        assertThat(afterRestart.obstacle(10)).isNotNull();

        running.put("c:1", version(8));
        afterRestart.ask();
        assertThat(afterRestart.obstacle(9))
                .as("the earlier version was started again")
                .isEqualTo("c:1 cannot apply this change: upgrade that server first");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "1", "2", "3", "4", "5", "6", "7"})
    void aMajorityWritesAllOfThePreviousReleaseWhateverTheMembersHadBefore(String saved) throws IOException {
        Files.writeString(folder.resolve("common-version"), saved);
        running.put("b:1", version(9));
        OtherCopies copies = new OtherCopies(peers, folder, digests);
        copies.ask();

        assertThat(copies.obstacle(8)).isNull();
        assertThat(copies.clusterVersion()).isEqualTo(8);
    }
}
