// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.health.probe;

import io.roster.server.client.Client;
import io.roster.server.core.model.HealthCheck;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.CheckFailures;
import io.roster.server.core.state.CheckListener;
import io.roster.server.core.state.CheckedInstance;
import io.roster.server.core.state.Registration;
import io.roster.server.core.state.RegistryShard;
import io.roster.server.health.heartbeat.HealthCheckTaskInterceptWrapper;
import io.roster.server.health.probe.NetworkLossDetector.Contact;
import io.roster.server.health.probe.ProbeResult.Outcome;
import io.roster.server.health.probe.Prober.Closing;
import io.roster.server.loop.EventLoop;
import io.roster.server.outcome.Ack;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The health checks of one shard's instances: when each begins, and with which result it ends. Confined to the shard's loop.
 *
 * <pre>
 *   timer -> interceptors -> budget -> connection -> history -> checkers -> (other server confirms) -> command
 * </pre>
 */
final class ShardChecks implements CheckListener {

    /** A check that begins later than this is counted as late. */
    private static final long LATE_MS = 500;

    /** When a check is tried again for which too many connections were open. */
    private static final long BUSY_MS = 50;

    /** The part of the interval by which two checks may be further apart or closer. */
    private static final double JITTER = 0.1;

    /** Instances looked through in one slice after the settings of their service have changed. */
    private static final int SLICE = 2_000;

    private final RegistryShard shard;
    private final EventLoop loop;
    private final CheckTimer timer;
    private final CheckContext context;
    private final HealthCheckTaskInterceptWrapper wrapper;
    private final Consumer<Registration> registered;
    private final Predicate<InstanceKey> canCheck;
    private final RandomGenerator random;
    private final HealthUpdater health;
    private final Map<ServiceName, Map<InstanceKey, ProbeTarget>> targets = new HashMap<>();

    /** Services whose settings have changed since their instances were last looked through. */
    private final Set<ServiceName> configured = new LinkedHashSet<>();

    private final AtomicInteger count = new AtomicInteger();

    /**
     * @param wrapper decides which checks run
     * @param canCheck whether checks are on, and may connect to an address
     * @param registered gets each registration, too
     */
    ShardChecks(
            RegistryShard shard,
            CheckContext context,
            HealthCheckTaskInterceptWrapper wrapper,
            Predicate<InstanceKey> canCheck,
            Consumer<Registration> registered,
            RandomGenerator random) {
        this.shard = shard;
        this.loop = shard.loop();
        this.timer = new CheckTimer(loop);
        this.context = context;
        this.health = new HealthUpdater(shard, context);
        this.wrapper = wrapper;
        this.canCheck = canCheck;
        this.registered = registered;
        this.random = random;
    }

    EventLoop loop() {
        return loop;
    }

    /** How many instances have a health check. Any thread. */
    int count() {
        return count.get();
    }

    @Override
    public void onRegistered(Registration claim) {
        if (claim.mayHaveCheck() || claim.isFailing()) {
            plan(claim.service(), claim.instance().key());
        }
        registered.accept(claim);
    }

    @Override
    public void onRemoved(Registration claim) {
        ProbeTarget target = targets.isEmpty()
                ? null
                : find(claim.service(), claim.instance().key());
        if (target != null) {
            // The target refers to the registration, and its next check may be an hour away.
            loop.execute(() -> {
                if (!target.isRemoved) {
                    checked(target);
                }
            });
        }
    }

    @Override
    public boolean awaitFirstCheck(CheckedInstance instance) {
        ServiceName service = instance.claim().service();
        InstanceKey key = instance.claim().instance().key();
        HealthCheck check = instance.check();
        if (!check.startsUnhealthy() || !check.isSome() || !canCheck.test(key)) {
            return false;
        }
        ProbeTarget predecessor = find(service, key);
        if (predecessor != null) {
            remove(predecessor);
        }
        ProbeTarget target = add(service, key);
        target.awaitsFirstPass = true;
        target.check(instance);
        schedule(target, 0);
        return true;
    }

    @Override
    public void onConfigured(ServiceName service) {
        if (configured.isEmpty()) {
            loop.execute(this::planConfigured);
        }
        configured.add(service);
    }

