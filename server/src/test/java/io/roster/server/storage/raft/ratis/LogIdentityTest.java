// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft.ratis;

import static io.roster.server.fixture.Eventually.eventually;
import static io.roster.server.storage.raft.ratis.ConnectedLogs.append;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.proto.cluster.v1.LogAnswer;
import io.roster.proto.cluster.v1.LogCall;
import io.roster.server.storage.raft.ratis.ConnectedLogs.Member;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Servers with different durable logs do not mix their data. */
@Tag("storage")
class LogIdentityTest {

    @TempDir
    private Path folder;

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
    }

    @AfterEach
    void stop() throws IOException {
        logs.close();
    }

    /** The id of the log that a server has, or an empty text. */
    private static String id(Member member) {
        Path file = member.directory().resolve("log");
        try {
            return Files.exists(file) ? Files.readString(file) : "";
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** As if the log had been written before logs had ids. */
    private static void removeId(Member member) throws IOException {
        Files.deleteIfExists(member.directory().resolve("log"));
    }

    private static void writeAlone(Member member, String command) throws Exception {
        member.openAlone();
        append(member, command);
        member.closeLog();
    }

    private void openWithoutThird() throws Exception {
        logs.retire(third);
        ConnectedLogs.open(List.of(first, second));
        append(first, "production");
        logs.addAgain(third);
    }

    private static void assertRefused(Member member, Member other) {
        assertThatThrownBy(member::open)
                .isExactlyInstanceOf(IOException.class)
                .hasMessageContainingAll(
                        id(member),
                        member.directory().toString(),
                        id(other),
                        // Any of the others.
                        " in " + other.directory().resolveSibling("server-"),
                        "move this server's directory durable aside");
    }

    @Test
    void aServerWithDataOfItsOwnDoesNotJoinALog() throws Exception {
        writeAlone(third, "test");
        openWithoutThird();
        assertRefused(third, first);
        append(second, "more");
        eventually(() -> first.applied().size() > 1);
        assertThat(first.applied()).containsExactly("production", "more");
        third.openAlone();
        assertThat(third.applied()).containsExactly("test");
    }

    /** It was written before logs had ids. */
    @Test
    void aServerWithOlderDataOfItsOwnDoesNotJoinALog() throws Exception {
        writeAlone(third, "test");
        removeId(third);
        openWithoutThird();
        assertThatThrownBy(third::open).hasMessageContaining(id(first));
        assertThat(first.log().view().servers()).hasSize(2);
    }

    /** Its cluster had the same addresses. */
    @Test
    void aMemberOfAnotherClusterDoesNotJoinALog() throws Exception {
        try (ConnectedLogs others = new ConnectedLogs(folder.resolve("others"), 3)) {
            others.openAll();
            append(others.members().get(0), "test");
            eventually(() -> !others.members().get(2).applied().isEmpty());
        }
        logs.openAll();
        append(first, "production");
        third.closeLog();
        Files.move(third.directory(), folder.resolve("lost"));
        Files.move(folder.resolve("others/server-3"), third.directory());
        // A vote or an entry that is exchanged with it could change the term or the data.
        Queue<LogCall> exchanged = new ConcurrentLinkedQueue<>();
        logs.use((from, to, call, deliver) -> deliver.apply(call).thenApply(answer -> {
            if ((from == third || to == third) && answer.hasRaft()) {
                exchanged.add(call);
            }
            return answer;
        }));
        assertRefused(third, first);
        append(second, "more");
        eventually(() -> first.applied().size() > 1);
        assertThat(first.applied()).containsExactly("production", "more");
        assertThat(exchanged).isEmpty();
    }

    @Test
    void ofTwoServersWithDataOneKeepsIt() throws Exception {
        writeAlone(first, "a");
        writeAlone(second, "b");
        second.open();
        assertRefused(first, second);
        assertThat(second.applied()).containsExactly("b");
        Files.move(first.directory(), folder.resolve("aside"));
        ConnectedLogs.open(List.of(first, third));
        append(third, "c");
        eventually(() -> logs.members().stream()
                .allMatch(member ->
                        member.applied().equals(List.of("b", "c")) && id(member).equals(id(second))));
    }

    /** They could not reach each other when they started. */
    @Test
    void twoLogsThatMeetLaterAreReported() throws Exception {
        writeAlone(first, "a");
        writeAlone(second, "b");
        logs.disconnect(first);
        ConnectedLogs.open(List.of(first, second));
        logs.reconnect();
        eventually(() -> first.log().view().problem().contains(id(second))
                && second.log().view().problem().contains(id(first)));
        assertThat(first.applied()).containsExactly("a");
        assertThat(second.applied()).containsExactly("b");
    }

    /** The third server runs software that knows no ids of logs. */
    private void useOldThird() {
        logs.use((from, to, call, deliver) -> deliver.apply(
                        from == third ? call.toBuilder().clearLogId().build() : call)
                .thenApply(answer -> to == third && answer.hasStatus() ? withoutId(answer) : answer));
    }

    private static LogAnswer withoutId(LogAnswer answer) {
        return answer.toBuilder()
                .setStatus(answer.getStatus().toBuilder()
                        .clearLogId()
                        .clearDirectory()
                        .clearCopies())
                .build();
    }

    @Test
    void anOlderLogGetsAnIdWhenAllMembersKnowIds() throws Exception {
        logs.openAll();
        append(first, "before");
        for (Member member : logs.members()) {
            member.closeLog();
            removeId(member);
        }
        useOldThird();
        logs.openAll();
        append(third, "mixed");
        first.reopen();
        append(second, "mixed, too");
        assertThat(logs.members()).extracting(LogIdentityTest::id).containsOnly("");
        logs.reconnect();
        eventually(() -> logs.members().stream().noneMatch(member -> id(member).isEmpty()));
        assertThat(logs.members()).extracting(LogIdentityTest::id).containsOnly(id(first));
        append(third, "after");
        eventually(() -> first.applied().contains("after"));
    }

    /** It was removed from the cluster when the log had no id yet. */
    @Test
    void anOlderCopyOfTheSameLogCanReturn() throws Exception {
        logs.openAll();
        append(first, "before");
        eventually(() -> !third.applied().isEmpty());
        logs.retire(third);
        eventually(() -> first.log().view().servers().size() == 2);
        third.closeLog();
        removeId(third);
        append(second, "without it");
        logs.addAgain(third);
        third.open();
        append(third, "after");
        eventually(() -> third.applied().equals(first.applied()));
        assertThat(id(third)).isEqualTo(id(first));
    }
}
