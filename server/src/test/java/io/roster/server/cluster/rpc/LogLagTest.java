// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.proto.cluster.v1.LogAnswer;
import io.roster.proto.cluster.v1.LogCall;
import io.roster.proto.cluster.v1.LogStatus;
import io.roster.server.client.ClientManager;
import io.roster.server.fixture.TestNode;
import io.roster.server.storage.raft.LogPeers;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** This member has applied entry 10, and the other one entry 11. Only a leader reports what is committed. */
class LogLagTest {

    private final ClientManager clients = TestNode.withOneLoop().clients();
    private final LogStatus.Builder other =
            LogStatus.newBuilder().setApplied(11).setCommitted(11);
    private boolean isStale = true;
    private final LogLag lag = new LogLag(new OneOtherMember(), () -> isStale, () -> 10, clients);

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "only this disk has failed, true, 11, false, true",
        "all disks are full, true, 11, true, false",
        "the quorum is lost, true, -1, false, false",
        "the entry is on its way, false, 11, false, false"
    })
    void clientsMoveOnlyToAMemberThatAppliesTheLog(
            String fault, boolean isStaleNow, long otherCommitted, boolean isOtherFull, boolean moves) {
        isStale = isStaleNow;
        other.setCommitted(otherCommitted).setCannotLead(isOtherFull);

        pass(10);

        assertThat(clients.situation().isBehindLog()).as(fault).isEqualTo(moves);
    }

    @Test
    void aMomentOfLagMovesNoClientAndCatchingUpEndsTheMoves() {
        pass(2);
        assertThat(clients.situation().isBehindLog()).isFalse();
        pass(1);
        assertThat(clients.situation().isBehindLog()).isTrue();

        isStale = false;
        pass(1);

        assertThat(clients.situation().isBehindLog()).isFalse();
    }

    private void pass(int seconds) {
        for (int second = 0; second < seconds; second++) {
            lag.onSecond();
        }
    }

    private final class OneOtherMember implements LogPeers {

        @Override
        public String self() {
            return "self:1";
        }

        @Override
        public List<String> others() {
            return List.of("other:1");
        }

        @Override
        public int size() {
            return 2;
        }

        @Override
        public CompletableFuture<LogAnswer> call(String member, LogCall call, long timeoutMs) {
            return CompletableFuture.completedFuture(
                    LogAnswer.newBuilder().setStatus(other).build());
        }

        @Override
        public void answerWith(@Nullable Handler next) {}
    }
}
