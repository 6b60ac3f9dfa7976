// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.client.SliceDigests;
import io.roster.server.core.command.CheckHeartbeats;
import io.roster.server.core.command.ExpireHeldRemovals;
import io.roster.server.core.command.ExpireOverrides;
import io.roster.server.core.command.ForgiveSilence;
import io.roster.server.core.command.HealthCheckPolicy;
import io.roster.server.core.command.RegistryCommand;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.Limits;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.ServiceSnapshot;
import io.roster.server.loop.EventLoop;
import io.roster.server.outcome.Ack;
import io.roster.server.outcome.Outcome;
import io.roster.server.outcome.RegistryException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A part of the services and the loop that owns them. A command changes the shard's own state at once; readers see the
 * effect when the current {@link Batch} ends.
 *
 * <p>Thread: the loop, except where a method says otherwise.
 */
public final class RegistryShard {

    private static final Logger log = LoggerFactory.getLogger(RegistryShard.class);

    /** Registrations checked in one slice: about a tenth of a millisecond. */
    private static final int CHECK_SLICE = 2_000;

    /** Services in which no heartbeat can be missing that take as much time as one registration that is checked. */
    private static final int SERVICES_PER_REGISTRATION = 20;

    /** Services and registrations copied in one slice. A service is copied as a whole. */
    private static final int COPY_SLICE = 5_000;

    private final EventLoop loop;
    private final ShardState state;
    private final Batch batch;
    private final RegistryCounters counters;

    RegistryShard(
            EventLoop loop,
            Limits limits,
            RegistryCounters counters,
            NextChange nextChange,
            List<ServiceNamesListener> namesListeners,
            SliceDigests own,
            long epoch) {
        this.loop = loop;
        this.counters = counters;
        this.batch = new Batch(
                loop,
                counters,
                nextChange,
                own,
                new RecentChanges(RecentChanges.MAX_BYTES, System.currentTimeMillis()),
                service -> dropIfUnused(service));
        this.state = new ShardState(
                loop, limits, counters, new ServiceDirectory(limits, counters, namesListeners, batch, epoch), epoch);
    }

    /** The loop that owns this shard. Any thread. */
    public EventLoop loop() {
        return loop;
    }

    /** Applies a command and acknowledges it when every reader can see the effect. */
    <T extends @Nullable Object> void execute(RegistryCommand<T> command, Ack<T> ack) {
        assert loop.inLoop();
        execute(command, state.services().find(command.service()), ack);
    }

    /** Applies a command with saved data, to which the limits do not apply. */
    <T extends @Nullable Object> void restore(RegistryCommand<T> command, Ack<T> ack) {
        assert loop.inLoop();
        ServiceState service = state.services().find(command.service());
        execute(command, new ServiceEditor(state, command.service(), false, service), ack);
    }

    private <T extends @Nullable Object> void execute(
            RegistryCommand<T> command, @Nullable ServiceState service, Ack<T> ack) {
        execute(command, new ServiceEditor(state, command.service(), true, service), ack);
    }

    private <T extends @Nullable Object> void execute(RegistryCommand<T> command, ServiceEditor target, Ack<T> ack) {
        @Nullable T value;
        try {
            value = command.applyTo(target);
        } catch (RegistryException refusal) {
            counters.countCommand(command, false);
            refuse(target, refusal, ack);
            return;
        } catch (RuntimeException failure) {
            log.error("{} of {} failed", command.getClass().getSimpleName(), command.service(), failure);
            refuse(
                    target,
                    RegistryException.of(RegistryException.Code.INTERNAL, "the server failed; see its log"),
                    ack);
            return;
        }
        counters.countCommand(command, true);
        ServiceState changed = target.state();
        if (changed == null) {
            Batch.call(ack, Outcome.applied(snapshot(command.service()).revision(), value));
        } else {
            batch.acknowledge(changed, value, ack);
            dropIfUnused(changed);
            batch.endIfLarge();
        }
    }

