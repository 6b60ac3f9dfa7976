// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.rollout;

import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.Multiset;
import io.roster.server.admin.configs.ConfigPermissions.Permit;
import io.roster.server.admin.configs.ConfigPublisher;
import io.roster.server.admin.configs.SecretChecks;
import io.roster.server.config.ConfigChange;
import io.roster.server.config.ConfigCommand;
import io.roster.server.config.ConfigEntry;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigStore;
import io.roster.server.config.Delivery;
import io.roster.server.config.GrayVersion;
import io.roster.server.config.Rollout;
import io.roster.server.config.Rollout.Exclusion;
import io.roster.server.config.Rollout.Outcome;
import io.roster.server.config.Rollout.Progress;
import io.roster.server.config.Steps;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.principal.Caller;
import io.roster.server.text.RolloutText;
import io.roster.server.text.Sentence;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * What operators do with canary rollouts. The callers are authorized already. Thread: any but an event loop; methods
 * wait for their effect.
 */
public final class Rollouts {

    /** An operator's change may meet the updates of the members. */
    private static final int ATTEMPTS = 10;

    private final ConfigStore store;
    private final SecretChecks secretChecks;
    private final ConfigPublisher publisher;
    private final Observer observer;
    private final Prometheus prometheus;
    private final RolloutChecks checks;
    private final Multiset<Outcome.Kind> endedByOperators = ConcurrentHashMultiset.create();

    public Rollouts(
            ConfigStore store,
            SecretChecks secretChecks,
            ConfigPublisher publisher,
            Observer observer,
            Prometheus prometheus,
            RolloutChecks checks) {
        this.store = store;
        this.secretChecks = secretChecks;
        this.publisher = publisher;
        this.observer = observer;
        this.prometheus = prometheus;
        this.checks = checks;
    }

    /**
     * Starts a rollout, and records that in the audit log. FAILED_PRECONDITION if clients listen and none fits the
     * first step, or if the query does not pass before any client has the content.
     *
     * @param publish the checked content, without a gray version
     */
    public RolloutStatus start(
            Permit permit,
            ConfigCommand.Publish publish,
            Steps steps,
            Rollout.Criteria criteria,
            List<Exclusion> excluded,
            long requestKey) {
        ConfigKey key = publish.key();
        Observation seen = observer.observe(key).join();
        Progress first = CanarySelection.first(steps, excluded, seen, checks.circumstances(null));
        ConfigEntry entry = store.configs().find(key);
        // If one runs, the log rejects this start or recognizes a repeated request.
        if (!criteria.failIf().isEmpty() && (entry == null || !entry.isRollingOut())) {
            tryQuery(Query.of(criteria.failIf(), first, seen), first);
        }
        var start = new ConfigCommand.StartRollout(
                key,
                publish.content(),
                publish.attributes(),
                steps,
                criteria,
                first,
                publish.condition(),
                publish.change());
        publisher.execute(permit, start, requestKey).join();
        checks.onStarted(key, status(key).rollout(), seen);
        return status(key);
    }

    /** The running rollout of a configuration, or its last one. Does not wait. */
    public RolloutStatus status(ConfigKey key) {
        return Optional.ofNullable(store.configs().find(key))
                .flatMap(this::statusOf)
                .orElseThrow(() -> RegistryException.notFound(RolloutText.NO_ROLLOUT_YET.of(key)));
    }

    /** The running or last rollouts of some configurations, sorted by key. */
    public List<RolloutStatus> list(Predicate<ConfigKey> wanted) {
        return store.configs().all().stream()
                .flatMap(entry -> statusOf(entry).stream())
                .filter(status -> wanted.test(status.key()))
                .toList();
    }

    /** The running rollouts, sorted by key. Does not wait. */
    public List<RolloutStatus> running() {
        return store.configs().rollingOut().stream()
                .flatMap(entry -> statusOf(entry).stream())
                .toList();
    }

    /** How many rollouts this server has ended in this way since its start. Applying the log counts nothing. */
    public int ended(Outcome.Kind kind) {
        return checks.ended(kind) + endedByOperators.count(kind);
    }

    /** Stops the step's timer. The chosen clients keep the content, and their failures still roll it back. */
    public RolloutStatus pause(Caller caller, ConfigKey key) {
        ConfigChange pause = publisher.change(caller, RolloutText.PAUSED_BY_OPERATOR.english());
        return update(key, progress -> progress.pause() == null ? progress.withPause(pause) : progress);
    }

    public RolloutStatus resume(ConfigKey key) {
        return update(key, progress -> progress.withPause(null));
    }

    /** Gives clients the stable version until the end, and ignores their failures. Others take their places. */
    public RolloutStatus exclude(ConfigKey key, Exclusion exclusion) {
        return update(
                key,
                progress -> progress.withExclusions(Stream.concat(progress.exclusions().stream(), Stream.of(exclusion))
                        .distinct()
                        .toList()));
    }

