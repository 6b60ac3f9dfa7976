// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.linearizability;

import static org.awaitility.Awaitility.await;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.roster.it.fixture.Timeouts;
import io.roster.proto.v1.AddMemberRequest;
import io.roster.proto.v1.DurableLog;
import io.roster.proto.v1.ListMembersRequest;
import io.roster.proto.v1.OperatorGrpc;
import io.roster.proto.v1.OperatorGrpc.OperatorBlockingStub;
import io.roster.proto.v1.RemoveMemberRequest;
import io.roster.proto.v1.TransferLeaderRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;

/** Three members and a spare server, and what an operator does with them. Thread: any; one change at a time. */
final class Cluster implements AutoCloseable {

    private static final int SIZE = 3;

    /** A call may fail so under faults. The operator repeats it. */
    private static final Set<Status.Code> NOT_NOW = Set.of(
            Status.Code.UNAVAILABLE,
            Status.Code.DEADLINE_EXCEEDED,
            Status.Code.CANCELLED,
            Status.Code.ABORTED,
            Status.Code.FAILED_PRECONDITION);

    private final Network network = new Network();
    private final List<Member> all = new ArrayList<>();
    private final List<Member> members = new CopyOnWriteArrayList<>();

    Cluster(Path directory) throws IOException {
        for (int i = 0; i <= SIZE; i++) {
            all.add(new Member(Character.toString('A' + i), directory, network));
        }
        members.addAll(all.subList(0, SIZE));
    }

    /** Returns when all members serve, and the network can tell their connections apart. */
    void start() throws Exception {
        for (Member member : members) {
            member.introduce(members);
            member.start(() -> {});
        }
        awaitMembers();
        for (Member from : members) {
            await(from + " names itself to the others")
                    .pollDelay(Duration.ZERO)
                    .atMost(Timeouts.PROCESS)
                    .until(() -> members.stream()
                            .allMatch(to -> to.equals(from) || network.hasConnection(from.name(), to.name())));
        }
    }

    /** Waits until the members have started or stopped as they were told. */
    void awaitMembers() throws Exception {
        for (Member member : members) {
            member.awaitChanges();
        }
    }

    Network network() {
        return network;
    }

    /** The members, and the servers that were or may become members. */
    List<Member> all() {
        return all;
    }

    List<Member> members() {
        return List.copyOf(members);
    }

    /** The leader of the latest term that a serving member knows. */
    Optional<Member> leader() {
        return all.stream()
                .filter(Member::isServing)
                .flatMap(member -> log(member).stream())
                .filter(log -> !log.getLeader().isEmpty())
                .max(Comparator.comparingLong(DurableLog::getTerm))
                .flatMap(log -> all.stream()
                        .filter(member -> member.name().equals(log.getLeader()))
                        .findAny());
    }

    /** Whether each member says that exactly the members are the voters. */
    boolean doAllMembersVote() {
        List<String> names = members.stream().map(Member::name).sorted().toList();
        return members.stream()
                .allMatch(member -> log(member)
                        .filter(log -> log.getVotersList().equals(names)
                                && log.getProblem().isEmpty())
                        .isPresent());
    }

    /** Asks once. Under faults, this may well fail. */
    void transferLeader(Member next) {
        var unused = ask(
                next,
                operator -> operator.transferLeader(TransferLeaderRequest.newBuilder()
                        .setMember(next.name())
                        .build()));
    }

    /** Adds the spare server as the manual says: first the call, then the start. */
    void addSpare(Random random) throws Exception {
        Member spare = all.get(SIZE);
        AddMemberRequest request =
                AddMemberRequest.newBuilder().setMember(spare.name()).build();
        repeat(
                "adding " + spare,
                random,
                operator -> Set.of(spare.name())
                        .containsAll(operator.addMember(request).getFailedList()));
        spare.introduce(Stream.concat(members.stream(), Stream.of(spare)).toList());
        spare.start(() -> {});
        members.add(spare);
        spare.awaitChanges();
    }

    /** Removes a member, and leaves it running. */
    void remove(Member member, Random random) {
        members.remove(member);
        RemoveMemberRequest request =
                RemoveMemberRequest.newBuilder().setMember(member.name()).build();
        repeat("removing " + member, random, operator -> {
            try {
                return operator.removeMember(request).getFailedCount() == 0;
            } catch (StatusRuntimeException failure) {
                if (failure.getStatus().getCode() != Status.Code.NOT_FOUND) {
                    throw failure;
                }
                // An earlier call without a response has removed it.
                return true;
            }
        });
    }

    /** What each serving server knows of the Raft log, for a failed test. */
    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        for (Member member : all) {
            text.append("%n%s is %s: %s"
                    .formatted(
                            member,
                            member.name(),
                            log(member)
                                    .map(log -> log.toString().replace('\n', ' '))
                                    .orElse("no response")));
        }
        return text.toString();
    }

    @Override
    public void close() throws IOException {
        // Without the network, no leader hands over.
        network.close();
        for (Member member : all) {
            member.close();
        }
    }

    private void repeat(String change, Random random, Function<OperatorBlockingStub, Boolean> isDone) {
        await(change)
                .pollDelay(Duration.ZERO)
                .atMost(Timeouts.PROCESS)
                .until(() ->
                        ask(members.get(random.nextInt(members.size())), isDone).orElse(false));
    }

    private static Optional<DurableLog> log(Member member) {
        return ask(
                member,
                operator -> operator.listMembers(ListMembersRequest.getDefaultInstance())
                        .getDurableLog());
    }

    /** Empty if the call is not possible now. */
    private static <T> Optional<T> ask(Member member, Function<OperatorBlockingStub, T> call) {
        try {
            return Optional.of(
                    call.apply(OperatorGrpc.newBlockingStub(member.channel()).withDeadlineAfter(10, TimeUnit.SECONDS)));
        } catch (StatusRuntimeException failure) {
            if (!NOT_NOW.contains(failure.getStatus().getCode())) {
                throw failure;
            }
            return Optional.empty();
        }
    }
}
