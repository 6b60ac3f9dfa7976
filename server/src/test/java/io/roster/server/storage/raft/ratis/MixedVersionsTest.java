// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft.ratis;

import static io.roster.server.fixture.Eventually.eventually;
import static io.roster.server.storage.raft.ratis.ConnectedLogs.append;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.roster.proto.cluster.v1.LogAnswer;
import io.roster.proto.cluster.v1.LogCall;
import io.roster.proto.cluster.v1.LogWrite;
import io.roster.proto.cluster.v1.LogWriteResult;
import io.roster.server.storage.raft.CommandLog;
import io.roster.server.storage.raft.ratis.ConnectedLogs.Member;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster whose servers are updated one after the other. */
@Tag("storage")
@Tag("gate")
class MixedVersionsTest {

    @TempDir
    private Path folder;

    /** The servers that can apply version 9. */
    private final Set<Member> updated = ConcurrentHashMap.newKeySet();

    private ConnectedLogs logs;
    private Member first;
    private Member second;
    private Member third;

    @BeforeEach
    void start() {
        logs = new ConnectedLogs(folder, 3);
        first = logs.members().get(0);
        second = logs.members().get(1);
        third = logs.members().get(2);
        logs.use((from, to, call, deliver) -> deliver.apply(call).thenApply(answer -> withVersion(answer, to)));
        logs.openAll();
    }

    private LogAnswer withVersion(LogAnswer answer, Member of) {
        LogAnswer.Builder changed = answer.toBuilder();
        if (answer.hasStatus()) {

            changed.getStatusBuilder().setVersion(updated.contains(of) ? 9 : 8);
        }
        return changed.build();
    }

    @AfterEach
    void stop() throws IOException {
        logs.close();
    }

    private String refusal(String command) {
        try {
            first.append(command).join();
            return "";
        } catch (CompletionException refused) {
            assertThat(refused).hasCauseInstanceOf(CommandLog.NotUpdatedException.class);
            return String.valueOf(Objects.requireNonNull(refused.getCause()).getMessage());
        }
    }

    @Test
    void aCommandIsWrittenWhenAllServersCanApplyIt() throws Exception {
        append(first, "old 1");
        updated.addAll(List.of(first, second));
        eventually(() -> refusal("new 1").equals("server-3:1 cannot apply this change: upgrade that server first"));
        append(first, "old 2");

        updated.add(third);
        eventually(() -> refusal("new 2").isEmpty());
        logs.disconnect(third);
        first.reopen();
        append(first, "new 3");
        logs.reconnect();
        eventually(() -> third.applied().contains("new 3"));
        assertThat(third.applied()).doesNotContain("new 1").contains("old 1", "old 2", "new 2");
    }

    @Test
    void aServerWithOtherDataIsFound() throws Exception {
        append(first, "one");
        append(first, "two");
        eventually(() -> third.applied().size() == 2);
        third.commands().lose("one");
        append(first, "three");
        eventually(() ->
                first.log().view().trouble().equals("the durable data of this server differs from that of server-3:1"));
        eventually(() -> third.log().view().differing().equals(List.of("server-1:1", "server-2:1")));

        // Without its directory, it gets a new copy from the others.
        third.closeLog();
        Files.move(third.directory(), folder.resolve("wrong"));
        ConnectedLogs.openPatiently(third);
        eventually(() -> logs.members().stream()
                .allMatch(member -> member.log().view().trouble().isEmpty()));
    }

    @Test
    void anEntryThatCannotBeAppliedIsNotWritten() throws Exception {
        append(first, "before");
        String leader = String.valueOf(first.log().view().leader());
        Member caller = leader.equals(first.self()) ? second : first;
        byte[] unreadable = {1, 2, 3};
        for (byte[] entry : List.of(
                unreadable,
                new byte[0],
                LogEntries.entry(List.of("ok".getBytes(StandardCharsets.UTF_8), unreadable)))) {
            LogWriteResult result = caller.call(
                            leader,
                            LogCall.newBuilder()
                                    .setWrite(LogWrite.newBuilder()
                                            .setClient(UUID.randomUUID().toString())
                                            .setNumber(1)
                                            .setEntry(ByteString.copyFrom(entry)))
                                    .build(),
                            5_000)
                    .join()
                    .getWrite();
            assertThat(result.getOutcome()).isEqualTo(LogWriteResult.Outcome.OUTCOME_FAILED);
            assertThat(result.getUncertain()).isFalse();
        }
        append(caller, "after");
        eventually(() ->
                logs.members().stream().allMatch(member -> member.applied().equals(List.of("before", "after"))));
    }

    @Test
    void anEntryOfALeaderThatCannotBeAppliedIsNotWritten() throws Exception {
        append(first, "before");
        Set<Member> reached = ConcurrentHashMap.newKeySet();
        logs.use((from, to, call, deliver) -> {
            String append = call.getAppend().toString(StandardCharsets.ISO_8859_1);
            ByteString damaged = ByteString.copyFrom(append.replace("after", "\1fter"), StandardCharsets.ISO_8859_1);
            return deliver.apply(
                    append.contains("after") && reached.add(to)
                            ? call.toBuilder().setAppend(damaged).build()
                            : call);
        });

        append(first, "after");

        for (Member member : logs.members()) {
            eventually(() ->
                    member.applied().size() > 1 && member.applied().stream().anyMatch(each -> each.endsWith("fter")));
            assertThat(member.applied()).containsOnly("before", "after");
        }
        assertThat(reached).isNotEmpty();
    }
}
