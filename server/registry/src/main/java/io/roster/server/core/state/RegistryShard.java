// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.client.EvictionRule;
import io.roster.server.client.Situation;
import io.roster.server.client.SliceDigests;
import io.roster.server.core.command.ClaimKey;
import io.roster.server.core.command.EphemeralCommand;
import io.roster.server.core.command.HealthCheckPolicy;
import io.roster.server.core.command.TrafficRecord;
import io.roster.server.core.listener.ClaimListener;
import io.roster.server.core.listener.ServiceNamesListener;
import io.roster.server.core.listener.SnapshotListener;
import io.roster.server.core.model.Drain;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.Limits;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.TrafficSettings;
import io.roster.server.core.report.HeldRemovals;
import io.roster.server.core.report.OverrideView;
import io.roster.server.loop.EventLoop;
import io.roster.server.loop.RisingClock;
import io.roster.server.outcome.Ack;
import io.roster.server.outcome.Outcome;
import io.roster.server.outcome.RegistryException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A subset of the registry's services, owned by one event loop. A command changes the shard's own state at once;
 * readers see the effect when the current {@link Batch} ends.
 *
 * <p>Thread: the loop, except where a method says otherwise.
 */
public final class RegistryShard {

    private static final Logger log = LoggerFactory.getLogger(RegistryShard.class);

    /** Registrations checked in one slice: about a tenth of a millisecond. */
    private static final int CHECK_SLICE = 2_000;

    /** Skipping this many services without overdue heartbeats takes as long as checking one registration. */
    private static final int SERVICES_PER_REGISTRATION = 20;

    /** Services and registrations copied in one slice. A service is copied as a whole. */
    private static final int COPY_SLICE = 5_000;

    private final EventLoop loop;
    private final ShardState state;
    private final Batch batch;
    private final RegistryCounters counters;
    private final Map<UnsavedInstances.Kind, UnsavedInstances> unsaved = new EnumMap<>(UnsavedInstances.Kind.class);
    private final SavedRemovals savedRemovals;
    private final CheckFailures failures;

    /** Restores that {@link #begin} repeats, because the Raft log may add their instances after the first attempt. */
    private final List<Runnable> beforeBegin = new ArrayList<>();

    RegistryShard(
            EventLoop loop,
            RisingClock clock,
            Limits limits,
            TrafficSettings traffic,
            RegistryCounters counters,
            NextChange nextChange,
            List<ServiceNamesListener> namesListeners,
            SliceDigests own,
            EurekaIds eurekaIds,
            RemovedInstances removed,
            long epoch) {
        this.loop = loop;
        this.counters = counters;
        for (UnsavedInstances.Kind kind : UnsavedInstances.Kind.values()) {
            unsaved.put(kind, new UnsavedInstances(this, kind));
        }
        this.savedRemovals = new SavedRemovals(loop, unsaved(UnsavedInstances.Kind.ENDED));
        this.failures = new CheckFailures(this, limits.checked());
        ChangeLogs logs = new ChangeLogs(ChangeLogs.MAX_BYTES);
        this.batch = new Batch(
                loop,
                clock,
                traffic.zones(),
                counters,
                nextChange,
                own,
                removed,
                new RecentChanges(RecentChanges.MAX_BYTES, System.currentTimeMillis()),
                logs,
                unsaved(UnsavedInstances.Kind.OWN),
                unsaved(UnsavedInstances.Kind.REPLICAS),
                this::dropIfUnused);
        this.state = new ShardState(
                loop,
                clock,
                limits,
                traffic.addresses(),
                counters,
                new ServiceDirectory(limits, counters, namesListeners, batch, loop::nowMs, epoch),
                logs,
                eurekaIds,
                removed,
                epoch);
    }

    /** The loop that owns this shard. Any thread. */
    public EventLoop loop() {
        return loop;
    }

    /**
     * Applies a command and acknowledges it when every reader can see the effect.
     *
     * @param isLimited whether the limits of the registry apply; not for saved data
     */
    <T extends @Nullable Object> void apply(EphemeralCommand<T> command, boolean isLimited, Ack<T> ack) {
        edit(command.service(), isLimited, target -> counters.count(command, target), ack);
    }

