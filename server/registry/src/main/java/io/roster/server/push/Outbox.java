// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.push;

import io.roster.server.client.Client;
import io.roster.server.client.CloseReason;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.LargeValue;
import io.roster.server.core.model.ListConsumer;
import io.roster.server.core.model.MigrationMarks;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.model.ServiceSnapshot;
import io.roster.server.core.model.View;
import io.roster.server.core.state.CallerLists;
import io.roster.server.core.state.Registry;
import io.roster.server.outcome.RegistryException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The subscriptions of one stream and the queue of those with a newer list. It queues subscriptions, not messages: a
 * message is encoded when the stream can take it. A slow consumer therefore costs one {@link SubscriptionState} for
 * each subscription and delays no other stream. Confined to the loop of its {@link Fanout}.
 */
public final class Outbox {

    /** Answers a request for a subscription. */
    @FunctionalInterface
    public interface Answer {

        /**
         * Called before anything is sent.
         *
         * @param revision the service's revision
         * @param known the revision whose list the subscriber has already, from another server; -1 if there is none
         */
        void send(long revision, long known);
    }

    /** The value of {@code have} of a subscriber without a list. */
    public static final long HAVE_NOTHING = SubscriptionState.NOTHING;

    /** The value of {@code have} of a subscriber that has a list of an earlier epoch, while lists are incomplete. */
    public static final long HAVE_EARLIER_EPOCH = -2;

    private static final int NOT_SENT = -1;

    /** The time of a confirmation is kept only for so many of the last deliveries. */
    private static final int MAX_UNCONFIRMED = 32;

    private final Fanout fanout;
    private final SubscriptionLimits limits;
    private final Client client;
    private final boolean isConsumer;
    private final ListConsumer.Dialect dialect;
    private final Encoder encoder;
    private final OutboundStream stream;
    private final Map<Key, SubscriptionState> subscriptions = new HashMap<>(2);
    private Receipts receipts = Receipts.NONE;

    /** Created when a subscription has to wait for the first time: most streams never need it. */
    private @Nullable Queue<SubscriptionState> queue;

    /** The newest delivery that the client may still confirm. */
    private @Nullable ListDelivery unconfirmed;

    /** The zone of the client; null until a service needs it. */
    private @Nullable String zone;

    /** Whether the client has let a wait for its confirmation time out, and has confirmed nothing since. */
    boolean isSilent;

    private record Key(ServiceName service, View view) {}

    Outbox(Fanout fanout, int maxSubscriptions, Client client, Encoder encoder, OutboundStream stream) {
        this.fanout = fanout;
        this.limits = new SubscriptionLimits(maxSubscriptions);
        this.client = client;
        this.isConsumer = !client.info().app().equals(MigrationMarks.APP);
        this.dialect = CallerLists.dialectOf(client);
        this.encoder = encoder;
        this.stream = stream;
    }

    /** The value of {@code have} of a subscriber whose list is from another server, or from an earlier run of this one. */
    public static long haveOfOtherEpoch(Registry registry, long epoch) {
        registry.lists().states().onListOf(epoch);
        return registry.lists().states().isIncomplete() ? HAVE_EARLIER_EPOCH : HAVE_NOTHING;
    }

    /**
     * Subscribes the stream to a service and sends what is newer than {@code have}. Subscribing again has no effect,
     * but without {@code have} the full list is sent again.
     *
     * @param have the revision that the subscriber has of this epoch, {@link #HAVE_NOTHING} or
     *     {@link #HAVE_EARLIER_EPOCH}
     * @param beforePush called with the service's revision before anything is sent, so that the request can be answered
     *     first
     * @throws RegistryException RESOURCE_EXHAUSTED if the stream has too many subscriptions, or if there are too many
     *     different views of the service
     */
    public void subscribe(ServiceName service, View view, long have, LongConsumer beforePush) {
        subscribe(service, view, SubscriptionKind.EXPLICIT, have, 0, (revision, known) -> beforePush.accept(revision));
    }

    /**
     * See {@link #subscribe(ServiceName, View, long, LongConsumer)}.
     *
     * @param kind a subscription of the other kind is replaced
     * @param digest the digest of a list that the subscriber has from another server of the cluster, or 0. If the service has the
     *     same list now or had it lately, only later changes are sent.
     */
    public void subscribe(
            ServiceName service, View view, SubscriptionKind kind, long have, long digest, Answer beforePush) {
        SubscriptionState subscription = subscriptions.get(new Key(service, view));
        if (subscription == null || subscription.kind() != kind) {
            subscription = add(service, view, kind, have);
        } else if (have == HAVE_NOTHING) {
            subscription.resend();
        }
        long known = have < 0 && digest != 0 ? subscription.resumeFrom(digest) : -1;
        if (have == HAVE_EARLIER_EPOCH && known < 0) {
            subscription.keepEarlierList();
        }
        beforePush.send(subscription.feed().latest().revision(), known);
        push(subscription);
    }

