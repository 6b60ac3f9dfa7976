// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.rollout;

import com.google.common.util.concurrent.Uninterruptibles;
import io.roster.server.admin.configs.ConfigOperations;
import io.roster.server.config.ConfigChange;
import io.roster.server.config.ConfigEntry;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigVersion;
import io.roster.server.config.GrayRule;
import io.roster.server.config.GrayVersion;
import io.roster.server.core.state.Registry;
import io.roster.server.loop.Threads;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.Caller;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The rollouts of configurations. Their thread exists only while one runs. The callers of the methods are authorized already.
 * Thread: any but an event loop; methods wait for their effect.
 */
public final class Rollouts implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(Rollouts.class);

    private static final long CHECK_MS = 500;

    /** Each one asks all servers for its listeners with every check. */
    private static final int MAX_RUNNING = 100;

    /** An operator's end may meet a step of a server. */
    private static final int END_ATTEMPTS = 3;

    private final Registry registry;
    private final ConfigOperations configs;
    private final BooleanSupplier isReady;
    private final Map<ConfigKey, RolloutWatch> running = new ConcurrentHashMap<>();
    private final AtomicBoolean isChecking = new AtomicBoolean();
    private volatile boolean isClosed;

    /** @param isReady false while the server starts or stops: programs are missing then for no fault of theirs */
    public Rollouts(Registry registry, ConfigOperations configs, BooleanSupplier isReady) {
        this.registry = registry;
        this.configs = configs;
        this.isReady = isReady;
        configs.listen(key -> watch(configs.all().find(key)));
        configs.all().all().forEach(this::watch);
    }

    /** Watches the rollout of a configuration if it has one. Does not wait. */
    private void watch(@Nullable ConfigEntry entry) {
        if (entry == null || RolloutWatch.grayOf(entry) == null || running.size() >= MAX_RUNNING) {
            return;
        }
        running.computeIfAbsent(entry.key(), key -> new RolloutWatch(registry, configs, key));
        startChecks();
    }

    private void startChecks() {
        if (!running.isEmpty() && !isClosed && isChecking.compareAndSet(false, true)) {
            Threads.oneEach("roster-rollout").execute(this::checkWhileRunning);
        }
    }

    private void checkWhileRunning() {
        try {
            while (!running.isEmpty() && !isClosed) {
                Uninterruptibles.sleepUninterruptibly(CHECK_MS, TimeUnit.MILLISECONDS);
                running.forEach(this::check);
            }
        } finally {
            isChecking.set(false);
        }
        startChecks();
    }

    private void check(ConfigKey key, RolloutWatch rollout) {
        try {
            if (isReady.getAsBoolean() && !rollout.check()) {
                running.remove(key, rollout);
                // The next one may have begun meanwhile.
                watch(configs.all().find(key));
            }
        } catch (RuntimeException failure) {
            log.error("the rollout of {} cannot be checked", key, failure);
        }
    }

    /**
     * Starts a rollout.
     *
     * @param publish publishes its content as the gray version of the steps, with a rule
     */
    public RolloutStatus start(ConfigKey key, Steps steps, Function<GrayRule, CompletableFuture<?>> publish) {
        if (running.size() >= MAX_RUNNING) {
            throw RegistryException.exhausted("rollouts", MAX_RUNNING, "wait until one has ended");
        }
        // The object of an earlier rollout would remember the failures of that one.
        RolloutWatch rollout = new RolloutWatch(registry, configs, key);
        rollout.start(steps, publish);
        running.put(key, rollout);
        startChecks();
        return status(key);
    }

    /** The running rollout of a configuration, or its last one. */
    public RolloutStatus status(ConfigKey key) {
        ConfigEntry entry = configs.all().find(key);
        GrayVersion gray = RolloutWatch.grayOf(entry);
        if (gray != null) {
            RolloutWatch rollout = running.get(key);
            RolloutStatus seen = rollout == null ? null : rollout.status();
            Steps steps = Objects.requireNonNull(Steps.ofGray(gray.name()));
            int percent = RolloutWatch.percent(gray);
            return seen != null && seen.percent() == percent
                    ? seen
                    : new RolloutStatus(
                            RolloutStatus.State.RUNNING, steps.text(), "", percent, 0, 0, 0, steps.timeMs(percent));
        }
        for (ConfigVersion version : entry == null ? List.<ConfigVersion>of() : entry.history()) {
            Steps steps = version.isRemoval() ? Steps.ofGray(version.gray()) : null;
            if (steps != null) {
                String reason = version.change().message();
                return new RolloutStatus(
                        reason.startsWith(RolloutWatch.FINISHED)
                                ? RolloutStatus.State.FINISHED
                                : RolloutStatus.State.WITHDRAWN,
                        steps.text(),
                        reason.isEmpty() ? "its gray version was removed" : reason,
                        0,
                        0,
                        0,
                        0,
                        0);
            }
        }
        throw RegistryException.notFound("configuration " + key + " has had no rollout");
    }

    /** Publishes the content of the running rollout for all, or withdraws it. */
    public RolloutStatus end(Caller caller, ConfigKey key, boolean isFinished) {
        ConfigChange why = configs.change(caller, (isFinished ? RolloutWatch.FINISHED : "stopped") + " by an operator");
        for (int attempt = 1; ; attempt++) {
            ConfigEntry entry = configs.all().find(key);
            GrayVersion gray = RolloutWatch.grayOf(entry);
            if (entry == null || gray == null) {
                throw RegistryException.notFound("no rollout of " + key + " is running");
            }
            try {
                RolloutWatch.end(configs, entry, gray, isFinished, why);
                return status(key);
            } catch (CompletionException failure) {
                if (attempt == END_ATTEMPTS
                        || !(failure.getCause() instanceof RegistryException refusal)
                        || refusal.code() != RegistryException.Code.ABORTED) {
                    throw failure;
                }
            }
        }
    }

    /** This server watches no more. The rollouts go on with other servers, or after the next start. */
    @Override
    public void close() {
        isClosed = true;
    }
}