    /** Applies a change that the server itself makes to a service. The registry's limits do not apply. */
    void edit(ServiceName name, Consumer<ServiceEditor> work, Ack<@Nullable Void> ack) {
        edit(
                name,
                false,
                target -> {
                    work.accept(target);
                    return null;
                },
                ack);
    }

    private <T extends @Nullable Object> void edit(
            ServiceName name, boolean isLimited, Function<ServiceEditor, @Nullable T> work, Ack<T> ack) {
        assert loop.inLoop();
        ServiceEditor target = new ServiceEditor(state, name, isLimited, find(name));
        @Nullable T value;
        try {
            value = work.apply(target);
        } catch (RegistryException refusal) {
            refuse(target, refusal, ack);
            return;
        } catch (RuntimeException failure) {
            log.error("a change of {} failed", name, failure);
            refuse(target, RegistryException.serverFailed(), ack);
            return;
        }
        ServiceState changed = target.state();
        if (changed == null) {
            ack.doneSafely(Outcome.applied(services().snapshot(name).revision(), value));
        } else {
            batch.acknowledge(changed, value, savedRemovals.after(ack));
            dropIfUnused(changed);
            batch.endIfLarge();
        }
    }

    private void dropIfUnused(ServiceState service) {
        state.dropIfUnused(service);
    }

    private <T extends @Nullable Object> void refuse(ServiceEditor target, RegistryException refusal, Ack<T> ack) {
        ServiceState service = target.state();
        if (service != null) {
            dropIfUnused(service);
        }
        ack.doneSafely(Outcome.refused(refusal));
    }

    /** The state of a service, or null if this shard has none. Any thread may read what {@link ServiceState} allows. */
    @Nullable
    ServiceState find(ServiceName name) {
        return state.services.find(name);
    }

    /** The services of this shard. Any thread may use what {@link ServiceDirectory} allows. */
    ServiceDirectory services() {
        return state.services;
    }

    /** Adds a listener to a service, and passes it the current list; see {@link Registry#subscribe}. */
    void subscribe(ServiceName name, SnapshotListener listener, String account, Inheritance inheritance) {
        assert loop.inLoop();
        ServiceState service = state.services.hold(name);
        service.list().listeners().add(listener);
        state.services.onSubscriber(service, account);
        state.services.onListeners(service);
        inheritance.follow(this, service);
        listener.onSnapshot(inheritance.orInherited(service.list().snapshot()));
    }

    /** Removes a listener from a service, and drops the service if it is then unused. */
    void unsubscribe(ServiceName name, SnapshotListener listener, Inheritance inheritance) {
        assert loop.inLoop();
        ServiceState service = find(name);
        if (service != null && service.list().listeners().remove(listener)) {
            service.list().subscribedUntil(loop.nowMs());
            state.services.onListeners(service);
            inheritance.follow(this, service);
            dropIfUnused(service);
        }
    }

    /** Checks the leases for missing heartbeats, in slices. The policy decides which are unhealthy or expired. */
    public void checkHeartbeats(HealthCheckPolicy policy) {
        assert loop.inLoop();
        Heartbeats heartbeats = state.heartbeats;
        long nowMs = loop.nowMs();
        loop.inSlices(
                heartbeats.services().cursor(),
                CHECK_SLICE * SERVICES_PER_REGISTRATION,
                leased -> {
                    if (heartbeats.isInTime(leased, nowMs)) {
                        return 1;
                    }
                    ServiceState service = leased.service();
                    int cost = (1 + service.claimCount()) * SERVICES_PER_REGISTRATION;
                    if (heartbeats.needsCheck(leased)) {
                        edit(service.name(), target -> target.checkHeartbeats(policy), Ack.ignored());
                    }
                    return cost;
                },
                () -> {});
    }

    /** Restarts the timeouts of all leases, after a period in which the server could not receive heartbeats. */
    public void forgiveSilence() {
        assert loop.inLoop();
        state.heartbeats.restart();
        for (ServiceState service : List.copyOf(state.selfPreservation.services())) {
            edit(service.name(), ServiceEditor::forgiveSilence, Ack.ignored());
        }
    }

    /**
     * Advances self-preservation, and carries out the suspended evictions that are due. Does nothing while this server
     * is in the minority of a network partition.
     *
     * @param elapsedMs the time since the previous call, without process pauses
     */
    public void expireHeldRemovals(long elapsedMs) {
        assert loop.inLoop();
        if (state.heartbeats.isInMinority()) {
            return;
        }
        loop.inSlices(
                List.copyOf(state.selfPreservation.services()).iterator(),
                CHECK_SLICE,
                service -> {
                    edit(service.name(), target -> target.expireHeldRemovals(elapsedMs), Ack.ignored());
                    return 2;
                },
                () -> {});
    }

