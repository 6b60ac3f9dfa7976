// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft.ratis;

import static io.roster.server.fixture.Eventually.eventually;
import static io.roster.server.storage.raft.ratis.ConnectedLogs.append;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.server.storage.raft.ratis.ConnectedLogs.Member;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A network has held the calls to a member. It delivers them all at once, after their callers have given up. */
@Tag("storage")
@Tag("gate")
class LateCallsTest {

    private static final int LATE_CALLS = 4;
    private static final int COPIES = 3;

    @TempDir
    private Path folder;

    /** After the long commands, the member needs a snapshot. */
    @ParameterizedTest
    @CsvSource({"100, 5, 10", "1, 130, 200000"})
    void aMemberGoesOnAfterLateCalls(int rounds, int commands, int commandBytes) throws Exception {
        try (ConnectedLogs logs = new ConnectedLogs(folder, 3)) {
            logs.openAll();
            Member writer = logs.members().get(2);
            append(writer, "first");
            for (int round = 0; round < rounds; round++) {
                String leader = writer.log().view().leader();
                Member late = logs.members().get(logs.members().get(0).self().equals(leader) ? 1 : 0);
                Queue<Runnable> held = holdCallsTo(late, logs);
                for (int i = 0; i < commands; i++) {
                    append(writer, round + " " + i + " " + "x".repeat(commandBytes));
                }
                eventually(() -> held.size() >= LATE_CALLS);
                logs.reconnect();
                for (int copy = 0; copy < COPIES; copy++) {
                    held.forEach(Runnable::run);
                }
                String last = "after " + round;
                append(writer, last);
                eventually(() -> late.applied().contains(last));
            }
            eventually(() ->
                    logs.members().stream().allMatch(member -> member.applied().equals(writer.applied())));
            assertThat(writer.applied()).hasSizeGreaterThan(rounds * commands);
        }
    }

    private static Queue<Runnable> holdCallsTo(Member member, ConnectedLogs logs) {
        Queue<Runnable> held = new ConcurrentLinkedQueue<>();
        logs.use((from, to, call, deliver) -> {
            if (!to.equals(member)) {
                return deliver.apply(call);
            }
            held.add(() -> {
                var unused = deliver.apply(call);
            });
            return CompletableFuture.failedFuture(new IOException("no answer in time"));
        });
        return held;
    }
}
