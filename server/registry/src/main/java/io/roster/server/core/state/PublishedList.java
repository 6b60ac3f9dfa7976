// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.core.listener.SnapshotListener;
import io.roster.server.core.model.BatchDelta;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.ServiceSnapshot;
import io.roster.server.core.model.TrafficRules;
import io.roster.server.core.model.VisibleInstance;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The list of a service that readers see, who listens to it, and what has changed since. Thread: the shard's loop, except for {@link #snapshot}. */
final class PublishedList {

    private final ServiceState service;
    private final ServiceObserver observer;
    private final List<SnapshotListener> listeners = new ArrayList<>(1);

    /** When the server began to hold the service, on the loop's clock. It knows nothing of earlier use. */
    long observedSinceMs;

    /** When the last listener left, on the loop's clock; only used while there is none. */
    private long subscribedUntilMs = Long.MIN_VALUE;

    /** Null if nothing has changed since the last published list. */
    private @Nullable UnpublishedChanges unpublished;

    /** Null until the service or one of its instances has a slow start. */
    private @Nullable SlowStarts slowStarts;

    /** Null unless the service has listeners and its namespace has a parent. Only {@link Inheritance} sets it. */
    Inheritance.@Nullable ParentList parent;

    /** When a client last queried the list, on the loop's clock. Any thread. */
    volatile long queriedAtMs = Long.MIN_VALUE;

    /** See {@link CallerLists#hiddenChangedAtMs}. Any thread. */
    volatile long hiddenChangedAtMs;

    /** The memory of its change log. Only {@link ChangeLogs} uses it. */
    long logBytes;

    private volatile ServiceSnapshot published;

    PublishedList(ServiceState service, ServiceSnapshot published, ServiceObserver observer) {
        this.service = service;
        this.published = published;
        this.observer = observer;
    }

    /** The list that readers see. Any thread. */
    ServiceSnapshot snapshot() {
        return published;
    }

    /** A claim was added, or has got another time. */
    void onRegistered(Registration claim) {
        if (slowStarts == null
                && (claim.inTrafficSinceMs != 0
                        || TrafficRules.slowStartMs(service.settings(), claim.instance()) > 0)) {
            useSlowStarts();
        }
        claim.isSinceGiven &= slowStarts != null;
    }

    void useSlowStarts() {
        slowStarts = slowStarts == null ? new SlowStarts(service, observer) : slowStarts;
    }

    boolean hasSlowStarts() {
        return slowStarts != null;
    }

    UnpublishedChanges changes() {
        UnpublishedChanges changes = unpublished;
        if (changes == null) {
            changes = new UnpublishedChanges();
            unpublished = changes;
            observer.onFirstChange(service);
        }
        return changes;
    }

    /** Describes a change of the last published list. */
    ListChange describe(VisibleInstance after, @Nullable Instance before) {
        UnpublishedChanges.Cause cause = unpublished == null ? null : unpublished.causeOf(after.key());
        Registration claim = cause == null ? service.instances().newest(after.key()) : cause.claim();
        return ListChange.of(published, after, before, cause == null ? ChangeReason.REGISTERED : cause.reason(), claim);
    }

    /** Reports how the facts have changed since the end of the last batch. */
    void factChanges(long revision, Consumer<FactChange> changes) {
        if (unpublished != null) {
            unpublished.compare(service, observer.loop().wallClockMs(), revision, changes);
        }
    }

    /** Whether there are changes that are not published yet. */
    boolean isChanged() {
        return unpublished != null;
    }

    /**
     * Publishes the list if consumers would see a difference.
     *
     * @param maxLogBytes see {@link ServiceSnapshot#next}
     * @return whether a list was published
     */
    boolean publish(long maxLogBytes) {
        service.updateFallbacks();
        if (slowStarts != null && unpublished != null) {
            slowStarts.update(unpublished);
        }
        List<VisibleInstance> changes = unpublished == null ? List.of() : unpublished.before();
        ServiceSnapshot before = published;
        assert changes.isEmpty() || wasPublished(changes.get(0))
                : "changed without a call of beforeChange: " + changes.get(0);
        BatchDelta delta = BatchDelta.between(changes, service::visible);

        boolean isSelfPreserving = service.isSelfPreserving();
        if (parent != null && service.visible().length == 0) {
            published = parent.replace(before, observer.clock());
        } else if (before.origin() != null) {
            published = before.replacedBy(
                    List.of(service.visible()), service.settings(), isSelfPreserving, observer.clock());
        } else if (delta.size() > 0
                || before.differsWith(service.settings())
                || before.isSelfPreserving() != isSelfPreserving) {
            published = before.next(
                    delta, service::visible, service.settings(), isSelfPreserving, maxLogBytes, observer.clock());
        }
        factChanges(published.revision(), this::onChanged);
        if (published.revision() == before.revision()) {
            unpublished = null;
            return false;
        }
        observer.onPublished(service, delta);
        unpublished = null;
        return true;
    }

    private void onChanged(FactChange change) {
        observer.onChanged(service, change);
        if (service.hasOtherVips()) {
            hiddenChangedAtMs = observer.clock().nowMs();
        }
    }

    /** Publishes the list as the registrations are now, whatever was published before. */
    void publishWhole() {
        unpublished = null;
        published = published.replacedBy(
                List.of(service.visible()), service.settings(), service.isSelfPreserving(), observer.clock());
    }

    /** Whether consumers saw this in the last published list; must hold for the first change of a batch. */
    private boolean wasPublished(VisibleInstance before) {
        return Objects.equals(published.origin() == null ? published.find(before.key()) : null, before.instance());
    }

    List<SnapshotListener> listeners() {
        return listeners;
    }

    /** A listener has left. */
    void subscribedUntil(long nowMs) {
        subscribedUntilMs = nowMs;
    }

    /** Whether the service has a listener, or had one after the given moment. */
    boolean isSubscribedSince(long sinceMs) {
        return !listeners.isEmpty() || subscribedUntilMs > sinceMs;
    }
}
