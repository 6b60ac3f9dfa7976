// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft.ratis;

import static io.roster.server.fixture.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.proto.cluster.v1.LogAnswer;
import io.roster.proto.cluster.v1.LogCall;
import io.roster.server.storage.raft.ratis.ConnectedLogs.Member;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Two servers lead the durable log in turn, each with an entry that the other one lacks. The steps are those of figure
 * 8 in the paper "In Search of an Understandable Consensus Algorithm" (Ongaro and Ousterhout, 2014): even an entry that
 * most servers have may be replaced later if an earlier leader has written it, so no server may apply it yet.
 */
@Tag("storage")
@Tag("gate")
@Execution(ExecutionMode.CONCURRENT)
class CompetingLeadersTest {

    private static final String OLD = "written by the first leader";

    /** In so many messages, a leader sends the others what they may apply. */
    private static final int MESSAGES = 20;

    @TempDir
    private Path folder;

    /** Only one server can lead, and it reaches only some of the others. */
    private static final class Stage implements ConnectedLogs.Network {

        private enum Entries {
            ALL,
            /** Those of earlier leaders. */
            OLD_ONES
        }

        private final Member leader;
        private final Set<Member> voters;
        private final Set<Member> receivers;
        private final Entries passing;

        /** The latest term in which the server has led. */
        private final AtomicLong term = new AtomicLong();

        /** The terms of the entries that have arrived, by their places in the log. */
        private final Map<Long, Long> arrived = new ConcurrentHashMap<>();

        /** The place of the old entry, when it has arrived; 0 before. */
        private final AtomicLong oldIndex = new AtomicLong();

        /** How many messages were accepted since then. */
        private final AtomicInteger accepted = new AtomicInteger();

        /**
         * @param voters the servers that can elect the leader
         * @param receivers the servers that receive its entries
         */
        Stage(Member leader, Set<Member> voters, Set<Member> receivers, Entries passing) {
            this.leader = leader;
            this.voters = voters;
            this.receivers = receivers;
            this.passing = passing;
        }

        @Override
        public CompletableFuture<LogAnswer> carry(
                Member from, Member to, LogCall call, Function<LogCall, CompletableFuture<LogAnswer>> deliver) {
            if (from == leader && call.hasVote() && voters.contains(to)) {
                return deliver.apply(call);
            }
            if (from == leader && call.hasAppend()) {
                try {
                    AppendEntriesRequestProto request =
                            AppendEntriesRequestProto.parseFrom(call.getAppend().toByteArray());
                    term.accumulateAndGet(request.getLeaderTerm(), Math::max);
                    if (receivers.contains(to)) {
                        return append(request, deliver);
                    }
                } catch (InvalidProtocolBufferException malformed) {
                    return CompletableFuture.failedFuture(malformed);
                }
            }
            return CompletableFuture.failedFuture(new IOException(to.self() + " is not connected"));
        }

        private CompletableFuture<LogAnswer> append(
                AppendEntriesRequestProto request, Function<LogCall, CompletableFuture<LogAnswer>> deliver) {
            List<LogEntryProto> entries = request.getEntriesList().stream()
                    .filter(entry -> passing == Entries.ALL || entry.getTerm() < request.getLeaderTerm())
                    .toList();
            byte[] passed = request.toBuilder()
                    .clearEntries()
                    .addAllEntries(entries)
                    .build()
                    .toByteArray();
            LogCall call = LogCall.newBuilder()
                    .setAppend(com.google.protobuf.ByteString.copyFrom(passed))
                    .build();
            return deliver.apply(call).whenComplete((answer, failure) -> {
                if (failure == null && isAccepted(answer)) {
                    entries.forEach(this::keep);
                    accepted.addAndGet(oldIndex.get() > 0 ? 1 : 0);
                }
            });
        }

        private static boolean isAccepted(LogAnswer answer) {
            try {
                return AppendEntriesReplyProto.parseFrom(answer.getRaft().toByteArray())
                                .getResult()
                        == AppendResult.SUCCESS;
            } catch (InvalidProtocolBufferException malformed) {
                throw new IllegalStateException(malformed);
            }
        }