    private <T extends @Nullable Object> void refuse(ServiceEditor target, RegistryException refusal, Ack<T> ack) {
        ServiceState service = target.state();
        if (service != null) {
            dropIfUnused(service);
        }
        Batch.call(ack, Outcome.refused(refusal));
    }

    private void dropIfUnused(ServiceState service) {
        state.dropIfUnused(service);
    }

    /** A service, or null if it is not held. Any thread may read what {@link ServiceState} allows. */
    @Nullable
    ServiceState find(ServiceName name) {
        return state.services().find(name);
    }

    /** The list that readers see. Any thread. */
    ServiceSnapshot snapshot(ServiceName name) {
        return state.services().snapshot(name);
    }

    /** The names of existing services, sorted. Any thread. */
    ConcurrentSkipListSet<ServiceName> names() {
        return state.services().names();
    }

    /**
     * Checks that a service is held or that there is room for one more subscribed service. Any thread; the room may be
     * gone a moment later.
     *
     * @throws RegistryException RESOURCE_EXHAUSTED if there is none
     */
    void checkRoom(ServiceName name) {
        state.services().checkRoomForSubscriber(name);
    }

    /** See {@link Registry#checkRoom}. Any thread. */
    void checkRoomForDurable(ServiceName name, int instances, long bytes) {
        state.services().checkRoom(name);
        state.claims().checkRoom(instances, bytes);
    }

    /** See {@link Registry#subscribe}. */
    void subscribe(ServiceName name, SnapshotListener listener) {
        assert loop.inLoop();
        ServiceState service = state.services().hold(name);
        service.listeners().add(listener);
        listener.onSnapshot(service.published());
    }

    /** See {@link Registry#unsubscribe}. */
    void unsubscribe(ServiceName name, SnapshotListener listener) {
        assert loop.inLoop();
        ServiceState service = state.services().find(name);
        if (service != null && service.listeners().remove(listener)) {
            service.subscribedUntil(loop.nowMs());
            dropIfUnused(service);
        }
    }

