// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.rpc;

import io.roster.proto.cluster.v1.Answer;
import io.roster.proto.cluster.v1.ClusterGrpc;
import io.roster.proto.cluster.v1.MembersReport;
import io.roster.proto.cluster.v1.Question;
import io.roster.proto.storage.v1.StoredCommand;
import io.roster.server.cluster.member.AgreedMembers;
import io.roster.server.cluster.member.KnownMembers;
import io.roster.server.cluster.member.Member;
import io.roster.server.cluster.member.MemberList;
import io.roster.server.cluster.replication.Majority;
import io.roster.server.cluster.replication.Membership;
import io.roster.server.loop.EventLoop;
import io.roster.server.outcome.Futures;
import io.roster.server.outcome.Problem;
import io.roster.server.outcome.RegistryException;
import io.roster.server.storage.raft.DurableStore;
import io.roster.server.storage.raft.Voters;
import io.roster.server.text.ErrorText;
import io.roster.server.worker.Lane;
import io.roster.server.worker.Purpose;
import io.roster.server.worker.Workers;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the servers agreed on the members. Each second, a server exchanges reports with its peers, and the Raft leader
 * writes what their lists have changed. Thread: any, except that the methods that wait run in a task of
 * {@link #submit}.
 */
public final class MemberAgreement implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(MemberAgreement.class);

    private static final long PERIOD_MS = 1_000;
    private static final long TIMEOUT_MS = 1_000;
    private static final long FOREIGN_LOG_MS = 5 * PERIOD_MS;

    /** One at a time, because each builds on the last exchange. {@link MemberChanges} lets fewer wait than the bound. */
    private static final Purpose CHANGES = new Purpose("member-changes", "changes of members", 1, 100);

    private final KnownMembers known;
    private final Membership membership;
    private final MemberCalls calls;
    private final EventLoop loop;
    private final Lane lane;

    /** Null if this server keeps no durable data. */
    private final @Nullable DurableStore durable;

    private volatile boolean isStarted;

    /** Why the list of the majority does not take effect; empty if it does. Written on the lane. */
    private volatile String rejection = "";

    /** The reports of the last exchange, by server. Confined to the lane. */
    private Map<String, MembersReport> lastReports = Map.of();

    /** The last call of a server whose other Raft log has this one as a member; null if there was none. */
    private volatile @Nullable ForeignLog foreignLog;

    private record ForeignLog(List<String> members, long atMs) {}

    /** What the replication streams were last told. Confined to the loop. */
    private MemberList connectedTo;

    public MemberAgreement(
            KnownMembers known,
            Membership membership,
            MemberCalls calls,
            @Nullable DurableStore durable,
            EventLoop loop,
            Workers workers) {
        this.durable = durable;
        this.known = known;
        this.membership = membership;
        this.calls = calls;
        this.loop = loop;
        this.lane = workers.open(CHANGES);
        this.connectedTo = known.present().peers();
    }

    /** Called when the replication streams have started. */
    public void start() {
        isStarted = true;
        lane.offer(this::round);
        lane.every(PERIOD_MS, this::round);
    }

    /** This server's own list has changed. */
    public void onList(MemberList next) {
        known.onList(next);
        refresh();
    }

    /** Completes when the replication streams follow the members that this server has applied by now. */
    public CompletableFuture<Void> whenConnecting() {
        known.refresh();
        return CompletableFuture.runAsync(this::connect, loop::execute);
    }

    public KnownMembers known() {
        return known;
    }

    public Stream<Problem> problems() {
        ForeignLog foreign = foreignLog;
        if (foreign != null && loop.nowMs() - foreign.atMs() < FOREIGN_LOG_MS) {
            return Problem.Kind.MEMBER_LIST.because("a server with a different Raft log treats this one as a member of "
                    + String.join(",", foreign.members())
                    + ". Stop the servers with the wrong data, and start them with"
                    + " all members in --cluster-members and an empty data directory");
        }
        String difference = known.difference();
        String rejected = rejection.isEmpty()
                ? ""
                : "the member list that most voters have in --cluster-members cannot take effect: " + rejection;
        return Problem.Kind.MEMBER_LIST.because(rejected.isEmpty() ? difference : rejected);
    }

    /** Answers the report of another server. */
    Answer answer(MembersReport report) {
        known.onQuestion(report);
        String self = refresh().members().self().name();
        MembersReport own = report();
        List<String> members = report.getAgreed().getMembersList();
        if (members.contains(self)
                && !own.getLogId().isEmpty()
                && !own.getLogId().equals(report.getLogId())) {
            foreignLog = new ForeignLog(members, loop.nowMs());
        }
        return Answer.newBuilder().setMembers(own).build();
    }

    /** Runs a task between two rounds. It may wait for other members. */
    <T> CompletableFuture<T> submit(Callable<T> task) {
        return lane.submit(task);
    }

    /** The store, if this server or another member has a Raft log; otherwise null. */
    @Nullable
    DurableStore storeWithLog() {
        return durable != null
                        && (known.present().isInLog()
                                || durable.log().exists()
                                || membership.view().isLogElsewhere())
                ? durable
                : null;
    }

    /** Exchanges reports with all peers. Returns their answers and this server's own report, by their names. */
    Map<String, MembersReport> exchange() {
        MemberList peers = refresh().peers();
        List<String> others = peers.others().stream().map(Member::name).toList();
        Question question = Question.newBuilder().setMembers(report()).build();
        Map<String, MembersReport> reports =
                new TreeMap<>(calls.ask(others, ClusterGrpc.getAskMethod(), question, TIMEOUT_MS)
                        .join()
                        .map((server, answer) -> answer.getMembers())
                        .byServer());
        known.onAnswers(reports);
        refresh();
        reports.put(peers.self().name(), question.getMembers());
        lastReports = reports;
        return reports;
    }

    /** Writes what the lists have changed. Of two servers that do so at once, one fails with ABORTED. */
    void applyLists(DurableStore store) {
        // Read first: a command that comes after the reports must not be undone by them.
        AgreedMembers present = AgreedMembers.of(store.members());
        Map<String, Set<String>> lists = KnownMembers.listsIn(exchange());
        String rejected = "";
        if (present.hasNews(lists)) {
            // A new log is not confirmed before a majority has joined it.
            store.confirmCurrent().join();
            Voters voters = store.voters().join();
            AgreedMembers next = present.after(lists, voters.all());
            RegistryException unsafe = next.equals(present) ? null : whyUnsafe(next.members(), voters);
            if (unsafe != null) {
                rejected = unsafe.text();
            } else if (!next.equals(present)) {
                write(store, next);
            }
        }
        if (!rejected.isEmpty() && !rejected.equals(rejection)) {
            log.warn("the member list that most voters have in --cluster-members cannot take effect: {}", rejected);
        }
        rejection = rejected;
    }

    /** Why the cluster must not have these members; null if it may. Commands and lists pass the same check. */
    @Nullable
    RegistryException whyUnsafe(Set<String> members, Voters present) {
        Voters staying = present.only(members::contains);
        if (members.size() > MemberList.MAX) {
            return RegistryException.precondition(ErrorText.TOO_MANY_MEMBERS.of(MemberList.MAX));
        } else if (staying.all().isEmpty()) {
            return RegistryException.precondition(ErrorText.NO_VOTER_LEFT.of());
        }
        if (!staying.hasQuorum()) {
            return RegistryException.precondition(ErrorText.QUORUM_AT_RISK.of(
                    staying.connectedCount(), staying.all().size(), String.join(", ", staying.disconnected())));
        }
        String leader = durable == null ? "" : durable.view().leader();
        return leader.isEmpty()
                        || members.contains(leader)
                        || staying.all().stream().anyMatch(each -> couldLead(each, staying))
                ? null
                : RegistryException.precondition(ErrorText.NO_SUCCESSOR.of(String.join(", ", staying.all())));
    }

    /** The voters are connected to the leader, which says nothing about their links to each other. */
    private boolean couldLead(String voter, Voters voters) {
        MembersReport report = lastReports.get(voter);
        Predicate<String> follows = other -> !voters.disconnected().contains(other)
                && (report == null
                        || other.equals(voter)
                        || report.getConnectedList().contains(other));
        return !voters.disconnected().contains(voter)
                && Voters.of(voters.all(), follows).hasQuorum();
    }

    void write(DurableStore store, AgreedMembers next) {
        var unused = store.submit(StoredCommand.newBuilder().setSetMembers(next.storedAsNext()))
                .join();
        refresh();
    }

    private void round() {
        try {
            // Until there is data to protect, the lists alone decide, so all addresses may change at once.
            if (durable != null
                    && (!durable.log().isUnused() || known.present().isInLog())
                    && durable.view()
                            .leader()
                            .equals(known.present().members().self().name())) {
                applyLists(durable);
            } else {
                rejection = "";
                exchange();
            }
        } catch (RuntimeException failure) {
            Throwable cause = Futures.cause(failure);
            if (cause instanceof RegistryException || cause instanceof IOException) {
                log.debug("the member lists will be compared again: {}", cause.getMessage());
            } else if (isStarted) {
                log.error("the member lists could not be compared", cause);
            }
        }
    }

    private MembersReport report() {
        return known.report(membership.view().connected())
                .addAllVoters(durable == null ? List.of() : durable.view().voters())
                .build();
    }

    private KnownMembers.Present refresh() {
        KnownMembers.Present present = known.refresh();
        if (isStarted) {
            loop.execute(this::connect);
        }
        return present;
    }

    private void connect() {
        MemberList peers = known.present().peers();
        boolean isSame = peers.names().equals(connectedTo.names()) && peers.size() == connectedTo.size();
        if (!isSame) {
            connectedTo = peers;
            log.info("the members are {}", peers.names().stream().sorted().toList());
            Majority.warnIfEven(peers.size());
            membership.update(peers);
        }
    }

    @Override
    public void close() {
        isStarted = false;
        lane.close();
    }
}
