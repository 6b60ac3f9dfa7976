// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.rollout;

import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.Multiset;
import io.roster.server.admin.api.Sentences;
import io.roster.server.admin.api.ServerState;
import io.roster.server.admin.configs.SecretChecks;
import io.roster.server.admin.rollout.Observation.Listener;
import io.roster.server.cluster.member.Members;
import io.roster.server.config.ConfigCommand;
import io.roster.server.config.ConfigEntry;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigStore;
import io.roster.server.config.Delivery;
import io.roster.server.config.ListenerIdentity;
import io.roster.server.config.Rollout;
import io.roster.server.config.Rollout.Outcome;
import io.roster.server.config.Rollout.Progress;
import io.roster.server.core.state.Registry;
import io.roster.server.outcome.Futures;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.audit.AuditLog;
import io.roster.server.security.audit.AuditTargets;
import io.roster.server.text.Sentence;
import io.roster.server.worker.Lane;
import io.roster.server.worker.Purpose;
import io.roster.server.worker.Workers;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the running rollouts periodically and stores the verdicts. Every member does so; updates are compare-and-set,
 * so each takes effect once. Its timer exists only while a rollout runs. Thread: any.
 */
public final class RolloutChecks implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(RolloutChecks.class);

    private static final long INTERVAL_MS = 500;

    /** A longer delay of a check, such as a process pause, was not observed and does not count. */
    private static final long MAX_DELAY_MS = 5_000;

    /** Only its timer adds a task, and only after the round before. */
    private static final Purpose ROUNDS = new Purpose("rollout-checks", "checks", 1, 0);

    private final ConfigStore store;
    private final SecretChecks secretChecks;
    private final Registry registry;
    private final Members members;
    private final AuditLog audit;
    private final Supplier<ServerState> state;
    private final Lane lane;
    private final Observer observer;
    private final Prometheus prometheus;
    private final Map<ConfigKey, Check> last = new ConcurrentHashMap<>();
    private final Map<RolloutId, QueryResults> queries = new ConcurrentHashMap<>();
    private final Map<RolloutId, Boolean> sealed = new ConcurrentHashMap<>();
    private final Multiset<Outcome.Kind> outcomes = ConcurrentHashMultiset.create();
    private final AtomicBoolean isChecking = new AtomicBoolean();
    private volatile boolean isClosed;

    private record RolloutId(ConfigKey key, long revision) {

        static RolloutId of(ConfigEntry entry) {
            return new RolloutId(
                    entry.key(), Objects.requireNonNull(entry.lastRollout()).revision());
        }
    }

    /**
     * One check of a rollout.
     *
     * @param reason what the rollout waits for besides the time
     * @param clients those that listen
     * @param deliveries one for each listener
     * @param atMs on the registry's clock
     */
    record Check(
            Verdict verdict, Sentence reason, Set<ListenerIdentity> clients, List<Delivery> deliveries, long atMs) {

        /** How many listeners have the content in a state. */
        int count(Predicate<Delivery.State> state) {
            return (int) deliveries.stream()
                    .filter(each -> each.revision() == verdict.timers().revision() && state.test(each.state()))
                    .count();
        }
    }

    public RolloutChecks(
            ConfigStore store,
            SecretChecks secretChecks,
            Observer observer,
            Prometheus prometheus,
            Registry registry,
            Members members,
            AuditLog audit,
            Supplier<ServerState> state,
            Workers workers) {
        this.store = store;
        this.secretChecks = secretChecks;
        this.registry = registry;
        this.members = members;
        this.audit = audit;
        this.state = state;
        this.lane = workers.open(ROUNDS);
        this.observer = observer;
        this.prometheus = prometheus;
        store.listen(key -> start());
        start();
    }

    /** The last check of a running rollout; null before the first one. */
    @Nullable
    Check last(ConfigKey key, Rollout rollout) {
        Check check = last.get(key);
        return check != null && check.verdict().timers().revision() == rollout.revision() ? check : null;
    }

    /** @param entry has the running rollout; null before any client has its content */
    Circumstances circumstances(@Nullable ConfigEntry entry) {
        boolean isSealed = entry != null
                && sealed.computeIfAbsent(
                        RolloutId.of(entry),
                        first -> secretChecks.needsKeys(
                                entry.key(),
                                Objects.requireNonNull(entry.lastRollout()).version()));
        return new Circumstances(isSealed, registry.clock().rising().nowMs());
    }

    /** Gives a new rollout a status until its first check. */
    void onStarted(ConfigKey key, Rollout rollout, Observation seen) {
        Verdict verdict = Judge.check(
                rollout,
                seen,
                rollout.criteria().failIf().isEmpty() ? Analysis.PASSED : QueryResults.AWAITED,
                Verdict.Timers.NONE,
                0,
                circumstances(null));
        remember(key, verdict, rollout.progress().places().isEmpty() ? verdict.reason() : Sentence.EMPTY, seen);
    }

    /** How many rollouts the checks of this server have ended in this way since its start. */
    int ended(Outcome.Kind kind) {
        return outcomes.count(kind);
    }

    /** The rollouts continue on other members, or after the next start. */
    @Override
    public void close() {
        isClosed = true;
    }

    private void start() {
        if (!isChecking.get() && hasWork() && isChecking.compareAndSet(false, true)) {
            scheduleRound();
        }
    }

    private boolean hasWork() {
        return !isClosed && !store.configs().rollingOut().isEmpty();
    }

    private void scheduleRound() {
        var unused = lane.after(Math.max(INTERVAL_MS, observer.pauseMs()), this::runRound);
    }

    private void runRound() {
        try {
            checkAll();
        } finally {
            if (hasWork()) {
                scheduleRound();
            } else {
                last.clear();
                queries.clear();
                sealed.clear();
                isChecking.set(false);
                // A rollout may have started since the test above.
                start();
            }
        }
    }

    private void checkAll() {
        List<ConfigEntry> running = store.configs().rollingOut();
        last.keySet().retainAll(running.stream().map(ConfigEntry::key).collect(Collectors.toSet()));
        Set<RolloutId> ids = running.stream().map(RolloutId::of).collect(Collectors.toSet());
        queries.keySet().retainAll(ids);
        sealed.keySet().retainAll(ids);
        // All questions are sent first, so a frozen member delays the round only once.
        List<CompletableFuture<Observation>> observations = running.stream()
                .map(entry -> CompletableFuture.completedFuture(entry.key()).thenCompose(observer::observe))
                .toList();
        for (int index = 0; index < running.size() && !isClosed; index++) {
            ConfigEntry entry = running.get(index);
            try {
                check(entry, observations.get(index).join());
            } catch (RuntimeException failure) {
                onFailure(entry.key(), Futures.cause(failure));
            }
        }
    }

    private void check(ConfigEntry entry, Observation seen) {
        if (state.get() != ServerState.READY) {
            return;
        }
        ConfigKey key = entry.key();
        Rollout rollout = Objects.requireNonNull(entry.lastRollout());
        Check before = last(key, rollout);
        long elapsedMs =
                before == null ? 0 : Math.min(registry.nowMs() - before.atMs(), observer.pauseMs() + MAX_DELAY_MS);
        // Without a quorum, this member may miss what happens to the clients. Its timers start again afterwards.
        boolean isStale = members.readIndex().mayBeStale();
        Verdict verdict = withAnalysis(
                entry,
                seen,
                analysis -> Judge.check(
                        rollout,
                        seen,
                        analysis,
                        before == null || isStale
                                ? Verdict.Timers.NONE
                                : before.verdict().timers(),
                        elapsedMs,
                        circumstances(entry)));
        remember(key, verdict, verdict.reason(), seen);
        if (entry.unconvertedRollout() != null) {
            // The verdict has chosen the clients that have the content.
            if (seen.silent().isEmpty() && seen.unsettled().isEmpty()) {
                store.execute(new ConfigCommand.MigrateRollout(key, rollout.revision(), verdict.progress()))
                        .join();
                log.info("the rollout of {} is migrated", key);
            }
        } else if (verdict.changes(rollout)) {
            store(key, rollout, verdict);
        }
    }

    /** Judges with the results so far. The next query follows the verdict, which says whether it covers the step. */
    private Verdict withAnalysis(ConfigEntry entry, Observation seen, Function<Analysis, Verdict> judge) {
        Rollout rollout = Objects.requireNonNull(entry.lastRollout());
        if (rollout.criteria().failIf().isEmpty()) {
            return judge.apply(Analysis.PASSED);
        }
        if (!prometheus.isSet()) {
            return judge.apply(Prometheus.NOT_SET);
        }
        QueryResults results = queries.computeIfAbsent(RolloutId.of(entry), first -> new QueryResults(prometheus::ask));
        Query query = Query.of(
                rollout.criteria().failIf(),
                Query.scraped(rollout, registry.clock().rising().nowMs()),
                seen);
        int step = rollout.progress().step();
        long nowMs = registry.nowMs();
        Verdict verdict = judge.apply(results.analysis(query, step, nowMs, observer.pauseMs()));
        if (verdict.outcome() == null) {
            results.onChecked(query, step, verdict.healthyMs() >= rollout.step().timeMs(), nowMs);
        }
        return verdict;
    }

    private void store(ConfigKey key, Rollout rollout, Verdict verdict) {
        Outcome outcome = verdict.outcome();
        if (outcome != null && outcome.kind() == Outcome.Kind.PROMOTED) {
            secretChecks.checkReadable(key, rollout.version());
        }
        // The history shows the time of day.
        Outcome dated = outcome == null ? null : outcome.at(registry.clock().wallClockMs());
        store.execute(new ConfigCommand.UpdateRollout(key, rollout, verdict.progress(), dated))
                .join();
        if (outcome != null) {
            outcomes.add(outcome.kind());
        }
        logChange(key, rollout, verdict);
    }

    private void remember(ConfigKey key, Verdict verdict, Sentence reason, Observation seen) {
        last.put(
                key,
                new Check(
                        verdict,
                        reason,
                        seen.listeners().stream().map(Listener::client).collect(Collectors.toSet()),
                        seen.listeners().stream().map(Listener::delivery).toList(),
                        registry.nowMs()));
    }

    private void logChange(ConfigKey key, Rollout rollout, Verdict verdict) {
        Outcome outcome = verdict.outcome();
        Progress next = verdict.progress();
        if (outcome != null && outcome.kind() == Outcome.Kind.PROMOTED) {
            // The promotion has published the content as a new revision.
            audit(
                    "PromoteRollout",
                    key,
                    Objects.requireNonNull(store.configs().find(key)).currentRevision());
            log.info("the rollout of {} is promoted: {}", key, outcome.text());
        } else if (outcome != null) {
            audit("RollBackRollout", key, rollout.revision());
            log.warn("the rollout of {} is rolled back {}", key, outcome.text());
        } else if (next.step() > rollout.progress().step()) {
            audit("AdvanceRollout", key, rollout.revision());
            log.info(
                    "the rollout of {} advances to {} %, with at most {} clients",
                    key, rollout.steps().all().get(next.step()).percent(), next.quota());
        }
    }

    /** Omits the reason, in which a client may quote the content. */
    private void audit(String action, ConfigKey key, long revision) {
        audit.changedByServer(action, key.toString(), List.of(AuditTargets.revision(revision)));
    }

    private void onFailure(ConfigKey key, Throwable failure) {
        if (!(failure instanceof RegistryException rejection)) {
            log.error("the rollout of {} cannot be checked", key, failure);
        } else if (rejection.code() == RegistryException.Code.ABORTED) {
            // Another member or an operator was first. The next check sees the result.
            return;
        }
        last.computeIfPresent(
                key,
                (same, check) -> new Check(
                        check.verdict(), Sentences.of(failure), check.clients(), check.deliveries(), check.atMs()));
    }
}
