// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.it.fixture.server.RosterProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Today's server starts on the data directory of a released member that was killed, while the other members are down. */
@Tag("upgrade")
class ReleasedReplicasIT {

    /** The releases that have journals. */
    static List<ReleasedState> states() throws IOException {
        return ReleasedState.with(CrashRecorder.ARCHIVE);
    }

    @ParameterizedTest
    @MethodSource("states")
    void theInstancesOfAnotherMemberComeFromTheJournal(ReleasedState state, @TempDir Path temporary) throws Exception {
        Path folder = temporary.resolve("cluster");
        state.unzip(RecordedCluster.ARCHIVE, folder);
        try (RecordedCluster cluster = new RecordedCluster(folder)) {
            assertThat(CrashRecorder.isIn("127.0.0.89", cluster.data(1).resolve("registry.others")))
                    .isFalse();

            RosterProcess member = cluster.startAlone(1);

            try (TextClient client = new TextClient(member.port(), member.grpcPort(), state.messages())) {
                client.useToken(ReleasedState.TOKEN);
                assertThat(ReleasedJournalsTest.journaledInstances(client)).containsExactly("127.0.0.89 2");
            }
        }
    }
}
