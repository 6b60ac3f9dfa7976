// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.plan;

import com.google.common.collect.Maps;
import com.google.protobuf.InvalidProtocolBufferException;
import io.roster.proto.cluster.v1.AccountCopies;
import io.roster.proto.cluster.v1.MoveAnswer;
import io.roster.proto.cluster.v1.MovePlan;
import io.roster.proto.cluster.v1.MoveQuestion;
import io.roster.proto.cluster.v1.SavedMove;
import io.roster.proto.cluster.v1.SourceVerdict;
import io.roster.proto.v1.MoveStatus;
import io.roster.server.cluster.member.Encoding;
import io.roster.server.cluster.member.MemberView;
import io.roster.server.cluster.member.Members;
import io.roster.server.cluster.member.OtherServers;
import io.roster.server.cluster.member.Question;
import io.roster.server.files.PrivateFiles;
import io.roster.server.migration.journal.ChangeJournal;
import io.roster.server.migration.local.Blocking;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The plan of a migration, which each server of a cluster keeps and saves. While a migration runs, the servers ask each other every
 * second: so they learn of a newer plan, and who shares the work. Thread: any; methods may wait for the disk and for other
 * servers.
 */
public final class SharedPlan {
    private static final Logger log = LoggerFactory.getLogger(SharedPlan.class);

    private static final String METHOD = "roster.cluster.v1.Move";

    /** Work without a sign of life for this long has ended with its server. */
    public static final long SILENT_MS = 90_000;

    private final Members members;
    private final ChangeJournal journal;
    private final Question<MoveQuestion, byte[]> exchange;
    private final @Nullable PlanFile file;
    private final Function<MoveQuestion, MoveAnswer.Builder> own;
    private final Runnable onChange;
    private final PlanTimes times;
    private final CopiedAccounts copied = new CopiedAccounts();

    private volatile MovePlan plan = MovePlan.getDefaultInstance();
    private volatile WorkAssignment assignment = WorkAssignment.ALONE;
    private volatile SyncedDigests agreed = new SyncedDigests(Map.of());

    /** The version that all other servers had when they last answered. */
    private volatile long sharedVersion;

    private volatile String problem = "";

    /** Whether a majority has answered since the start. Until then, the others may have finished the saved plan. */
    private volatile boolean isConfirmed;

    private volatile long joinedMs;

    /** Not in the plan, where a change in the background could replace one of an operator on another server. */
    private volatile SourceVerdict verdict = SourceVerdict.getDefaultInstance();

    /** Guarded by this object's lock. */
    private SavedMove saved = SavedMove.getDefaultInstance();