    /** Records whether the health check of an ephemeral instance fails; NOT_FOUND if it is not registered any more. */
    public void setCheckResult(Registration claim, boolean isFailing, Ack<@Nullable Void> ack) {
        edit(claim.service(), target -> target.setCheckResult(keyOf(claim), isFailing), ack);
    }

    /** See {@link Registry#onClientChanged}. */
    void onClientChanged(List<Registration> claims, boolean isSaved) {
        assert loop.inLoop();
        batch.onClientChanged(claims, isSaved);
    }

    private static ClaimKey keyOf(Registration claim) {
        return new ClaimKey(claim.client().id(), claim.instance().key());
    }

    /** The recent changes of this shard's services. */
    RecentChanges history() {
        assert loop.inLoop();
        return batch.history();
    }

    /** Whether a service exists or has existed, as far as the server remembers. Any thread. */
    boolean remembers(ServiceName name) {
        ServiceState service = services().find(name);
        return services().names().contains(name)
                || (service != null && service.history != null)
                || batch.history().has(name);
    }

    /** The overrides of all services of this shard. */
    List<OverrideView> overrides() {
        assert loop.inLoop();
        List<OverrideView> views = new ArrayList<>();
        for (ServiceState service : state.services.all()) {
            service.controls()
                    .overrides()
                    .forEach((key, override) -> views.add(new OverrideView(service.name(), key, override)));
        }
        return views;
    }

    /** The services with suspended evictions. */
    List<HeldRemovals> heldRemovals() {
        assert loop.inLoop();
        return state.selfPreservation.views();
    }

    /**
     * Ends the restore, before the server accepts clients. Later registrations rank as newer than all restored ones.
     */
    public void begin(EvictionRule rule, Supplier<Situation> situation, LeaseProbes probes) {
        assert loop.inLoop();
        state.claims.stamps().begin();
        beforeBegin.forEach(Runnable::run);
        beforeBegin.clear();
        batch.begin();
        state.heartbeats.begin(
                rule,
                situation,
                (claim, done) -> probes.probe(
                        claim,
                        ports -> loop.execute(
                                () -> edit(claim.service(), target -> done.accept(ports), Ack.ignored()))));
        batch.history().start(System.currentTimeMillis(), loop.wallClockMs());
    }

    /** Reports each changed claim of this server's clients to one listener from now on. */
    public void listen(ClaimListener listener) {
        assert loop.inLoop();
        state.remoteClaims.listen(listener);
        batch.listen(listener);
    }

    /**
     * Sets the listener that schedules health checks. It gets the existing registrations in slices, and then each
     * change. Replicas from other members are left out.
     */
    public void listen(CheckListener listener) {
        assert loop.inLoop();
        batch.listen(listener);
        loop.inSlices(
                new ArrayList<>(state.services.all()).iterator(),
                CHECK_SLICE,
                service -> {
                    service.forEachClaim(claim -> {
                        if (!claim.isRemote()) {
                            listener.onRegistered(claim);
                        }
                    });
                    return 1 + service.claimCount();
                },
                () -> {});
    }

    /** All registered instances of a service, including persistent ones and those of other servers' clients. */
    public List<InstanceKey> keys(ServiceName name) {
        assert loop.inLoop();
        ServiceState service = find(name);
        return service == null ? List.of() : service.instances().sortedKeys();
    }

    /** For each registered instance, the keys of its override and its drains; see {@link InstanceNames#stored}. */
    public List<InstanceKey> storedKeys(ServiceName name) {
        assert loop.inLoop();
        ServiceState service = find(name);
        return service == null
                ? List.of()
                : service.instances().newest().stream()
                        .flatMap(claim -> service.storedSpellings(service.storedKey(claim)).stream())
                        .distinct()
                        .toList();
    }

    /** Whether a key is any of the names of a registered instance, in any spelling. */
    public boolean isRegistered(ServiceName name, InstanceKey key) {
        assert loop.inLoop();
        ServiceState service = find(name);
        return service != null
                && (service.instances().newest(key) != null
                        || service.named(key).findAny().isPresent());
    }

