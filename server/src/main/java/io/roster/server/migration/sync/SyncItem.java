// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.migration.sync;

import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.roster.proto.cluster.v1.PendingChange;
import io.roster.proto.v1.ResolveHeldChangesRequest.Decision;
import io.roster.proto.v1.ResolveHeldChangesResponse;
import io.roster.server.admin.api.Sentences;
import io.roster.server.migration.journal.ChangeJournal;
import io.roster.server.migration.plan.SyncedDigests;
import io.roster.server.migration.source.Source;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.CommonText;
import io.roster.server.text.MigrationText;
import io.roster.server.text.Sentence;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Something that the migration keeps equal on both sides. It is compared whenever one side reports a change, and from time to
 * time. Thread: any; its state belongs to the running step, see {@link #inTurn}.
 */
public abstract class SyncItem {
    private static final Logger log = LoggerFactory.getLogger(SyncItem.class);

    /** A younger difference is a change on its way. */
    private static final long ON_ITS_WAY_MS = 3_000;

    private static final long FIRST_RETRY_MS = 1_000;
    private static final int MAX_DIFFERENCES = 20;
    private static final Sentence WAITING = MigrationText.NOT_COMPARED.of();

    final Synchronizer synchronizer;
    final ChangeJournal journal;
    final ObservedEvidence observations;
    final HeldChangeSet holds = new HeldChangeSet();
    private final Executor threads;
    private final AtomicBoolean isRequested = new AtomicBoolean();

    /** Completes when all steps until now have ended. */
    private final AtomicReference<CompletableFuture<Void>> lastStep =
            new AtomicReference<>(CompletableFuture.completedFuture(null));

    /** Since when each difference has existed. */
    private volatile Map<Sentence, Long> differences;

    /** Until then, a difference that the first comparison has found may still be on its way. */
    private volatile long firstUntilMs;

    /** Since when each fault has existed. Unlike the differences, they stay until a complete comparison lacks them. */
    private volatile Map<Sentence, Long> faults = Map.of();

    private volatile long dueMs;
    private volatile boolean isEnded;
    private volatile boolean isCompared;
    private long retryMs = FIRST_RETRY_MS;

    SyncItem(Synchronizer synchronizer, ChangeJournal journal, Executor threads) {
        this.journal = journal;
        this.synchronizer = synchronizer;
        this.observations = new ObservedEvidence(synchronizer);
        this.threads = threads;
        this.differences = Map.of(WAITING, synchronizer.nowMs());
    }

    abstract String namespace();

    /** Its kind and name, for people. */
    abstract Sentence subject();

    /** The time between two comparisons without a reason. */
    abstract long periodMs();

    /** Changes what differs, as far as it can. Returns the differences that remain, as sentences. */
    abstract List<Sentence> sync(Source source) throws IOException;

    /** Runs in place of {@link #sync} while the source cannot be reached. */
    void syncAlone() {}

    /** Compares it soon. Does not block. */
    final void request() {
        if (!isEnded && isRequested.compareAndSet(false, true)) {
            // A running step may wait long, and no second thread should wait with it.
            var unused = Objects.requireNonNull(lastStep.get())
                    .thenRunAsync(
                            () -> {
                                var unusedResult = run();
                            },
                            threads);
        }
    }

    /**
     * Runs a step after all earlier ones: on this thread if they have ended, else on the thread that ends the last one.
     * A step waits for the source and for the Raft log, so it holds no lock.
     */
    final <T> CompletableFuture<T> inTurn(Supplier<T> step) {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        CompletableFuture<T> result = new CompletableFuture<>();
        var unused = lastStep.getAndSet(ended).thenApply(earlier -> step.get()).whenComplete((value, failure) -> {
            if (failure == null) {
                result.complete(value);
            } else {
                log.error("synchronization of {} failed", subject(), failure);
                result.completeExceptionally(failure);
            }
            ended.complete(null);
        });
        return result;
    }

    /** The same for a step without a result. */
    final CompletableFuture<?> runInTurn(Runnable step) {
        return inTurn(() -> {
            step.run();
            return this;
        });
    }

    /** The last comparison says nothing any more. */
    final void forgetResult() {
        isCompared = false;
        differences = Map.of(WAITING, synchronizer.nowMs());
    }

    /** Requests a comparison if its time has come. */
    void tick(long nowMs) {
        if (nowMs >= dueMs) {
            request();
        }
    }

    /** The next comparison comes at the latest after this time. Only for the running step. */
    final void again(long afterMs) {
        dueMs = Math.min(dueMs, synchronizer.nowMs() + afterMs);
    }

    /** It is compared no more. */
    final void end() {
        isEnded = true;
    }

    final boolean isEnded() {
        return isEnded;
    }

    /** Whether the last comparison was complete, so that its held changes are known. */
    final boolean isCompared() {
        return isCompared;
    }

    /** Compares it now, and carries out a decision for those of the changes that are still held. */
    final CompletableFuture<ResolveHeldChangesResponse> resolve(Decision decision, Set<String> ids) {
        return inTurn(() -> resolveNow(decision, ids));
    }

    private ResolveHeldChangesResponse resolveNow(Decision decision, Set<String> ids) {
        ResolveHeldChangesResponse.Builder results = ResolveHeldChangesResponse.newBuilder();
        compare(new HeldChangeSet.Resolution(decision, ids, results));
        if (!isCompared) {
            String problem = synchronizer.problem().isEmpty()
                    ? String.join("; ", differences.keySet())
                    : synchronizer.problem().text();
            ids.forEach(id -> results.putFailures(id, problem));
            results.getResolvedList().forEach(each -> results.removeFailures(each.getId()));
        } else if (results.getResolvedCount() > 0) {
            // Until a kept value is read back, a user's rollback of it would look like the same loss.
            compare(null);
        }
        return results.build();
    }

    /** Compares it now. */
    final CompletableFuture<?> run() {
        return runInTurn(() -> {
            isRequested.set(false);
            compare(null);
        });
    }

    private void compare(HeldChangeSet.@Nullable Resolution resolution) {
        if (isEnded || synchronizer.isClosed()) {
            return;
        }
        // Items that began together spread out.
        dueMs = synchronizer.nowMs() + ThreadLocalRandom.current().nextLong(periodMs() / 2, periodMs());
        Source source = synchronizer.source();
        try {
            if (source == null) {
                forgetResult();
                syncAlone();
                again(SyncedDigests.SHOWN_WITHIN_MS);
            } else {
                observations.begin(source);
                holds.begin(resolution);
                List<Sentence> found = sync(source);
                observations.end();
                holds.end();
                report(found);
                recordFaults(differsOnPurpose() ? Set.of() : differences.keySet());
                isCompared = true;
            }
        } catch (IOException | RegistryException failure) {
            isCompared = false;
            report(List.of(Sentences.of(failure)));
            recordFaults(Sets.union(faults.keySet(), differences.keySet()));
        } catch (RuntimeException failure) {
            log.error("synchronization of {} failed", subject(), failure);
            isCompared = false;
            report(List.of(RegistryException.serverFailed().sentence()));
            recordFaults(Sets.union(faults.keySet(), differences.keySet()));
        }
    }

    private void recordFaults(Set<Sentence> present) {
        Map<Sentence, Long> before = faults;
        faults = Maps.toMap(
                Iterables.limit(present, MAX_DIFFERENCES), each -> before.getOrDefault(each, synchronizer.nowMs()));
    }

    private void report(List<Sentence> found) {
        Map<Sentence, Long> before = differences;
        Map<Sentence, Long> next = new LinkedHashMap<>();
        found.stream()
                .limit(MAX_DIFFERENCES)
                .map(Sentence::shown)
                .forEach(each -> next.put(each, before.getOrDefault(each, synchronizer.nowMs())));
        if (next.isEmpty()) {
            firstUntilMs = 0;
        } else if (before.containsKey(WAITING)) {
            firstUntilMs = synchronizer.nowMs() + ON_ITS_WAY_MS;
        }
        differences = next;
        boolean isSame = !next.isEmpty() && next.keySet().equals(before.keySet());
        retryMs = isSame ? Math.min(2 * retryMs, periodMs()) : FIRST_RETRY_MS;
        if (!next.isEmpty()) {
            again(retryMs);
        }
    }

    final boolean isWaiting(long nowMs) {
        return differences.containsKey(WAITING)
                || (nowMs < firstUntilMs && holds.all().isEmpty());
    }

    /** Whether it is equal, or has a difference that the status shows. */
    final boolean hasResult(long nowMs) {
        return isEnded || differences.isEmpty() || differences(nowMs).findAny().isPresent();
    }

    /** The differences that are no changes on their way. */
    final Stream<Sentence> differences(long nowMs) {
        return differences.entrySet().stream()
                .filter(each ->
                        nowMs - each.getValue() >= ON_ITS_WAY_MS || !holds.all().isEmpty())
                .map(Map.Entry::getKey);
    }

    /** Whether two sites may have the differences of the last complete comparison on purpose. */
    boolean differsOnPurpose() {
        return false;
    }

    /** The other differences that have existed since a time. */
    final Stream<Sentence> faultsSince(long sinceMs) {
        return faults.entrySet().stream()
                .filter(each -> each.getValue() <= sinceMs)
                .map(Map.Entry::getKey);
    }

    /** Whether a difference means that Roster may lack data of the source. */
    boolean lacksData(long nowMs) {
        return !isWaiting(nowMs) && differences(nowMs).findAny().isPresent();
    }

    /** A change of one side. */
    @FunctionalInterface
    public interface Write {
        void run() throws IOException;
    }

    /** Makes a change; its refusal becomes a difference, and the other changes go on. */
    static boolean attempt(Sentence what, List<Sentence> differences, Write write) throws IOException {
        try {
            write.run();
            return true;
        } catch (RegistryException refusal) {
            differences.add(CommonText.DETAIL.of(what, refusal.sentence()));
            return false;
        }
    }

    /**
     * Forgets a value that neither side has, unless a write of it may still show up in the source.
     *
     * @return whether it is forgotten
     */
    final boolean forgetAbsent(String id, @Nullable PendingChange change) {
        synchronizer.agreed().decide(id, SyncedDigests.ABSENT, SyncedDigests.ABSENT, synchronizer.nowMs());
        if (synchronizer.agreed().isSent(id)) {
            again(FIRST_RETRY_MS);
            return false;
        }
        settle(change);
        return true;
    }

    /** A change need not go to the source. */
    final void settle(@Nullable PendingChange change) {
        if (change != null) {
            journal.settle(change);
        }
    }

    /** Wraps a background task. A rejection is expected there, for example without a quorum, and is no error. */
    public static Runnable logged(Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (RegistryException refusal) {
                log.debug("a step of the migration was rejected: {}", refusal.text());
            } catch (RuntimeException failure) {
                log.error("a step of the migration failed", failure);
            }
        };
    }
}