    private SubscriptionState add(ServiceName service, View view, SubscriptionKind kind, long have) {
        limits.checkRoom(fanout.registry().budgets().heap(), client, service, view, kind);
        ServiceFeed feed = fanout.join(service, view, kind, client);
        // With zones, the revision does not show which instances the subscriber has.
        boolean isKnown = have <= feed.latest().revision() && feed.latest().sameZone() == 0;
        SubscriptionState subscription = new SubscriptionState(feed, this, view, kind, isKnown ? have : HAVE_NOTHING);
        if (feed.latest().sameZone() > 0) {
            updateZone();
        }
        feed.add(subscription);
        unsubscribe(service, view);
        // With the feed's name, the request's copy of it can be freed.
        subscriptions.put(new Key(feed.service(), view), subscription);
        limits.count(subscription, 1);
        if (kind == SubscriptionKind.EXPLICIT) {
            fanout.lost().onSubscribed(service, client);
        }
        return subscription;
    }

    /**
     * Holds back the pushes of an existing subscription for a time, and then sends what it needs. Further calls in that time
     * double it, but only once, so a client that keeps subscribing still gets its pushes.
     */
    public void hold(ServiceName service, View view, long holdMs) {
        SubscriptionState subscription = Objects.requireNonNull(subscriptions.get(new Key(service, view)));
        subscription.isHeldAgain = subscription.isHeld;
        if (subscription.isHeld) {
            return;
        }
        subscription.isHeld = true;
        long revision = subscription.feed().latest().revision();
        fanout.loop().after(holdMs, () -> {
            if (subscription.isHeldAgain) {
                fanout.loop().after(holdMs, () -> release(subscription, revision));
            } else {
                release(subscription, revision);
            }
        });
    }

    private void release(SubscriptionState subscription, long heldAtRevision) {
        subscription.isHeld = false;
        // If an instance has left meanwhile, even the first push counts as the delivery of that change.
        subscription.hasCaughtUp |= subscription.feed().lossRevision() > heldAtRevision;
        if (!fanout.isMuted()) {
            push(subscription);
        }
    }

    /**
     * Ends a subscription.
     *
     * @return false if there was none
     */
    public boolean unsubscribe(ServiceName service, View view) {
        SubscriptionState subscription = subscriptions.remove(new Key(service, view));
        if (subscription == null) {
            return false;
        }
        if (queue != null) {
            queue.remove(subscription);
        }
        limits.count(subscription, -1);
        fanout.leave(subscription);
        return true;
    }

    /** The stream can take messages again. */
    public void onReady() {
        fanout.slowConsumers().remove(stream);
        // Each waiting subscription is tried once: those with a long list may have to wait for memory.
        Queue<SubscriptionState> waiting = queue;
        if (waiting == null) {
            return;
        }
        for (int left = waiting.size(); left > 0 && stream.isReady() && !fanout.isMuted(); left--) {
            SubscriptionState subscription = waiting.poll();
            if (subscription == null) {
                return;
            }
            subscription.isQueued = false;
            if (send(subscription) == NOT_SENT) {
                enqueue(subscription);
            }
        }
        if (!waiting.isEmpty()) {
            fanout.slowConsumers().add(stream);
        }
    }

    /**
     * The stream has ended: all its subscriptions end. Calling it again has no effect.
     *
     * @param reason if the client was lost, it may still use its lists for a while
     */
    public void close(CloseReason reason) {
        List<SubscriptionState> remaining = new ArrayList<>(subscriptions.values());
        subscriptions.clear();
        queue = null;
        fanout.slowConsumers().remove(stream);
        if (unconfirmed != null) {
            unconfirmed.giveUp();
            unconfirmed = null;
        }

        for (SubscriptionState subscription : remaining) {
            if (reason == CloseReason.LOST && subscription.kind() == SubscriptionKind.EXPLICIT) {
                fanout.lost()
                        .add(
                                SubscriptionView.of(subscription),
                                confirms(),
                                fanout.loop().nowMs());
            }
            limits.count(subscription, -1);
            fanout.leave(subscription);
        }
    }

    /** Finds out from now on by these receipts whether the client uses its lists. */
    public void confirmBy(Receipts newReceipts) {
        receipts = newReceipts;
    }

    /** False for another site, which subscribes to every service, and calls none. */
    boolean isConsumer() {
        return isConsumer;
    }

    boolean confirms() {
        return !receipts.equals(Receipts.NONE);
    }

    /** The receipt for the last list of a subscription; null if the client cannot confirm lists. May ask the client for it. */
    Receipts.@Nullable Receipt receipt(SubscriptionState subscription) {
        ServiceName service = subscription.feed().service();
        Receipts.Receipt receipt = receipts.forLast(service, subscription.view());
        for (ListDelivery each = unconfirmed; each != null; each = each.earlier) {
            if (each.receipt == null && each.service.equals(service)) {
                each.receipt = receipt;
            }
        }
        return receipt;
    }

    /** The client has confirmed some list. */
    public void onReceipt() {
        isSilent = false;
        ListDelivery later = null;
        for (ListDelivery each = unconfirmed; each != null; each = each.earlier) {
            Receipts.Receipt receipt = each.receipt;
            if (receipt == null || !receipt.isReceived()) {
                later = each;
                continue;
            }
            each.confirmedAfterMs = (int) Math.max(0, fanout.loop().wallClockMs() - each.sentMs);
            each.receipt = null;
            if (later == null) {
                unconfirmed = each.earlier;
            } else {
                later.earlier = each.earlier;
            }
        }
    }

