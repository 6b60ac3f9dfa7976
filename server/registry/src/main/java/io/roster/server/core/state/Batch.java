// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.client.RemoteClient;
import io.roster.server.client.SliceDigests;
import io.roster.server.core.listener.ClaimListener;
import io.roster.server.core.listener.SnapshotListener;
import io.roster.server.core.model.BatchDelta;
import io.roster.server.core.model.SelectedInstances;
import io.roster.server.core.model.ServiceSnapshot;
import io.roster.server.core.model.Zones;
import io.roster.server.loop.EventLoop;
import io.roster.server.loop.RisingClock;
import io.roster.server.outcome.Ack;
import io.roster.server.outcome.Outcome;
import io.roster.server.outcome.RegistryException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The changes of all commands that the loop applies in one go. When the loop has applied every command that had
 * arrived, or when many services have changed, the batch ends: each changed service publishes one list, the commands are
 * acknowledged, and the listeners are called. There is no timer: the busier the loop, the more changes of a service one
 * batch merges. Confined to the shard's loop.
 */
final class Batch implements ServiceObserver {

    private static final Logger log = LoggerFactory.getLogger(Batch.class);

    /** How long a service keeps its change log after its last subscriber has left, in case the subscriber returns. */
    private static final long LOG_AFTER_SUBSCRIBER_MS = 60_000;

    /**
     * The number of changed services at which a batch ends. What their commands have read is still in the cache of the
     * CPU then, and the clients get their responses sooner.
     */
    static final int LARGE = 32;

    private final EventLoop loop;
    private final RisingClock clock;
    private final Zones zones;
    private final RegistryCounters counters;
    private final NextChange nextChange;
    private final Consumer<ServiceState> afterwards;
    private final SliceDigests own;
    private final RecentChanges history;
    private final ChangeLogs logs;
    private final RemovedInstances removed;
    private final UnsavedInstances unsavedOwn;
    private final UnsavedInstances unsavedReplicas;
    private List<ServiceState> changed = new ArrayList<>();
    private List<PendingAck<?>> acks = new ArrayList<>();

    private boolean isEnding;
    private boolean hasBegun;

    /** Written by the loop. */
    private volatile long changes;

    /** Null if the server belongs to no cluster. */
    private @Nullable ClaimListener claimListener;

    /** Null if the server does not connect to instances. */
    private @Nullable CheckListener checkListener;

    /** An acknowledgement that waits until its service is published. */
    private record PendingAck<T extends @Nullable Object>(
            ServiceState service, @Nullable T value, Ack<T> ack) {

        void complete() {
            ack.doneSafely(Outcome.applied(service.list().snapshot().revision(), value));
        }

        void refuse() {
            ack.doneSafely(Outcome.refused(RegistryException.of(
                    RegistryException.Code.INTERNAL, "the server failed to publish the list; see its log")));
        }
    }

    /**
     * @param own the digests of the registrations of this server's clients
     * @param history receives each change
     * @param afterwards called for each changed service when the batch has ended
     */
    Batch(
            EventLoop loop,
            RisingClock clock,
            Zones zones,
            RegistryCounters counters,
            NextChange nextChange,
            SliceDigests own,
            RemovedInstances removed,
            RecentChanges history,
            ChangeLogs logs,
            UnsavedInstances unsavedOwn,
            UnsavedInstances unsavedReplicas,
            Consumer<ServiceState> afterwards) {
        this.unsavedOwn = unsavedOwn;
        this.unsavedReplicas = unsavedReplicas;
        this.history = history;
        this.logs = logs;
        this.removed = removed;
        this.own = own;
        this.loop = loop;
        this.clock = clock;
        this.zones = zones;
        this.counters = counters;
        this.nextChange = nextChange;
        this.afterwards = afterwards;
    }

    /** Reports each changed claim to a listener from now on. */
    void listen(ClaimListener listener) {
        claimListener = listener;
    }

    /** Reports new registrations and changed settings to the listener that schedules health checks, from now on. */
    void listen(CheckListener listener) {
        checkListener = listener;
    }

    @Override
    public EventLoop loop() {
        return loop;
    }

    @Override
    public RisingClock clock() {
        return clock;
    }

    @Override
    public Zones zones() {
        return zones;
    }

    /** Publishes the restored state, and marks the end of the restore; see {@link #hasBegun}. */
    void begin() {
        end();
        hasBegun = true;
    }

    @Override
    public boolean hasBegun() {
        return hasBegun;
    }

    @Override
    public void onAdded(Registration claim) {
        SliceDigests digests = digestsOf(claim);
        if (digests != null) {
            digests.add(claim.service().slice(), claim.digest());
        }
        reportOwn(claim);
        onNewest(claim);
    }

    @Override
    public void onClientUpdated(Registration claim) {
        markUnsaved(claim);
        countChange();
    }

    private void markUnsaved(Registration claim) {
        (claim.isRemote() ? unsavedReplicas : unsavedOwn).add(claim);
    }

    @Override
    public void onNewest(Registration claim) {
        markUnsaved(claim);
        CheckListener listener = checkListener;
        if (listener != null && !claim.isRemote()) {
            listener.onRegistered(claim);
        }
    }

    @Override
    public boolean awaitFirstCheck(CheckedInstance instance) {
        CheckListener listener = checkListener;
        return listener != null && listener.awaitFirstCheck(instance);
    }

    @Override
    public void onConfigured(ServiceState service) {
        CheckListener listener = checkListener;
        if (listener != null) {
            listener.onConfigured(service.name());
        }
    }

