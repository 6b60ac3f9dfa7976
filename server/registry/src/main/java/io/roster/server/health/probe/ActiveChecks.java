// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.health.probe;

import io.roster.server.client.EvictionRule.Ports;
import io.roster.server.client.Reachability.Address;
import io.roster.server.core.command.CommandExecutor;
import io.roster.server.core.model.HealthCheck;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.CheckFailures;
import io.roster.server.core.state.Registration;
import io.roster.server.core.state.Registry;
import io.roster.server.core.state.RegistryShard;
import io.roster.server.health.heartbeat.HealthCheckEnableInterceptor;
import io.roster.server.health.heartbeat.HealthCheckTaskInterceptWrapper;
import io.roster.server.health.probe.Prober.Closing;
import io.roster.server.loop.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
    private final CheckSettings settings;
    private final BooleanSupplier enabled;
    private final AddressDoctor doctor;
    private final ProbeBudget foreignRate = new ProbeBudget(FIRST_CONNECTIONS_PER_SECOND, Integer.MAX_VALUE);
    private volatile List<ShardChecks> shards = List.of();
    private volatile @Nullable CheckContext context;
    private volatile @Nullable CrashProbes crashProbes;

    /**
     * @param enabled whether health checks are switched on
     */
    public ActiveChecks(Registry registry, CheckSettings settings, BooleanSupplier enabled) {
        this.registry = registry;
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
                new NetworkLossDetector(registry.limits().selfPreservation()),
                new CheckContext.Counters());
        context = shared;
        doctor.start(shared);
        HealthCheckTaskInterceptWrapper wrapper = new HealthCheckTaskInterceptWrapper(List.of(
                new HealthCheckEnableInterceptor(enabled),
                new AllowedAddressInterceptor(registry.limits().checked()),
                new ResponsibleServerInterceptor(peers)));
        ProbeBudget rate = new ProbeBudget(FIRST_CONNECTIONS_PER_SECOND, Integer.MAX_VALUE);
        List<ShardChecks> all = new ArrayList<>();
        for (RegistryShard shard : registry.shards()) {
            FirstConnections connections = new FirstConnections(shard.loop(), shared, registry, rate, doctor);
            ShardChecks checks = new ShardChecks(
                    shard,
                    shared,
                    wrapper,
                    key -> isOn() && registry.limits().checked().allows(key.ip()),
                    settings.isLostAsked() ? connections::onRegistered : claim -> {},
                    new Random(random.nextLong()));
            all.add(checks);
            shard.loop().run(() -> shard.listen(checks));
        }
        if (settings.isLostAsked()) {
            crashProbes = new CrashProbes(registry.shards().get(0).loop(), shared, settings);
        }
        shards = List.copyOf(all);
    }

    /**
     * Probes all ports of a missing client.
     *
     * @param done gets the result on the first loop
     * @return false if the client is exempt from crash detection
     */
    public boolean probeMissing(ClientAddresses addresses, Consumer<Ports> done) {
        CrashProbes probes = crashProbes;
        Map<Address, HealthCheck> ports = portsOf(addresses);
        if (probes == null || ports.isEmpty()) {
            return false;
        }
        probes.probe(addresses.client(), ports, done);
        return true;
    }

    /** Whether crash detection applies to a client. */
    public boolean canProbe(ClientAddresses addresses) {
        return !portsOf(addresses).isEmpty();
    }

    private Map<Address, HealthCheck> portsOf(ClientAddresses addresses) {
        return crashProbes == null || !isOn() ? Map.of() : Objects.requireNonNullElse(addresses.present(), Map.of());
    }

    /** See {@link io.roster.server.core.state.LeaseProbes}. */
    public boolean probeLease(Registration claim, Consumer<Ports> done) {
        CrashProbes probes = crashProbes;
        InstanceKey key = claim.instance().key();
        HealthCheck check = claim.crashCheck();
        if (probes == null || !check.isSome() || !claim.client().reachability().covers(key.ip(), check.portOf(key))) {
            return false;
        }
        probes.probe(claim.client(), Map.of(new Address(key.ip(), check.portOf(key)), check), done);
        return true;
    }

    /** Probes an instance whose client is not connected to this cluster, unless crash detection is off. */
    public CompletableFuture<ProbeResult> probeForeign(InstanceKey instance) {
        CheckContext shared = context;
        if (shared == null
                || crashProbes == null
                || !isOn()
                || !registry.limits().checked().allows(instance.ip())) {
            return CompletableFuture.completedFuture(ProbeResult.notRun("crash detection does not apply"));
        }
        if (!foreignRate.reserveNow(registry.nowMs())) {
            return CompletableFuture.completedFuture(ProbeResult.notRun("too many instances are being probed"));
        }
        CompletableFuture<ProbeResult> result = new CompletableFuture<>();
        shared.probeOnce(instance.ip(), instance.port(), HealthCheck.TCP, result::complete);
        return result;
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
