// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.push;

import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.LargeValue;
import io.roster.server.core.model.SelectedInstances;
import io.roster.server.core.model.ServiceDiff;
import io.roster.server.core.model.ServiceSnapshot;
import io.roster.server.core.model.View;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of one subscription: the revision and the flags that its stream was last sent. A slow consumer costs only
 * this object, however many lists it misses. Confined to the push loop.
 */
final class SubscriptionState {

    /** Nothing was sent yet. */
    static final long NOTHING = -1;

    /** Selecting this many instances takes about as long as writing one message. */
    private static final int VIEW_COST_DIVISOR = 64;

    private final ServiceFeed feed;
    private final Outbox outbox;
    private final View view;
    private final SubscriptionKind kind;
    private long sentRevision;

    /** The zone to which the last list sent was limited, or empty; null if that is not known. */
    private @Nullable String sentZone = "";

    /** Whether the subscriber keeps its list of an earlier epoch in addition to new lists, while they are incomplete. */
    private boolean keepsEarlierList;

    /** Whether the last list sent was a protected one; null if that is not known. */
    private @Nullable Boolean sentProtected;

    /** Whether the last list sent was under self-preservation; only used while {@link #sentProtected} is known. */
    private boolean sentSelfPreserving;

    /** Whether the last list sent was a protected one for Nacos clients, too. This can change alone. */
    private boolean sentNacosProtected;

    /** Whether the last list sent was the fallback of a preferring view; only used while {@link #sentProtected} is known. */
    private boolean sentFallback;

    /** Whether it is in its outbox's queue. */
    boolean isQueued;

    /** Whether its pushes are {@linkplain Outbox#hold held back}. */
    boolean isHeld;

    /** Whether it was held again during its present hold. */
    boolean isHeldAgain;

    /** Whether it once had the latest list. Until then, the age of a change says nothing about the speed of pushes. */
    boolean hasCaughtUp;

    /** The last delayed receipt that has let a wait time out. */
    private Receipts.@Nullable Receipt overdue;

    /** See {@link SubscriptionPeriod#sinceMs}. */
    long sinceMs = SubscriptionPeriod.NOT_YET;

    /** Its place in its feed; -1 if it has left. */
    int index;

    /** When it was queued: the lower half of the loop's clock, which saves memory. */
    private int queuedAtMs;

    SubscriptionState(ServiceFeed feed, Outbox outbox, View view, SubscriptionKind kind, long sentRevision) {
        this.feed = feed;
        this.outbox = outbox;
        this.view = view;
        this.kind = kind;
        this.sentRevision = sentRevision;
    }

    ServiceFeed feed() {
        return feed;
    }

    Outbox outbox() {
        return outbox;
    }

    View view() {
        return view;
    }

    SubscriptionKind kind() {
        return kind;
    }

    long sentRevision() {
        return sentRevision;
    }

    /** Whether it has left its feed; a push that had begun before must skip it. */
    boolean isClosed() {
        return index < 0;
    }

    /** It waits from now on until its stream can take a message. */
    void queue(long nowMs) {
        isQueued = true;
        queuedAtMs = (int) nowMs;
    }

    /** How long it has waited in its outbox's queue. */
    int queuedForMs(long nowMs) {
        return (int) nowMs - queuedAtMs;
    }

    /** The next message will be the full list, whatever was sent before. */
    void resend() {
        sentRevision = NOTHING;
    }

    /**
     * Sends only later changes if the present list has this digest and no flags, or if an earlier one had this digest.
     *
     * @return the revision of that list; -1 if there is none
     */
    long resumeFrom(long digest) {
        ServiceSnapshot latest = outbox.select(feed.latest(), view);
        SelectedInstances selected = latest.select(view);
        if (selected.digest() == digest && !selected.isProtected() && !latest.isSelfPreserving()) {
            sentRevision = latest.revision();
            sentProtected = false;
            sentFallback = selected.isFallback();
            sentZone = latest.zone();
            sentSelfPreserving = false;
            return sentRevision;
        }
        long earlier = view.isAll() ? latest.earlierRevisionWith(digest) : -1;
        if (earlier >= 0) {
            sentRevision = earlier;
            sentZone = "";
            sentProtected = null;
        }
        return earlier;
    }