    private void planConfigured() {
        List<Runnable> plans = new ArrayList<>();
        for (ServiceName service : configured) {
            shard.keys(service).forEach(key -> plans.add(() -> plan(service, key)));
        }
        configured.clear();
        loop.forEachInSlices(plans.iterator(), SLICE, Runnable::run, () -> {});
    }

    /** Plans the next check of an instance if it has one and none is planned, or if it has another check now. */
    private void plan(ServiceName service, InstanceKey key) {
        ProbeTarget target = find(service, key);
        HealthCheck before = target == null ? HealthCheck.NONE : target.check();
        CheckedInstance instance = shard.checked(service, key);
        if (instance == null) {
            return;
        }
        HealthCheck check = target == null ? instance.check() : target.check(instance);
        if (!check.isSome()) {
            if (target != null) {
                remove(target);
            }
            if (instance.claim().isFailing()) {
                // The failure is from an earlier check, registration or run.
                loop.execute(() -> clearFailure(shard.checked(service, key)));
            }
            return;
        }
        if (target == null) {
            target = add(service, key);
            target.check(instance);
            // Results are not in the Raft log, so a crash or a restore can bring the instance back without its own.
            target.isUnproven =
                    check.startsUnhealthy() && instance.claim().instance().isPersistent();
        }
        if (!check.equals(before)) {
            target.history.clear();
            if (!target.isRunning) {
                // Checks of instances that were registered together do not begin together.
                schedule(target, target.isUnproven ? 0 : (long) (random.nextDouble() * check.intervalMs()));
            }
        }
    }

    private ProbeTarget add(ServiceName service, InstanceKey key) {
        ProbeTarget target = new ProbeTarget(service, key, loop.nowMs());
        targets.computeIfAbsent(service, name -> new HashMap<>(4)).put(key, target);
        count.incrementAndGet();
        return target;
    }

    private @Nullable ProbeTarget find(ServiceName service, InstanceKey key) {
        Map<InstanceKey, ProbeTarget> ofService = targets.get(service);
        return ofService == null ? null : ofService.get(key);
    }

    private void schedule(ProbeTarget target, long delayMs) {
        target.cancel();
        target.plannedMs = loop.nowMs() + delayMs;
        target.timer = timer.after(delayMs, () -> begin(target));
    }

    private void scheduleNext(ProbeTarget target) {
        double factor = 1 + JITTER * (2 * random.nextDouble() - 1);
        long sinceStartMs = loop.nowMs() - target.plannedMs;
        schedule(target, Math.max(0, (long) (target.check().intervalMs() * factor) - sinceStartMs));
    }

    private void begin(ProbeTarget target) {
        target.timer = null;
        CheckedInstance instance = checked(target);
        if (instance == null) {
            return;
        }
        health.keepShared(target, instance.claim());
        wrapper.run(new ProbeTask(this, target, instance, loop.nowMs()));
        if (target.timer == null && !target.isRunning && !target.isRemoved) {
            // The check has failed because of an error of the server, which is in the log.
            scheduleNext(target);
        }
    }

    /** The instance as it is now. If it has no health check any more, the target is removed, and the result is null. */
    private @Nullable CheckedInstance checked(ProbeTarget target) {
        CheckedInstance instance = shard.checked(target.service, target.key);
        if (instance != null && target.check(instance).isSome()) {
            target.awaitsFirstPass &= instance.claim().isFailing();
            return instance;
        }
        remove(target);
        clearFailure(instance);
        return null;
    }

    /** Nothing else would make an instance without a check healthy again. */
    private void clearFailure(@Nullable CheckedInstance instance) {
        if (instance != null
                && instance.claim().isFailing()
                && !instance.claim().isRemote()
                && !instance.check().isSome()) {
            shard.setCheckResult(instance.claim(), false, Ack.ignored());
        }
    }

    /** The persistent instances whose checks fail. */
    List<CheckFailures.Failure> persistentFailures() {
        return targets.values().stream()
                .flatMap(ofService -> ofService.values().stream())
                .filter(target -> shard.claims(target.service, target.key).stream()
                        .anyMatch(claim -> claim.isFailing() && claim.instance().isPersistent()))
                .map(target -> new CheckFailures.Failure(target.service, target.key))
                .toList();
    }

