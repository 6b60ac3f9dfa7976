// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.rpc;

import io.roster.proto.cluster.v1.ClusterGrpc;
import io.roster.proto.cluster.v1.MemberChange;
import io.roster.server.cluster.member.AgreedMembers;
import io.roster.server.cluster.member.Member;
import io.roster.server.cluster.member.MemberEffect;
import io.roster.server.cluster.member.MemberList;
import io.roster.server.cluster.member.MemberSource;
import io.roster.server.cluster.member.MemberWatcher;
import io.roster.server.cluster.member.Members.Change;
import io.roster.server.cluster.replication.Membership;
import io.roster.server.loop.Threads;
import io.roster.server.outcome.Futures;
import io.roster.server.outcome.RegistryException;
import io.roster.server.storage.raft.DurableStore;
import io.roster.server.storage.raft.Voters;
import io.roster.server.text.ErrorText;
import io.roster.server.text.SentenceException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Adds and removes members for operators: checks the change, writes it to the Raft log, and rewrites the member files.
 * While the log holds no members, only the files are changed. Thread: any; does not block. The changes run one after the
 * other on the thread of the {@link MemberAgreement}.
 */
public final class MemberChanges {

    private static final long FILE_TIMEOUT_MS = 3_000;

    /** Long enough for a removed leader to hand over. */
    private static final long VOTE_TIMEOUT_MS = 10_000;

    private static final long VOTE_CHECK_MS = 100;

    /** The leader may write the lists at the same time. */
    private static final int ATTEMPTS = 3;

    private static final int MAX_WAITING = 16;

    private final MemberSource source;
    private final MemberAgreement agreement;
    private final Membership membership;
    private final SharedLog sharedLog;
    private final MemberCalls calls;
    private final MemberWatcher watcher;
    private final Semaphore waiting = new Semaphore(MAX_WAITING);

    /** @param watcher reads the changed file, on its thread */
    public MemberChanges(
            MemberSource source,
            MemberAgreement agreement,
            Membership membership,
            SharedLog sharedLog,
            MemberCalls calls,
            MemberWatcher watcher) {
        this.source = source;
        this.agreement = agreement;
        this.membership = membership;
        this.sharedLog = sharedLog;
        this.calls = calls;
        this.watcher = watcher;
    }

    /** A change that has passed the checks. */
    private record Plan(@Nullable DurableStore store, AgreedMembers before, MemberEffect effect) {}

    public boolean arePossible() {
        return source.isFile() || agreement.storeWithLog() != null;
    }

    public CompletableFuture<MemberEffect> check(String address, Change change) {
        return run(address, member -> plan(member, change).effect());
    }

    public CompletableFuture<MemberEffect> apply(String address, Change change) {
        return run(address, member -> applyNow(member, change));
    }

    /** Changes the file of this server. Fails with a RegistryException if that is not possible. */
    CompletableFuture<Void> applyHere(MemberChange change) {
        return watcher.change(change.getMember(), change.getAdded()).handle((done, failure) -> {
            if (failure instanceof IOException cause) {
                throw unwritable(cause);
            }
            Futures.rethrow(failure);
            return null;
        });
    }

    private static RegistryException unwritable(IOException failure) {
        return RegistryException.precondition(ErrorText.MEMBERS_FILE_UNWRITABLE.of(failure.getMessage()));
    }

    private CompletableFuture<MemberEffect> run(String address, Function<String, MemberEffect> task) {
        String member = Member.parse(address)
                .orElseThrow(() -> RegistryException.invalid("member", address, "HOST:PORT"))
                .name();
        if (!waiting.tryAcquire()) {
            throw RegistryException.exhausted("waiting changes of members", MAX_WAITING, "try again later");
        }
        // A copy: if the caller cancelled the task itself, it would not run and release its permit.
        return agreement
                .submit(() -> {
                    try {
                        return task.apply(member);
                    } finally {
                        waiting.release();
                    }
                })
                .copy();
    }

    private MemberEffect applyNow(String member, Change change) {
        Plan plan = written(member, change);
        DurableStore store = plan.store();
        List<String> failed = rewriteFiles(member, change, plan);
        agreement.exchange();
        if (change == Change.REMOVE && store != null && (plan.effect().isInLog() || failed.isEmpty())) {
            awaitEndOfVote(member);
        }
        return plan.effect().withFailed(failed);
    }

    private Plan written(String member, Change change) {
        for (int attempt = 1; ; attempt++) {
            Plan plan = plan(member, change);
            DurableStore store = plan.store();
            try {
                if (store != null && plan.effect().isInLog() && plan.effect().changes()) {
                    agreement.write(
                            store, plan.before().with(Set.copyOf(plan.effect().members())));
                }
                return plan;
            } catch (CompletionException failure) {
                if (attempt == ATTEMPTS || !isOvertaken(failure)) {
                    throw failure;
                }
            }
        }
    }