    /** The subscriber keeps its list of an earlier epoch in addition to new lists. */
    void keepEarlierList() {
        sentRevision = NOTHING;
        keepsEarlierList = true;
    }

    boolean keepsEarlierList() {
        return keepsEarlierList;
    }

    /** The lists are complete: the next message is a full list that replaces every earlier one. */
    void dropEarlierList() {
        keepsEarlierList = false;
        resend();
    }

    /** The last result of {@link #nextMessage} was not sent: the subscriber still has an earlier revision. */
    void notSent(long former) {
        sentRevision = former;
        sentZone = feed.latest().sameZone() == 0 ? "" : null;
        sentProtected = null;
    }

    /** The effort of a push: partial views are computed for each of them. */
    int pushCost() {
        return view.isAll() ? 1 : 1 + feed.latest().all().total() / VIEW_COST_DIVISOR;
    }

    /** The message that brings the subscriber up to date, which then counts as sent; null if there is none. */
    @Nullable
    Object nextMessage(Encoder encoder) {
        if (sentRevision == feed.latest().revision()) {
            return null;
        }
        ServiceSnapshot latest = outbox.select(feed.latest(), view);
        SelectedInstances selected = latest.select(view);
        boolean isSameProtection = sentProtected != null && sentProtected == selected.isProtected();
        ServiceDiff diff = needsFullList(latest, selected, isSameProtection) ? null : latest.since(sentRevision, view);
        sentRevision = latest.revision();
        sentZone = latest.zone();
        sentFallback = selected.isFallback();
        boolean isNacosProtected = selected.isProtected() && latest.hasNacosProtection();
        boolean hasSameFlags = isSameProtection
                && sentNacosProtected == isNacosProtected
                && sentSelfPreserving == latest.isSelfPreserving();
        sentProtected = selected.isProtected();
        sentNacosProtected = isNacosProtected;
        sentSelfPreserving = latest.isSelfPreserving();
        if (diff == null) {
            return full(latest, encoder);
        }
        if (diff.isEmpty() && hasSameFlags && !view.isAll()) {
            return null;
        }
        Object message = diff.derived().get(encoder, () -> new Encoded(encoder.diff(diff))).message;
        return message == null ? full(latest, encoder) : message;
    }

    /** A diff names only the instances that have changed, and not those that enter or leave because of the others. */
    private boolean needsFullList(ServiceSnapshot latest, SelectedInstances selected, boolean isSameProtection) {
        return sentRevision == NOTHING
                || !latest.zone().equals(sentZone)
                || (view.healthyOnly() && !isSameProtection)
                || (view.prefersMetadata() && (sentProtected == null || sentFallback != selected.isFallback()));
    }

    private @Nullable Object full(ServiceSnapshot latest, Encoder encoder) {
        if (keepsEarlierList) {
            List<InstanceKey> removed = outbox.removedFrom(feed.latest(), view);
            Object marked = latest.derived(view)
                    .get(
                            new IncompleteKey(encoder, view, removed.size()),
                            () -> new Encoded(encoder.incomplete(latest, view, removed)))
                    .message;
            sentRevision = marked == null ? NOTHING : sentRevision;
            return marked;
        }
        Object key = view.isAll() ? encoder : new FullKey(encoder, view);
        return latest.derived(view).get(key, () -> encoder.full(latest, view));
    }

    /** The key of a full list among the values derived from a snapshot. */
    private record FullKey(Encoder encoder, View view) {}

    /** The key of an incomplete list. */
    private record IncompleteKey(Encoder encoder, View view, int removedCount) {}

    /** A cached result of the encoder, so that null is cached, too. */
    private record Encoded(@Nullable Object message) implements LargeValue {

        @Override
        public int bytes() {
            return message instanceof LargeValue large ? large.bytes() : 0;
        }
    }

    /** A wait has timed out. A blocked listener says nothing about the other subscriptions of its client. */
    void onOverdue(Receipts.@Nullable Receipt receipt) {
        if (receipt != null && receipt.isDelayed()) {
            overdue = receipt;
        } else {
            outbox.isSilent = true;
        }
    }

    /** Whether a wait has timed out, and the subscriber has not caught up since. */
    boolean isSilent() {
        return outbox.isSilent || (overdue != null && !overdue.isReceived());
    }
}
