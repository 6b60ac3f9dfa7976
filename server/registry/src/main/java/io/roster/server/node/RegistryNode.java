// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.node;

import io.roster.server.client.Absence;
import io.roster.server.client.Client;
import io.roster.server.client.ClientManager;
import io.roster.server.client.CloseReason;
import io.roster.server.client.EarlierState;
import io.roster.server.client.PauseDetector;
import io.roster.server.client.PrincipalUsages;
import io.roster.server.client.Situation;
import io.roster.server.client.StartupGrace;
import io.roster.server.core.state.ListStates;
import io.roster.server.core.state.Registry;
import io.roster.server.core.state.RegistryShard;
import io.roster.server.health.eviction.MissingClients;
import io.roster.server.health.heartbeat.HealthCheckScheduler;
import io.roster.server.health.probe.ActiveChecks;
import io.roster.server.loop.EventLoop;
import io.roster.server.loop.ServerClock;
import io.roster.server.push.AwaitedPolls;
import io.roster.server.push.Fanout;
import io.roster.server.push.Fanouts;
import io.roster.server.push.PolledServices;
import io.roster.server.push.Propagation;
import io.roster.server.push.ReturningSubscribers;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;

/**
 * The registry without its ports: event loops, registered instances, clients, push and health checks, put together. The
 * server and the tests build the same node; tests give it loops whose clock they control.
 *
 * <pre>
 *   protocols -> Registry (shards) -> Fanouts -> streams
 *       |           ^
 *       '-> ClientManager (releases the registrations of ended clients)
 * </pre>
 *
 * <p>Thread: any.
 */
public final class RegistryNode implements AutoCloseable {

    /** A loop that has run no task for this time is unresponsive; each loop runs one every 500 ms. */
    private static final long MAX_LOOP_PAUSE_MS = 5_000;

    private final List<? extends EventLoop> loops;
    private final NodeSettings settings;
    private final Registry registry;
    private final ClientManager clients;
    private final Fanouts fanouts;
    private final PolledServices polled;
    private final AwaitedPolls awaitedPolls;
    private final ReturningSubscribers returning;
    private final Propagation propagation;
    private final StartupGrace startupGrace;
    private final PauseDetector pauses;
    private final AtomicBoolean healthChecks;
    private final ActiveChecks activeChecks;
    private final MissingClients missing;
    private final List<EventLoop.Timer> timers = new ArrayList<>();
    private volatile boolean isStopping;

    /**
     * @param loops the loops that share the work; the node does not close them
     * @param epoch identifies this run of the server
     * @param refusedConnects how many clients were refused for a rate limit; they will try again
     */
    public RegistryNode(
            List<? extends EventLoop> loops, NodeSettings settings, long epoch, LongSupplier refusedConnects) {
        this.loops = loops;
        this.settings = settings;
        registry = new Registry(loops, settings.limits(), settings.traffic(), epoch);
        pauses = new PauseDetector(loops, settings.pauseGraceMs());
        clients = new ClientManager(
                settings.maxClients(),
                this::release,
                this::onMissing,
                pauses,
                new PrincipalUsages(settings.quota(), registry.budgets()),
                loops.get(0)::nowMs);
        fanouts = new Fanouts(registry, loops);
        healthChecks = new AtomicBoolean(settings.isHealthChecked());
        activeChecks = new ActiveChecks(registry, settings.checks(), () -> healthChecks.get() && !isStopping);
        missing = new MissingClients(
                registry,
                clients,
                activeChecks,
                settings.checks().rule(),
                () -> startupGrace().isEndedEarly(),
                fanouts::onCrashed);
        timers.add(loops.get(0).every(MissingClients.CHECK_MS, missing::check));
        clients.elsewhere().whenRunEnds(missing::check);

        ListStates lists = registry.lists().states();
        LongSupplier failures = () -> clients.gracePeriods().failedReconnects() + refusedConnects.getAsLong();
        startupGrace = new StartupGrace(
                loops.get(0),
                settings.startupGraceMs(),
                settings.maxStartupGraceMs(),
                () -> clients.connectCount() + failures.getAsLong(),
                clients::count,
                new StartupGrace.Awaited(
                        lists::knowsEarlierClients, missing::awaited, () -> missing.returned() + failures.getAsLong()));
        startupGrace.whenOver(lists::onGraceOver);
        lists.whenComplete(fanouts::onListsComplete);
        lists.removed().onUnlisted(fanouts::onUnlistedRemoval);

        polled = new PolledServices(registry);
        awaitedPolls = new AwaitedPolls(registry, startupGrace, polled);
        returning = new ReturningSubscribers(loops.get(0), startupGrace, awaitedPolls);
        propagation = new Propagation(registry, fanouts, returning);
    }