    private static boolean isOvertaken(Throwable failure) {
        return Futures.cause(failure) instanceof RegistryException refusal
                && refusal.code() == RegistryException.Code.ABORTED;
    }

    private Plan plan(String member, Change change) {
        DurableStore store = agreement.storeWithLog();
        AgreedMembers before = store == null ? AgreedMembers.NONE : current(store);
        MemberList listed = agreement.known().refresh().members();
        Set<String> members = new TreeSet<>(before.isInLog() ? before.members() : listed.names());
        boolean changes = change == Change.ADD ? members.add(member) : members.remove(member);
        boolean wasMember = before.isInLog()
                ? before.removed().contains(member)
                : agreement.known().wasListed(member);
        if (change == Change.REMOVE && !changes && !wasMember) {
            throw RegistryException.notFound(ErrorText.NO_SUCH_MEMBER.of(member, String.join(", ", members)));
        }
        if (!before.isInLog()) {
            checkOwnFile();
        }
        Voters voters = store == null ? connected(listed) : store.voters().join();
        RegistryException unsafe = changes ? agreement.whyUnsafe(members, voters) : null;
        // Without a log, the files must be able to repair a cluster that has no majority.
        boolean isRepair = store == null
                && members.size() <= MemberList.MAX
                && (change == Change.ADD || voters.disconnected().contains(member));
        if (unsafe != null && !isRepair) {
            throw unsafe;
        }
        return new Plan(
                store,
                before,
                new MemberEffect(
                        changes, before.isInLog(), List.copyOf(members), voters.only(members::contains), List.of()));
    }

    /** The lists come first: files that an earlier change has rewritten must not undo this one afterwards. */
    private AgreedMembers current(DurableStore store) {
        sharedLog.readIndex().whenCurrent().join();
        try {
            agreement.applyLists(store);
        } catch (CompletionException failure) {
            if (Futures.cause(failure) instanceof IOException unconfirmed) {
                throw RegistryException.unavailable(ErrorText.NOT_CURRENT.of(SentenceException.messageOf(unconfirmed)));
            } else if (!isOvertaken(failure)) {
                throw failure;
            }
        }
        return AgreedMembers.of(store.members());
    }

    private void checkOwnFile() {
        try {
            source.checkChangeable();
        } catch (IOException failure) {
            throw unwritable(failure);
        }
    }

    /** Without a log, all members count. */
    private Voters connected(MemberList listed) {
        List<String> connected = membership.view().connected();
        return Voters.of(listed.names(), name -> name.equals(listed.self().name()) || connected.contains(name));
    }

    /** A removed server keeps its file, without which it could not start again. Returns those that have failed. */
    private List<String> rewriteFiles(String member, Change change, Plan plan) {
        if (!source.isFile()) {
            return List.of();
        }
        MemberChange request = MemberChange.newBuilder()
                .setMember(member)
                .setAdded(change == Change.ADD)
                .build();
        String self = agreement.known().present().members().self().name();
        List<String> failed = new ArrayList<>();
        try {
            if (!self.equals(member)) {
                applyHere(request).join();
            }
        } catch (CompletionException failure) {
            if (!plan.effect().isInLog()) {
                throw failure;
            }
            failed.add(self);
        }
        List<String> others = plan.effect().members().stream()
                .filter(name -> !name.equals(member) && !name.equals(self))
                .toList();
        DurableStore store = plan.store();
        calls.ask(others, ClusterGrpc.getChangeMembersMethod(), request, FILE_TIMEOUT_MS).join().failed().stream()
                // An added server that has never run has no file yet.
                .filter(name -> store == null || store.view().servers().contains(name))
                .forEach(failed::add);
        return failed.stream().sorted().toList();
    }

    /** The operator stops the server next, which the quorum may not survive while it votes. */
    private void awaitEndOfVote(String member) {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(VOTE_TIMEOUT_MS);
        while (agreement.exchange().values().stream()
                .noneMatch(report ->
                        report.getVotersCount() > 0 && !report.getVotersList().contains(member))) {
            if (System.nanoTime() - deadline > 0) {
                throw RegistryException.unavailable(ErrorText.STILL_VOTES.of(member));
            }
            try {
                Threads.sleep(VOTE_CHECK_MS, "removing a member");
            } catch (IOException stopping) {
                throw RegistryException.unavailable(ErrorText.STILL_VOTES.of(member));
            }
        }
    }
}