    /** Publishes the content for all clients, without the remaining steps. */
    public RolloutStatus promote(Caller caller, ConfigKey key) {
        ConfigChange by = publisher.change(caller, RolloutText.FINISHED_BY_OPERATOR.english());
        RolloutStatus ended = change(key, (entry, rollout) -> {
            secretChecks.checkReadable(key, rollout.version());
            return end(entry, rollout, Outcome.Kind.PROMOTED, by);
        });
        endedByOperators.add(Outcome.Kind.PROMOTED);
        return ended;
    }

    /** Returns all clients to the stable version. */
    public RolloutStatus abort(Caller caller, ConfigKey key) {
        ConfigChange by = publisher.change(caller, RolloutText.STOPPED_BY_OPERATOR.english());
        RolloutStatus ended = change(key, (entry, rollout) -> end(entry, rollout, Outcome.Kind.ABORTED, by));
        endedByOperators.add(Outcome.Kind.ABORTED);
        return ended;
    }

    /** While no client is chosen, only an error counts. */
    private void tryQuery(Query query, Progress first) {
        Analysis result = prometheus.ask(query).join();
        if (result.state() == Analysis.State.ERROR) {
            throw notStarted(result.detail());
        }
        if (query.isBlind() && !first.places().isEmpty()) {
            throw notStarted(RolloutText.QUERY_NAMES_NONE.of());
        }
        if (!query.isBlind() && result.state() == Analysis.State.FAILED) {
            throw notStarted(RolloutText.QUERY_FAILS_ALREADY.of(result.detail()));
        }
    }

    private static RegistryException notStarted(Sentence cause) {
        return RegistryException.precondition(RolloutText.NOT_STARTED.of(cause));
    }

    private Optional<RolloutStatus> statusOf(ConfigEntry entry) {
        return Optional.ofNullable(entry.lastRollout()).map(rollout -> statusOf(entry, rollout));
    }

    private RolloutStatus statusOf(ConfigEntry entry, Rollout rollout) {
        RolloutChecks.Check check = rollout.isRunning() ? checks.last(entry.key(), rollout) : null;
        GrayVersion unconverted = entry.unconvertedRollout();
        Sentence reason = unconverted != null
                ? RolloutText.RUN_BY_OLDER_SERVER.of(unconverted.rule().expression())
                : new RolloutTexts(rollout).status(check == null ? Sentence.EMPTY : check.reason());
        if (check == null) {
            return new RolloutStatus(entry.key(), rollout, reason, List.of(), 0, 0, 0, 0, 0);
        }
        boolean isSameStep =
                check.verdict().progress().step() == rollout.progress().step();
        return new RolloutStatus(
                entry.key(),
                rollout,
                reason,
                check.verdict().overridden(),
                check.deliveries().size(),
                check.count(any -> true),
                check.count(Delivery.State.APPLIED::equals),
                check.count(Delivery.State.NEEDS_RESTART::equals),
                isSameStep ? check.verdict().healthyMs() : 0);
    }

    private RolloutStatus update(ConfigKey key, UnaryOperator<Progress> update) {
        return change(
                key,
                (entry, rollout) ->
                        new ConfigCommand.UpdateRollout(key, rollout, update.apply(rollout.progress()), null));
    }

    private ConfigCommand end(ConfigEntry entry, Rollout rollout, Outcome.Kind kind, ConfigChange by) {
        List<OverriddenProperty> overridden =
                kind == Outcome.Kind.PROMOTED ? statusOf(entry, rollout).overridden() : List.of();
        return new ConfigCommand.UpdateRollout(
                entry.key(),
                rollout,
                OverriddenProperty.keepApplications(overridden, rollout.progress()),
                new RolloutTexts(rollout).byOperator(kind, by, overridden));
    }

    private RolloutStatus change(ConfigKey key, BiFunction<ConfigEntry, Rollout, ConfigCommand> command) {
        for (int attempt = 1; ; attempt++) {
            ConfigEntry entry = store.configs().find(key);
            if (entry == null || !entry.isRollingOut()) {
                throw RegistryException.notFound(RolloutText.NO_ROLLOUT_RUNS.of(key));
            }
            Rollout rollout = entry.runningRollout();
            if (rollout == null) {
                throw RegistryException.precondition(RolloutText.NOT_CONVERTED_YET.of(key));
            }
            try {
                store.execute(command.apply(entry, rollout)).join();
                return status(key);
            } catch (CompletionException failure) {
                if (attempt == ATTEMPTS || !has(failure, RegistryException.Code.ABORTED)) {
                    throw failure;
                }
            }
        }
    }

    private static boolean has(CompletionException failure, RegistryException.Code code) {
        return failure.getCause() instanceof RegistryException rejection && rejection.code() == code;
    }
}