    private void remove(ProbeTarget target) {
        target.cancel();
        target.isRemoved = true;
        Map<InstanceKey, ProbeTarget> ofService = targets.get(target.service);
        if (ofService != null && ofService.remove(target.key, target)) {
            count.decrementAndGet();
            if (ofService.isEmpty()) {
                targets.remove(target.service);
            }
        }
        contact(target, Contact.NONE);
    }

    /** An interceptor has skipped a check. */
    void skip(ProbeTarget target, String reason) {
        target.skipped = reason;
        contact(target, Contact.NONE);
        scheduleNext(target);
    }

    /** See {@link ActiveChecks#onShared}. */
    void onShared(ServiceName service, InstanceKey key, boolean isFailing) {
        ProbeTarget target = find(service, key);
        CheckedInstance instance = shard.checked(service, key);
        if (target != null && instance != null && instance.claim().instance().isPersistent()) {
            target.sharedMs = loop.nowMs();
            shard.setCheckResult(instance.claim(), isFailing, Ack.ignored());
        }
    }

    /** Connects to an instance as soon as the budget allows. */
    void connect(ProbeTarget target) {
        long delayMs = context.budget().reserve(loop.nowMs());
        if (delayMs > 0) {
            target.timer = timer.after(delayMs, () -> open(target));
        } else {
            open(target);
        }
    }

    private void open(ProbeTarget target) {
        target.timer = null;
        if (!context.budget().open()) {
            target.timer = timer.after(BUSY_MS, () -> open(target));
            return;
        }
        long lateMs = loop.nowMs() - target.plannedMs;
        if (lateMs > LATE_MS) {
            context.counters().late().increment();
            // The next one is due one interval after this one.
            target.plannedMs = loop.nowMs();
        }
        HealthCheck check = target.check();
        CheckedInstance instance = shard.checked(target.service, target.key);
        target.probed = instance == null ? null : instance.claim().client();
        target.isRunning = true;
        context.probe(target.key.ip(), check.portOf(target.key), check, Closing.RESET, result -> {
            context.budget().close();
            loop.run(() -> onResult(target, check, result));
        });
    }

    private void onResult(ProbeTarget target, HealthCheck check, ProbeResult result) {
        target.isRunning = false;
        target.last = result;
        target.lastMs = loop.nowMs();
        target.skipped = "";
        Client probed = target.probed;
        target.probed = null;
        CheckedInstance instance = target.isRemoved ? null : checked(target);
        if (instance == null) {
            return;
        }
        scheduleNext(target);
        if (!instance.claim().client().equals(probed)) {
            // Another client has registered the instance since the check began: the result is about another program.
            target.history.clear();
            return;
        }
        if (result.outcome() == Outcome.NOT_RUN || !check.equals(target.check())) {
            return;
        }
        target.isUnproven &= result.outcome() != Outcome.PASSED;
        target.history.add(result.outcome() == Outcome.PASSED);
        if (result.outcome() != Outcome.NO_ANSWER) {
            contact(target, Contact.ANSWERING);
        } else if (target.contact == Contact.ANSWERING) {
            contact(target, Contact.SILENT);
        }
        health.judge(target, instance, result);
    }

    private void contact(ProbeTarget target, Contact now) {
        if (target.contact != now) {
            context.networkLoss().onChange(target.service, target.contact, now, loop.nowMs());
            target.contact = now;
        }
    }

    /** The health checks of a service, sorted by instance. */
    List<CheckView> views(ServiceName service) {
        List<CheckView> views = new ArrayList<>();
        new TreeMap<>(targets.getOrDefault(service, Map.of())).forEach((key, target) -> {
            CheckedInstance instance = shard.checked(service, key);
            // A check that was switched off is dropped a moment later.
            if (instance != null && target.check().isSome()) {
                long nowMs = loop.nowMs();
                views.add(new CheckView(
                        key,
                        target.check(),
                        instance.isHealthy(),
                        target.last,
                        target.last == null ? 0 : nowMs - target.lastMs,
                        nowMs - target.sinceMs,
                        Math.max(0, target.plannedMs - nowMs),
                        instance.claim().instance().isPersistent()
                                ? context.peers().responsible(service, key)
                                : "",
                        target.skipped));
            }
        });
        return views;
    }
}