    @Override
    public void onRemoved(Registration claim) {
        // SavedRemovals handles those of this server's clients.
        if (claim.isRemote()) {
            markUnsaved(claim);
        }
        SliceDigests digests = digestsOf(claim);
        if (digests != null) {
            digests.remove(claim.service().slice(), claim.digest());
        }
        reportOwn(claim);
        CheckListener listener = checkListener;
        if (listener != null) {
            listener.onRemoved(claim);
        }
    }

    /** The digests that include a claim; null for persistent instances. */
    private @Nullable SliceDigests digestsOf(Registration claim) {
        if (claim.client() instanceof RemoteClient remote) {
            return remote.home().digests();
        }
        return claim.instance().isPersistent() ? null : own;
    }

    /** See {@link Registry#onClientChanged}. */
    void onClientChanged(List<Registration> claims, boolean isSaved) {
        if (isSaved) {
            claims.forEach(this::onClientUpdated);
        }
        claims.forEach(this::reportOwn);
        ClaimListener listener = claimListener;
        if (listener != null && changed.isEmpty()) {
            // No list has changed, so no batch will end.
            listener.onBatchEnd();
        }
    }

    private void reportOwn(Registration claim) {
        ClaimListener listener = claimListener;
        if (listener != null && claim.isOwn()) {
            listener.onChange(claim.service(), claim.instance().key());
        }
    }

    @Override
    public void onPublished(ServiceState service, BatchDelta delta) {
        history.add(service, delta);
        logs.onPublished(service);
    }

    @Override
    public void onChanged(ServiceState service, FactChange change) {
        history.add(service, change);
        if (change instanceof FactChange.OfInstance instance) {
            removed.addIfOutOfTraffic(service, instance.key());
        }
    }

    /** The recent changes of the services. */
    RecentChanges history() {
        return history;
    }

    @Override
    public void onFirstChange(ServiceState service) {
        if (changed.isEmpty()) {
            loop.execute(this::end);
        }
        changed.add(service);
        countChange();
        nextChange.changed();
    }

    private void countChange() {
        // The loop is the only writer: no update can be lost between reading and writing.
        long before = changes;
        changes = before + 1;
    }

    /** A number that grows with every change. Any thread. */
    long changes() {
        return changes;
    }

    /** Acknowledges a command when every reader can see its effect on a service. */
    <T extends @Nullable Object> void acknowledge(ServiceState service, @Nullable T value, Ack<T> ack) {
        if (service.list().isChanged()) {
            acks.add(new PendingAck<>(service, value, ack));
        } else {
            ack.doneSafely(Outcome.applied(service.list().snapshot().revision(), value));
        }
    }

    /** Ends the batch if it is large. Must not be called while a command is applied. */
    void endIfLarge() {
        // An acknowledgement may trigger another command, whose list must not overtake the one being published.
        if (changed.size() >= LARGE && !isEnding) {
            end();
        }
    }

    private void end() {
        isEnding = true;
        try {
            publishAll();
        } finally {
            isEnding = false;
        }
    }

    private void publishAll() {
        if (changed.isEmpty()) {
            return;
        }
        List<ServiceState> services = changed;
        List<PendingAck<?>> waiting = acks;
        changed = new ArrayList<>();
        acks = new ArrayList<>();
        // A service may have changed again after it was added.
        countChange();
        List<ServiceSnapshot> published = new ArrayList<>(services.size());
        List<List<SnapshotListener>> listeners = new ArrayList<>(services.size());
        Set<ServiceState> failed = Set.of();
        long loggedSinceMs = loop.nowMs() - LOG_AFTER_SUBSCRIBER_MS;
        for (ServiceState service : services) {
            nextChange.publishing(service.name());
            try {
                ServiceSnapshot before = service.list().snapshot();
                if (publish(service, loggedSinceMs)) {
                    counters.countListed(own(before), own(service.list().snapshot()));
                    published.add(service.list().snapshot());
                    listeners.add(List.copyOf(service.list().listeners()));
                }
            } catch (RuntimeException | Error failure) {
                log.error("the list of {} cannot be published", service.name(), failure);
                failed = failed.isEmpty() ? new HashSet<>() : failed;
                failed.add(service);
            }
        }
        counters.published.add(published.size());
        for (PendingAck<?> ack : waiting) {
            if (failed.contains(ack.service())) {
                ack.refuse();
            } else {
                ack.complete();
            }
        }
        for (int i = 0; i < published.size(); i++) {
            ServiceSnapshot snapshot = published.get(i);
            if (!listeners.get(i).isEmpty()) {
                listeners.get(i).forEach(listener -> runSafely(() -> listener.onSnapshot(snapshot)));
            }
        }
        services.forEach(service -> runSafely(() -> afterwards.accept(service)));
        ClaimListener listener = claimListener;
        if (listener != null) {
            runSafely(listener::onBatchEnd);
        }
    }

    /**
     * Publishes one service. A failure must not affect the other services of the batch: the list is then built again from
     * the registrations.
     */
    private boolean publish(ServiceState service, long loggedSinceMs) {
        try {
            return service.list()
                    .publish(service.list().isSubscribedSince(loggedSinceMs) ? logs.maxBytesOf(service) : 0);
        } catch (RuntimeException | Error failure) {
            counters.failures.incrementAndGet();
            log.error("the changes of {} cannot be published; its list will be rebuilt", service.name(), failure);
            service.list().publishWhole();
            return true;
        }
    }

    /** The instances that count in the statistics: none for an inherited list, which counts in its own namespace. */
    private static SelectedInstances own(ServiceSnapshot list) {
        return list.origin() == null ? list.all() : SelectedInstances.NONE;
    }

    /** The failure of one receiver must not keep the others from being called. */
    private static void runSafely(Runnable call) {
        try {
            call.run();
        } catch (RuntimeException | Error failure) {
            log.error("the receiver of a list failed", failure);
        }
    }
}