    private void release(Client client, CloseReason reason) {
        if (!isStopping) {
            registry.release(client, reason);
        }
    }

    private void onMissing(Client client, Absence absence, long graceMs, String message) {
        missing.onMissing(client, absence, graceMs, message);
    }

    /**
     * Starts the startup grace and the periodic tasks. Called once, when a snapshot was restored and the ports are open.
     * Restored leases start anew, because heartbeats could not arrive before.
     *
     * @param earlier what is known of the registry as it was before the start
     */
    public void start(EarlierState earlier) {
        EventLoop first = loops.get(0);
        registry.clock().rising().begin(first.wallClockMs());
        registry.shards()
                .forEach(shard -> shard.loop().run(() -> {
                    shard.failures().restore(settings.isHealthChecked());
                    shard.begin(settings.checks().rule(), clients::situation, activeChecks::probeLease);
                    shard.forgiveSilence();
                }));
        first.run(missing::awaitRestored);
        Runnable endReconnects = () -> startupGrace.whenOver(() -> {
            clients.changeSituation(Situation::started);
            first.execute(missing::check);
        });
        if (settings.minReturnMs() > 0 && earlier != EarlierState.NONE) {
            timers.add(first.after(settings.minReturnMs(), endReconnects));
        } else {
            endReconnects.run();
        }
        ListStates lists = registry.lists().states();
        lists.onRestored(earlier);
        lists.onGraceStarted(startupGrace::remainingMs);
        startupGrace.start(lists::isIncomplete);
        returning.onStart();
        if (earlier.isRestored()) {
            returning.onEarlierRun();
        }
        long periodMs = settings.healthCheckPeriodMs();
        for (RegistryShard shard : registry.shards()) {
            timers.add(HealthCheckScheduler.start(
                    shard, periodMs, settings.limits().heartbeats(), healthChecks::get));
        }
        if (settings.slowConsumerTimeoutMs() > 0) {
            for (Fanout fanout : fanouts.all()) {
                timers.add(fanout.loop()
                        .every(
                                periodMs,
                                () -> fanout.slowConsumers().pass(periodMs, settings.slowConsumerTimeoutMs())));
            }
        }
        timers.add(first.every(ServerClock.CHECK_MS, registry.clock()::check));
        timers.add(first.every(ClientManager.IDLE_CHECK_MS, () -> {
            clients.removeIdleAddresses(first.nowMs());
            registry.lists().refresh(fanouts::updateZones);
        }));
    }

    public Registry registry() {
        return registry;
    }

    public ClientManager clients() {
        return clients;
    }

    public Fanouts fanouts() {
        return fanouts;
    }

    /** Reports which subscribers have the list of a service. */
    public Propagation propagation() {
        return propagation;
    }

    public PolledServices polled() {
        return polled;
    }

    public AwaitedPolls awaitedPolls() {
        return awaitedPolls;
    }

    public ReturningSubscribers returning() {
        return returning;
    }

    public StartupGrace startupGrace() {
        return startupGrace;
    }

    /** Whether every event loop has run a task lately; a loop that hangs or has died makes the server unusable. */
    public boolean isResponsive() {
        return pauses.longestPauseMs() < MAX_LOOP_PAUSE_MS;
    }

    /** The switch by which operators turn health checks off. */
    public AtomicBoolean healthChecks() {
        return healthChecks;
    }

    /** The health checks for which the server connects to instances. They must be started after the node. */
    public ActiveChecks activeChecks() {
        return activeChecks;
    }

    /** Measures how late the event loops run. */
    public PauseDetector pauses() {
        return pauses;
    }

    /**
     * Stops pushes and periodic tasks. Clients that end from now on keep their registrations: subscribers must not see
     * the lists shrink because the server stops. Calling it again has no effect.
     */
    @Override
    public void close() {
        missing.stop();
        isStopping = true;
        timers.forEach(EventLoop.Timer::cancel);
        returning.onStopping();
        fanouts.mute();
    }
}