        private void keep(LogEntryProto entry) {
            arrived.put(entry.getIndex(), entry.getTerm());
            if (entry.toByteString().toStringUtf8().contains(OLD)) {
                oldIndex.set(entry.getIndex());
            }
        }
    }

    /** Appends a command until it is accepted, and waits until these servers have applied it. */
    private static void apply(Member writer, String command, List<Member> members) throws Exception {
        for (boolean isAccepted = false; !isAccepted; ) {
            try {
                writer.append(command).get(60, TimeUnit.SECONDS);
                isAccepted = true;
            } catch (ExecutionException noLeader) {
                assertThat(noLeader).hasCauseInstanceOf(IOException.class);
            }
        }
        eventually(
                command,
                () -> members.stream().allMatch(member -> member.applied().contains(command)));
    }

    @Test
    void anEntryOfAnEarlierLeaderIsNotAppliedBeforeOneOfThePresentLeader() throws Exception {
        try (ConnectedLogs logs = new ConnectedLogs(folder, 5)) {
            List<Member> all = logs.members();
            Member first = all.get(0);
            Member second = all.get(1);
            Member third = all.get(2);
            Member fourth = all.get(3);
            Member fifth = all.get(4);
            logs.openAll();
            // On a busy machine, a server may join as a listener. The stages need five voters.
            eventually("all servers vote", () -> {
                all.stream().filter(member -> !member.log().isUsable()).forEach(Member::reopen);
                return all.stream()
                        .allMatch(member -> member.log().isUsable()
                                && member.log().group().isSettled()
                                && member.log().view().voters().size() == all.size());
            });
            apply(first, "before", all);
            second.log().transferLead(first.self()).get(60, TimeUnit.SECONDS);
            apply(first, "of the first leader", all);

            Stage written = new Stage(first, Set.of(), Set.of(second), Stage.Entries.ALL);
            logs.use(written);
            CompletableFuture<Void> old = first.append(OLD);
            eventually("the second server has the entry", () -> written.oldIndex.get() > 0);

            Stage competing = new Stage(fifth, Set.of(third, fourth), Set.of(), Stage.Entries.ALL);
            logs.use(competing);
            eventually("the fifth server leads", () -> competing.term.get() > written.term.get());

            Stage repeated =
                    new Stage(first, Set.of(second, third, fourth), Set.of(second, third), Stage.Entries.OLD_ONES);
            logs.use(repeated);
            eventually(
                    "the first server leads again and most servers have its entry",
                    () -> repeated.accepted.get() >= MESSAGES);
            assertThat(repeated.term.get()).isGreaterThan(competing.term.get());
            assertThat(repeated.oldIndex).hasValue(written.oldIndex.get());
            assertThat(all).noneMatch(member -> member.applied().contains(OLD));
            assertThat(old.isDone() && !old.isCompletedExceptionally())
                    .as("acknowledged")
                    .isFalse();

            Set<Member> majority = Set.of(second, third, fourth);
            Stage replacing = new Stage(fifth, majority, majority, Stage.Entries.ALL);
            logs.use(replacing);
            apply(fifth, "of the fifth leader", List.copyOf(majority));
            assertThat(replacing.arrived)
                    .as("the entry that has replaced the old one")
                    .containsEntry(written.oldIndex.get(), competing.term.get());

            logs.reconnect();
            apply(first, "after", all);
            assertSameCommandsAtEachIndex(all);
        }
    }

    private static void assertSameCommandsAtEachIndex(List<Member> members) {
        Map<Long, String> commands = new HashMap<>();
        for (Member member : members) {
            member.commands().byIndex().forEach((index, command) -> {
                commands.putIfAbsent(index, command);
                assertThat(command).as("%s at %d", member.self(), index).isEqualTo(commands.get(index));
            });
        }
    }
}