    /**
     * Reads the saved plan at once: the plan of another server would overwrite it.
     *
     * @param file null if the server writes no files
     * @param own the answer of this server, without the plan
     * @param onChange called after each change of the plan
     */
    public SharedPlan(
            Members members,
            ChangeJournal journal,
            Question<MoveQuestion, byte[]> exchange,
            @Nullable PlanFile file,
            Function<MoveQuestion, MoveAnswer.Builder> own,
            Runnable onChange) {
        this.members = members;
        this.journal = journal;
        this.exchange = exchange;
        this.file = file;
        this.own = own;
        this.onChange = onChange;
        this.times = new PlanTimes(members::wallClockMs, () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
        try {
            if (file != null && file.isExpected()) {
                load(file.read());
            }
        } catch (IOException unreadable) {
            problem = "the migration has stopped: " + unreadable.getMessage();
            log.error("{}", problem);
        }
    }

    /**
     * The question with which members exchange their plans. A server must answer it before it has a plan itself.
     * {@link #ask} parses the answers one by one, so that an unreadable one does not fail the others.
     *
     * @param answer leads to {@link #answer}
     */
    public static Question<MoveQuestion, byte[]> question(
            OtherServers others, Function<MoveQuestion, CompletableFuture<MoveAnswer>> answer) {
        return new Question<>(
                others,
                METHOD,
                Encoding.of(MoveQuestion.parser()),
                new Encoding<>(Function.identity(), Function.identity()),
                answer.andThen(result -> result.thenApply(MoveAnswer::toByteArray)));
    }

    public MovePlan plan() {
        return plan;
    }

    public PlanTimes times() {
        return times;
    }

    /** Why the saved plan is not used; empty if it is, or once there is another. */
    public String problem() {
        return problem;
    }

    /** Whether the migration with this id is known to be still running. */
    public boolean isRunning(String id) {
        return isConfirmed && plan.getId().equals(id) && plan.getState() == MoveStatus.State.STATE_RUNNING;
    }

    /** When this server, without a plan of its own, learned of a migration that may have written; 0 if it never did. */
    public long joinedMs() {
        return joinedMs;
    }

    public WorkAssignment assignment() {
        return assignment;
    }

    public SyncedDigests agreed() {
        return agreed;
    }

    /** The digests of the users and roles that this migration has copied, by their subjects. */
    public Map<String, Long> copiedAccounts() {
        return copied.of(plan.getId()).getDigestsMap();
    }

    /** Replaces {@link #copiedAccounts}, and saves them. The other servers get them with their next question. */
    public synchronized void recordCopiedAccounts(String id, Map<String, Long> digests) {
        if (id.equals(plan.getId()) && !digests.equals(copiedAccounts())) {
            copied.replace(id, digests, members.wallClockMs());
            save();
        }
    }

    /** Whether Roster had all data of the source when a server last reached it. */
    public boolean hadAllData() {
        return verdictVersion() % 2 == 1;
    }

    /** Grows with each change of {@link #hadAllData}. */
    public long verdictVersion() {
        SourceVerdict known = verdict;
        return known.getPlanId().equals(plan.getId()) ? known.getVersion() : 0;
    }

    /**
     * Changes {@link #hadAllData}, and saves it here and on the other servers.
     *
     * @param seenVersion the version before the source was observed; a change since then is kept
     */
    public void recordVerdict(String id, long seenVersion, boolean hasAllData) {
        if (hasAllData != (seenVersion % 2 == 1)) {
            acceptVerdict(SourceVerdict.newBuilder()
                    .setPlanId(id)
                    .setVersion(seenVersion + 1)
                    .build());
            ask(MoveQuestion.newBuilder());
        }
    }

    private void acceptVerdict(SourceVerdict next) {
        if (next.getVersion() <= verdictVersion()) {
            return;
        }
        synchronized (this) {
            if (next.getPlanId().equals(plan.getId()) && next.getVersion() > verdictVersion()) {
                verdict = next;
                save();
            }
        }
    }

    /** Takes what an earlier run has saved. */
    private synchronized void load(SavedMove read) {
        joinedMs = read.getJoinedMs();
        verdict = read.getVerdict();
        saved = read;
        if (isNewer(saved.getPlan())) {
            times.onPlan(saved.getPlan());
            plan = saved.getPlan();
            copied.accept(plan.getId(), saved.getCopiedAccounts());
            // In a cluster, other servers have gone on meanwhile.
            agreed = new SyncedDigests(members.equals(Members.NONE) ? saved.getAgreedMap() : Map.of());
            updateJournal();
        }
        if (plan.getState() == MoveStatus.State.STATE_RUNNING
                && plan.getId().equals(saved.getPlan().getId())) {
            journal.expectGeneration(saved.getJournalGeneration());
        }
    }

    /** The journal records only while the plan runs. */
    public synchronized void updateJournal() {
        if (plan.getState() == MoveStatus.State.STATE_RUNNING) {
            journal.follow(plan.getId(), plan.getSource().getNamespacesList());
        } else {
            journal.end();
        }
    }

    /** Asks the other servers for a newer plan first. */
    public MovePlan changeLatest(Consumer<MovePlan.Builder> change) {
        ask(MoveQuestion.newBuilder());
        return change(change);
    }

    /** Changes the plan here and on the other servers. The change may throw its refusal. */
    public MovePlan change(Consumer<MovePlan.Builder> change) {
        MovePlan changed;
        synchronized (this) {
            MovePlan.Builder next = plan.toBuilder();
            change.accept(next);
            changed = next.setVersion(Math.max(plan.getVersion() + 1, members.wallClockMs()))
                    .build();
            accept(changed);
        }
        ask(MoveQuestion.newBuilder());
        return changed;
    }

    /** A finished migration stays finished, whatever another server has changed at the same time. */
    private boolean isNewer(MovePlan other) {
        boolean isFinished = other.getState() == MoveStatus.State.STATE_FINISHED;
        if (other.getId().equals(plan.getId()) && isFinished != (plan.getState() == MoveStatus.State.STATE_FINISHED)) {
            return isFinished;
        }
        // A server that knows nothing of a running migration may begin a check.
        boolean isRunning = other.getState() == MoveStatus.State.STATE_RUNNING;
        if (!other.getId().equals(plan.getId()) && isRunning != (plan.getState() == MoveStatus.State.STATE_RUNNING)) {
            MovePlan running = isRunning ? other : plan;
            return running.getId().equals((isRunning ? plan : other).getFinishedId()) != isRunning;
        }
        return other.getVersion() > plan.getVersion();
    }

    private synchronized void accept(MovePlan next) {
        if (!isNewer(next)) {
            return;
        }
        if (!next.getId().equals(plan.getId()) || next.getState() != plan.getState()) {
            agreed = new SyncedDigests(Map.of());
        }
        boolean mayHaveWritten = next.getState() == MoveStatus.State.STATE_FINISHED
                || (next.getState() == MoveStatus.State.STATE_RUNNING && !next.getReadOnly());
        if (mayHaveWritten && plan.getId().isEmpty() && problem.isEmpty()) {
            joinedMs = members.wallClockMs();
        }
        boolean isStarted = next.getId().equals(plan.getId())
                && plan.getState() != MoveStatus.State.STATE_RUNNING
                && next.getState() == MoveStatus.State.STATE_RUNNING;
        if (next.getId().equals(plan.getId()) && plan.getReadOnly() && !next.getReadOnly()) {
            journal.onReadOnlyEnded();
        }
        problem = "";
        times.onPlan(next);
        plan = next;
        updateJournal();
        if (isStarted) {
            journal.offerAll();
        }
        save();
        onChange.run();
    }

    /** Writes the file if it would change. A check is not saved. */
    public synchronized void save() {
        // In this order: the saved journal is never older than the saved agreements.
        Map<String, Long> values = agreed.all();
        journal.save();
        boolean isRunning = plan.getState() == MoveStatus.State.STATE_RUNNING;
        if (file == null || (!isRunning && saved.getPlan().getState() != MoveStatus.State.STATE_RUNNING)) {
            return;
        }
        MovePlan ended = MovePlan.newBuilder()
                .setId(saved.getPlan().getId())
                .setFinishedId(saved.getPlan().getId())
                .setVersion(plan.getVersion())
                .setState(MoveStatus.State.STATE_FINISHED)
                .build();
        SavedMove.Builder builder = SavedMove.newBuilder();
        if (isRunning && verdictVersion() > 0) {
            builder.setVerdict(verdict);
        }
        AccountCopies accounts = copied.of(plan.getId());
        if (isRunning && accounts.getVersion() > 0) {
            builder.setCopiedAccounts(accounts);
        }
        SavedMove next = builder.setJoinedMs(joinedMs)
                .setPlan(isRunning ? plan : ended)
                .putAllAgreed(values)
                .setJournalGeneration(isRunning ? journal.generation() : 0)
                .build();
        try {
            if (!next.equals(saved)) {
                file.write(next);
                saved = next;
            }
        } catch (IOException failure) {
            log.error(
                    "the migration cannot be saved, and may not resume after a restart: {}",
                    PrivateFiles.problem(failure));
        }
    }

    /** The answers of all servers that know this question, this one's first. */
    public List<MoveAnswer> ask(MoveQuestion.Builder question) {
        MovePlan asked = plan;
        question.setVersion(asked.getVersion())
                .setVerdict(verdict)
                .setCopiedAccountsVersion(copied.of(asked.getId()).getVersion());
        if (sharedVersion != asked.getVersion()) {
            question.setPlan(asked);
        }
        List<MemberView> all = members.all();
        String self = all.isEmpty() ? "" : all.get(0).name();
        Map<String, MoveAnswer> answers = new LinkedHashMap<>();
        answers.put(
                self, own.apply(question.build()).setVersion(asked.getVersion()).build());
        Blocking.await(exchange.askOthers(question.build())).byServer().forEach((server, bytes) -> {
            try {
                answers.put(server, MoveAnswer.parseFrom(bytes));
            } catch (InvalidProtocolBufferException malformed) {
                log.warn("the response of {} about the migration cannot be read", server, malformed);
            }
        });
        answers.values().stream().filter(MoveAnswer::hasPlan).forEach(answer -> accept(answer.getPlan()));
        answers.values().forEach(answer -> acceptVerdict(answer.getVerdict()));
        for (MoveAnswer answer : answers.values()) {
            if (copied.accept(plan.getId(), answer.getCopiedAccounts())) {
                save();
            }
        }
        sharedVersion = answers.values().stream().allMatch(answer -> answer.getVersion() == asked.getVersion())
                ? asked.getVersion()
                : 0;
        if (2 * answers.size() > all.size()) {
            isConfirmed = true;
        }
        if (!all.isEmpty()) {
            journal.learn(answers.values().stream()
                    .skip(1)
                    .map(MoveAnswer::getJournal)
                    .toList());
            Set<String> reaching =
                    Maps.filterValues(answers, MoveAnswer::getReachesSource).keySet();
            Set<String> working = Maps.filterEntries(
                            answers,
                            each -> each.getValue().getIsWorking()
                                    || each.getKey().equals(self))
                    .keySet();
            assignment = new WorkAssignment(
                    self,
                    Set.copyOf(reaching.isEmpty() ? working : reaching),
                    (int) all.stream().filter(MemberView::isKnown).count(),
                    (int) all.stream()
                            .filter(each -> !each.isKnown() && each.state() != MemberView.State.ENDED)
                            .count());
        }
        return List.copyOf(answers.values());
    }

    /** Answers another server. */
    public MoveAnswer answer(MoveQuestion question) {
        if (question.hasPlan()) {
            accept(question.getPlan());
        }
        acceptVerdict(question.getVerdict());
        MovePlan known = plan;
        MoveAnswer.Builder answer = own.apply(question).setVersion(known.getVersion());
        answer.setJournal(journal.report()).setVerdict(verdict);
        AccountCopies accounts = copied.of(known.getId());
        if (question.hasCopiedAccountsVersion() && accounts.getVersion() > question.getCopiedAccountsVersion()) {
            answer.setCopiedAccounts(accounts);
        }
        return (known.getVersion() != question.getVersion() && known.getVersion() != 0 ? answer.setPlan(known) : answer)
                .build();
    }
}