    /** Applies the held drains to all services in slices, and then runs {@code done}; see {@link Registry#hold}. */
    void hold(List<Drain> drains, Runnable done) {
        services().heldDrains = drains;
        // A later call may overtake this one, so each service takes the newest drains.
        loop.inSlices(
                services().all().iterator(),
                CHECK_SLICE,
                service -> {
                    service.hold(services().heldDrains);
                    return 1 + service.claimCount();
                },
                done);
    }

    /**
     * Restores an instance's slow start and former addresses from the registry snapshot. Called before {@link #begin}.
     */
    public void restore(ServiceName name, InstanceKey key, TrafficRecord saved) {
        Runnable restore = () -> claims(name, key).stream()
                .filter(claim -> !claim.isRemote())
                .forEach(claim -> claim.state().setTraffic(claim, saved));
        restore.run();
        beforeBegin.add(restore);
    }

    /** The failed health checks that this shard keeps across a restart. */
    public CheckFailures failures() {
        assert loop.inLoop();
        return failures;
    }

    /** An instance as health checks need it; null if it is not registered. */
    public @Nullable CheckedInstance checked(ServiceName name, InstanceKey key) {
        assert loop.inLoop();
        ServiceState service = find(name);
        return service == null ? null : service.checked(key);
    }

    /** The names of the services that exist now. Any thread. */
    public List<ServiceName> serviceNames() {
        return List.copyOf(services().names());
    }

    /** The instances of a service that this server's clients have registered, without persistent ones. */
    public Set<InstanceKey> ownKeys(ServiceName name) {
        assert loop.inLoop();
        ServiceState service = find(name);
        Set<InstanceKey> keys = new LinkedHashSet<>();
        if (service != null) {
            service.forEachClaim(claim -> {
                if (claim.isOwn()) {
                    keys.add(claim.instance().key());
                }
            });
        }
        return keys;
    }

    /**
     * Reports the instances of the claims that are removed or replaced after they were saved or restored. Such a change is
     * acknowledged when the journal's future has completed.
     */
    public void onSavedClaimsEnded(Function<List<ChangedInstances>, CompletableFuture<?>> journal) {
        assert loop.inLoop();
        state.claims.onSavedEnded(claim -> savedRemovals.onEnded(claim, journal));
    }

    UnsavedInstances unsaved(UnsavedInstances.Kind kind) {
        return Objects.requireNonNull(unsaved.get(kind));
    }

    /** The recent deregistrations that other servers must know. */
    public Tombstones tombstones() {
        assert loop.inLoop();
        return state.remoteClaims.tombstones();
    }

    /** The claims on an instance, the newest first. */
    public List<Registration> claims(ServiceName name, InstanceKey key) {
        assert loop.inLoop();
        ServiceState service = find(name);
        return service == null ? List.of() : service.claims(key);
    }

    /** A number that increases with every change in this shard. Any thread. */
    long changes() {
        return batch.changes();
    }

    /** Copies what this server's clients have registered, in slices. */
    void copy(Consumer<List<ServiceRecord>> done) {
        assert loop.inLoop();
        List<ServiceRecord> copied = new ArrayList<>();
        loop.inSlices(
                state.services.all().iterator(),
                COPY_SLICE,
                service -> {
                    ServiceRecord copy =
                            ServiceRecord.of(service.name(), service.instances().newest());
                    if (!copy.claims().isEmpty()
                            || !copy.traffic().isEmpty()
                            || !copy.failing().isEmpty()) {
                        copied.add(copy);
                    }
                    return 1 + service.claimCount();
                },
                () -> done.accept(copied));
    }

    /**
     * Collects a list from each shard, and concatenates the lists.
     *
     * @param copy called on the loop of each shard; passes the copy on when it is complete
     */
    static <T> CompletableFuture<List<T>> copyAll(
            List<RegistryShard> shards, BiConsumer<RegistryShard, Consumer<List<T>>> copy) {
        List<CompletableFuture<List<T>>> parts = new ArrayList<>();
        for (RegistryShard shard : shards) {
            CompletableFuture<List<T>> part = new CompletableFuture<>();
            parts.add(part);
            shard.loop().run(() -> copy.accept(shard, part::complete));
        }
        return EventLoop.concatenate(parts);
    }
}