    /** Lets a policy decide on every registration that has a lease, in slices. */
    public void checkHeartbeats(HealthCheckPolicy policy) {
        assert loop.inLoop();
        Heartbeats heartbeats = state.heartbeats();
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
                        execute(new CheckHeartbeats(service.name(), policy), service, Ack.ignored());
                    }
                    return cost;
                },
                () -> {});
    }

    /** The server could not receive heartbeats until now: the time without heartbeats starts again for all leases. */
    public void forgiveSilence() {
        assert loop.inLoop();
        state.heartbeats().restart();
        for (ServiceState service : List.copyOf(state.selfPreservation().services())) {
            execute(new ForgiveSilence(service.name()), service, Ack.ignored());
        }
    }

    /**
     * Lets time pass for self-preservation.
     *
     * @param elapsedMs without the time in which the server itself was paused
     */
    public void expireHeldRemovals(long elapsedMs) {
        assert loop.inLoop();
        loop.inSlices(
                List.copyOf(state.selfPreservation().services()).iterator(),
                CHECK_SLICE,
                service -> {
                    execute(new ExpireHeldRemovals(service.name(), elapsedMs), service, Ack.ignored());
                    return 2;
                },
                () -> {});
    }

    /**
     * Lets time pass for the overrides of instances that are not registered.
     *
     * @param elapsedMs without the time in which the server itself was paused
     */
    public void expireOverrides(long elapsedMs) {
        assert loop.inLoop();
        loop.inSlices(
                List.copyOf(state.overriddenServices().services()).iterator(),
                CHECK_SLICE,
                service -> {
                    int cost = 1 + service.overrides().size();
                    execute(new ExpireOverrides(service.name(), elapsedMs), service, Ack.ignored());
                    return cost;
                },
                () -> {});
    }

    /** Every registration of a service. */
    List<ClaimView> claims(ServiceName name) {
        assert loop.inLoop();
        ServiceState service = state.services().find(name);
        return service == null ? List.of() : ClaimViews.of(service, loop.nowMs());
    }

    /** The newest registration of each instance with this address: mostly one, in several clusters perhaps more. */
    List<ClaimView> claimsAt(ServiceName name, String ip, int port) {
        assert loop.inLoop();
        ServiceState service = state.services().find(name);
        return service == null ? List.of() : ClaimViews.at(service, ip, port, loop.nowMs());
    }

    /** The recent changes of this shard's services. */
    RecentChanges history() {
        assert loop.inLoop();
        return batch.history();
    }

    /** The overrides of all services of this shard. */
    List<OverrideView> overrides() {
        assert loop.inLoop();
        List<OverrideView> views = new ArrayList<>();
        for (ServiceState service : state.services().all()) {
            service.overrides().forEach((key, override) -> views.add(new OverrideView(service.name(), key, override)));
        }
        return views;
    }

    /** The services in which removals are held back. */
    List<HeldRemovals> heldRemovals() {
        assert loop.inLoop();
        return state.selfPreservation().views();
    }

    /** The server accepts clients from now on: their registrations are newer than all restored ones. */
    public void begin() {
        assert loop.inLoop();
        state.claims().stamps().begin();
        batch.history().start(System.currentTimeMillis());
    }

    /** Reports each changed claim of this server's clients to one listener from now on. */
    public void listen(ClaimListener listener) {
        assert loop.inLoop();
        state.remoteClaims().listen(listener);
        batch.listen(listener);
    }

    /** Lets a listener find out from now on whether the programs of lost instances still run. */
    public void listen(SuspicionListener listener) {
        assert loop.inLoop();
        state.selfPreservation().listen(listener);
    }

    /** Reports to a listener what it may have to check by connecting to it: first what there is, in slices, then changes. */
    public void listen(CheckListener listener) {
        assert loop.inLoop();
        batch.listen(listener);
        loop.inSlices(
                new ArrayList<>(state.services().all()).iterator(),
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
        ServiceState service = state.services().find(name);
        return service == null ? List.of() : service.keys();
    }

    /** An instance as health checks need it; null if it is not registered. */
    public @Nullable CheckedInstance checked(ServiceName name, InstanceKey key) {
        assert loop.inLoop();
        ServiceState service = state.services().find(name);
        return service == null ? null : service.checked(key);
    }

    /** The names of the services that exist now. Any thread. */
    public List<ServiceName> serviceNames() {
        return List.copyOf(names());
    }

    /** The instances of a service that this server's clients have registered, without persistent ones. */
    public Set<InstanceKey> ownKeys(ServiceName name) {
        assert loop.inLoop();
        ServiceState service = state.services().find(name);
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

    /** Reports each claim that ends or gets other values after it was copied or restored, before the change is acknowledged. */
    public void onSavedClaimEnded(Consumer<Registration> listener) {
        assert loop.inLoop();
        state.claims().onSavedEnded(listener);
    }

    /** The recent deregistrations that other servers must know. */
    public Tombstones tombstones() {
        assert loop.inLoop();
        return state.remoteClaims().tombstones();
    }

    /** The claims on an instance, the newest first. */
    public List<Registration> claims(ServiceName name, InstanceKey key) {
        assert loop.inLoop();
        ServiceState service = state.services().find(name);
        return service == null ? List.of() : service.claims(key);
    }

    /** A number that increases with every change in this shard. Any thread. */
    long changes() {
        return batch.changes();
    }

    /** Copies all existing services, in slices. */
    void copy(Consumer<List<ServiceRecord>> done) {
        assert loop.inLoop();
        List<ServiceRecord> copied = new ArrayList<>();
        loop.inSlices(
                state.services().all().iterator(),
                COPY_SLICE,
                service -> {
                    if (!service.exists()) {
                        return 1;
                    }
                    ServiceRecord copy = service.copy();
                    copied.add(copy);
                    return 1 + copy.claims().size();
                },
                () -> done.accept(copied));
    }
}
