// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.health.probe;

import io.roster.server.client.Client;
import io.roster.server.client.ClientManager;
import io.roster.server.client.CloseReason;
import io.roster.server.core.command.CommandExecutor;
import io.roster.server.core.model.HealthCheck;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.CheckFailures;
import io.roster.server.core.state.CheckListener;
import io.roster.server.core.state.Registry;
import io.roster.server.core.state.RegistryShard;
import io.roster.server.core.state.SuspicionListener;
import io.roster.server.health.heartbeat.HealthCheckEnableInterceptor;
import io.roster.server.health.heartbeat.HealthCheckTaskInterceptWrapper;
import io.roster.server.health.probe.Prober.Closing;
import io.roster.server.loop.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The health checks for which the server connects to instances. Besides, it connects to the instances of lost clients, to find
 * out whether they have ended. Nothing happens before {@link #start}. Thread: any; no method blocks.
 */
public final class ActiveChecks {

    /** First connections to new clients in each second: a part of a percent of one core. */
    private static final int FIRST_CONNECTIONS_PER_SECOND = 500;

    private final Registry registry;
    private final ClientManager clients;
    private final CheckSettings settings;
    private final BooleanSupplier enabled;
    private final AddressDoctor doctor;
    private volatile List<ShardChecks> shards = List.of();
    private volatile @Nullable CheckContext context;
    private volatile @Nullable AnsweringPrograms answering;

    /**
     * @param enabled whether health checks are switched on
     */
    public ActiveChecks(Registry registry, ClientManager clients, CheckSettings settings, BooleanSupplier enabled) {
        this.registry = registry;
        this.clients = clients;
        this.settings = settings;
        this.enabled = enabled;
        this.doctor = new AddressDoctor(registry);
    }

    /**
     * Starts the checks. Called once.
     *
     * @param executor executes the commands that change the health of instances
     */
    public void start(Prober prober, CommandExecutor executor, CheckPeers peers, Random random) {
        CheckContext shared = new CheckContext(
                prober,
                executor,
                peers,
                new ProbeBudget(settings.probesPerSecond(), settings.maxOpen()),
                new OutageDetector(registry.limits().selfPreservation()),
                new CheckContext.Counters());
        context = shared;
        doctor.start(shared);
        HealthCheckTaskInterceptWrapper wrapper = new HealthCheckTaskInterceptWrapper(List.of(
                new HealthCheckEnableInterceptor(enabled),
                new AllowedAddressInterceptor(registry.limits().checked()),
                new ResponsibleServerInterceptor(peers)));
        EventLoop first = registry.shards().get(0).loop();
        ProgramProbes programs = new ProgramProbes(first, shared);
        LostInstances lost = new LostInstances(registry.limits().checked(), first, programs, enabled);
        ProbeBudget rate = new ProbeBudget(FIRST_CONNECTIONS_PER_SECOND, Integer.MAX_VALUE);
        List<ShardChecks> all = new ArrayList<>();
        for (RegistryShard shard : registry.shards()) {
            FirstConnections connections =
                    new FirstConnections(shard.loop(), shared, registry.limits().checked(), rate, doctor);
            ShardChecks checks = new ShardChecks(
                    shard,
                    shared,
                    wrapper,
                    settings.isLostAsked() ? connections::onRegistered : claim -> {},
                    new Random(random.nextLong()));
            all.add(checks);
            shard.loop().run(() -> {
                if (settings.isLostAsked()) {
                    shard.listen((SuspicionListener) claim -> lost.onSuspicion(shard, claim));
                }
                shard.listen((CheckListener) checks);
            });
        }
        if (settings.isLostAsked()) {
            clients.gracePeriods().onStreamLost(lost::onStreamLost);
            answering = new AnsweringPrograms(
                    registry.limits().checked(), first, programs, settings.nacosGraceMs(), clients.reconnects());
        }
        shards = List.copyOf(all);
    }

    /** Runs the release of an ended client: at once, or later if its program may still register again. */
    public void release(Client client, CloseReason reason, Runnable release) {
        AnsweringPrograms programs = answering;
        if (programs != null && reason == CloseReason.LOST && isOn()) {
            programs.release(client, release);
        } else {
            release.run();
        }
    }

    /** The health checks of a service as this server sees them, sorted by instance. */
    public CompletableFuture<List<CheckView>> views(ServiceName service) {
        return EventLoop.gather(shards, ShardChecks::loop, checks -> checks.views(service));
    }

    /** The persistent instances whose checks fail. */
    public CompletableFuture<List<CheckFailures.Failure>> persistentFailures() {
        return EventLoop.gather(shards, ShardChecks::loop, ShardChecks::persistentFailures);
    }

    public boolean hasStarted() {
        return !shards.isEmpty();
    }

    /** Connects to an instance once, for another server of the cluster. The same addresses are allowed as for this server. */
    public void probe(InstanceKey instance, HealthCheck check, Consumer<ProbeResult> done) {
        CheckContext shared = context;
        if (shared == null || !registry.limits().checked().allows(instance.ip())) {
            done.accept(ProbeResult.notRun("this server must not connect to " + instance.ip()));
        } else {
            shared.probeAtOnce(instance.ip(), check.portOf(instance), check, Closing.RESET, done);
        }
    }

    /** The server that checks a persistent instance has sent its result. */
    public void onShared(ServiceName service, InstanceKey instance, boolean isFailing) {
        EventLoop loop = registry.shardOf(service).loop();
        shards.stream()
                .filter(shard -> shard.loop().equals(loop))
                .forEach(shard -> loop.execute(() -> shard.onShared(service, instance, isFailing)));
    }

    /** Knows the registered addresses that are probably wrong. */
    public AddressDoctor doctor() {
        return doctor;
    }

    /** Whether health checks are switched on. */
    public boolean isOn() {
        return enabled.getAsBoolean();
    }

    /** Health checks in numbers. */
    public CheckStats stats() {
        CheckContext shared = context;
        return shared == null
                ? new CheckStats(0, 0, 0, 0)
                : new CheckStats(
                        shards.stream().mapToLong(ShardChecks::count).sum(),
                        shared.counters().run().sum(),
                        shared.counters().failed().sum(),
                        shared.counters().late().sum());
    }
}