    private void onDelivered(SubscriptionState subscription, long nowMs) {
        ServiceName service = subscription.feed().service();
        ListDelivery delivery = new ListDelivery(service, subscription.sentRevision(), client.id(), nowMs);
        fanout.deliveries().add(delivery);
        if (confirms()) {
            delivery.receipt = receipts.isUnasked() ? receipts.forLast(service, subscription.view()) : null;
            delivery.earlier = unconfirmed;
            unconfirmed = delivery;
            ListDelivery last = delivery;
            for (int i = 1; i < MAX_UNCONFIRMED && last.earlier != null; i++) {
                last = last.earlier;
            }
            if (last.earlier != null) {
                last.earlier.giveUp();
                last.earlier = null;
            }
        }
    }

    /** A list with the zone and the weights that the client gets. */
    ServiceSnapshot select(ServiceSnapshot whole, View view) {
        if (zone == null && whole.sameZone() > 0) {
            zone = fanout.registry().lists().zoneOf(client);
        }
        return whole.forConsumer(consumer(view), fanout.registry().traffic().zones());
    }

    /** The instances that the client must not keep in addition to an incomplete list. */
    List<InstanceKey> removedFrom(ServiceSnapshot list, View view) {
        return fanout.registry().lists().states().removed().of(list, view);
    }

    /** The client as the consumer of a view. It has no zone until one of its services is zone-aware. */
    ListConsumer consumer(View view) {
        return new ListConsumer(zone == null ? "" : zone, view, dialect);
    }

    /** Sends the lists again that depend on the zone of the client, if it has another one now. */
    void updateZone() {
        String next = fanout.registry().lists().zoneOf(client);
        List<SubscriptionState> affected = zone == null || zone.equals(next)
                ? List.of()
                : subscriptions.values().stream()
                        .filter(each -> each.feed().latest().sameZone() > 0)
                        .toList();
        affected.forEach(each -> fanout.deliveries().end(each, fanout.loop().wallClockMs()));
        zone = next;
        for (SubscriptionState each : affected) {
            each.sinceMs = SubscriptionPeriod.NOT_YET;
            each.resend();
            push(each);
        }
    }

    /** See {@link OutboundStream#isReady}. */
    boolean isReady() {
        return stream.isReady();
    }

    /** The services that this stream is subscribed to, as a copy. */
    public Set<ServiceName> services() {
        return subscriptions.keySet().stream().map(Key::service).collect(Collectors.toUnmodifiableSet());
    }

    /** The subscriptions of one kind, as a copy. */
    public List<SubscriptionView> subscriptions(SubscriptionKind kind) {
        return subscriptions.values().stream()
                .filter(each -> each.kind() == kind)
                .map(SubscriptionView::of)
                .toList();
    }

    Client client() {
        return client;
    }

    /**
     * Sends what a subscription needs, or queues it until the stream can take it.
     *
     * @return the bytes that were sent, as far as they are known
     */
    int push(SubscriptionState subscription) {
        if (subscription.isQueued || subscription.isClosed()) {
            return 0;
        }
        int bytes = stream.isReady() && (queue == null || queue.isEmpty()) ? send(subscription) : NOT_SENT;
        if (bytes == NOT_SENT) {
            enqueue(subscription);
            fanout.slowConsumers().add(stream);
        }
        return Math.max(0, bytes);
    }

    private void enqueue(SubscriptionState subscription) {
        Queue<SubscriptionState> waiting = queue == null ? new ArrayDeque<>(2) : queue;
        queue = waiting;
        subscription.queue(fanout.loop().nowMs());
        waiting.add(subscription);
    }

    /** Sends what a subscription needs. Returns its bytes, or {@link #NOT_SENT} if there is no memory for it at the moment. */
    private int send(SubscriptionState subscription) {
        if (subscription.sinceMs == SubscriptionPeriod.NOT_YET && !subscription.keepsEarlierList()) {
            subscription.sinceMs = fanout.loop().wallClockMs();
        }
        if (subscription.isHeld) {
            return 0;
        }
        long former = subscription.sentRevision();
        Object message = subscription.nextMessage(encoder);
        if (message == null) {
            subscription.hasCaughtUp = true;
            return 0;
        }
        if (!stream.hasRoomFor(message)) {
            subscription.notSent(former);
            return NOT_SENT;
        }
        stream.send(message);
        if (former >= 0 || subscription.hasCaughtUp) {
            ServiceSnapshot latest = subscription.feed().latest();
            long nowMs = fanout.loop().wallClockMs();
            if (former >= 0 && subscription.hasCaughtUp) {
                fanout.delays(encoder.protocol()).record(nowMs - latest.publishedAtMs());
            }
            if (subscription.feed().lossRevision() > former) {
                onDelivered(subscription, nowMs);
            }
        }
        subscription.hasCaughtUp = true;
        return message instanceof LargeValue large ? large.bytes() : 0;
    }
}
