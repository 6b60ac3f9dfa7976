// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.subscription;

import io.roster.client.InstanceList;
import io.roster.client.RosterException;
import io.roster.client.ServiceListener;
import io.roster.client.ServiceName;
import io.roster.client.View;
import io.roster.client.internal.cache.CacheKey;
import io.roster.client.internal.cache.LocalCache;
import io.roster.client.internal.cache.Saved;
import io.roster.client.internal.loop.Backoff;
import io.roster.client.internal.loop.EventLoop;
import io.roster.client.internal.session.Call;
import io.roster.client.internal.session.Calls;
import io.roster.client.internal.session.ProtoMapper;
import io.roster.client.internal.session.Session;
import io.roster.client.internal.session.SubscriptionKey;
import io.roster.proto.v1.Diff;
import io.roster.proto.v1.Reply;
import io.roster.proto.v1.ServerMessage;
import io.roster.proto.v1.ServiceRef;
import io.roster.proto.v1.Snapshot;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The subscriptions of a client. Any thread may subscribe, unsubscribe and read lists; all else is loop only, and only the loop
 * changes the map.
 */
public final class Subscriptions {
    private static final int MAX_LISTENERS = 10_000;

    private static final long RETRY_FIRST_MS = 100;

    /** The longest delay before a refused subscription is tried again. */
    public static final long RETRY_MAX_MS = 30_000;

    private final EventLoop loop;
    private final Calls calls;
    private final LocalCache cache;
    private final Executor executor;
    private final Backoff backoff;
    private final String namespace;
    private final Map<SubscriptionKey, Subscription> subscriptions = new ConcurrentHashMap<>();
    /** Never has a key of {@link #subscriptions}: a stream has one subscription for each. */
    private final ImplicitSubscriptions implicit;

    private @Nullable Session session;
    private @Nullable ListReceipts receipts;
    private int listeners;

    /**
     * @param executor runs the listeners
     * @param namespace the namespace of services for which the server names none
     */
    public Subscriptions(
            EventLoop loop,
            Calls calls,
            LocalCache cache,
            Executor executor,
            RandomGenerator random,
            String namespace) {
        this.loop = loop;
        this.calls = calls;
        this.cache = cache;
        this.executor = executor;
        this.backoff = new Backoff(RETRY_FIRST_MS, RETRY_MAX_MS, random);
        this.namespace = namespace;
        this.implicit = new ImplicitSubscriptions(loop, cache, backoff);
    }

    public Call<Void> subscribe(SubscriptionKey key, ServiceListener listener) {
        return calls.submit(new Subscribing(key, Objects.requireNonNull(listener, "listener")));
    }

    public Call<Void> unsubscribe(SubscriptionKey key, ServiceListener listener) {
        return calls.submit(new Unsubscribing(key, listener));
    }

    /** A list; null unless the application is subscribed to it and has received it. */
    public @Nullable InstanceList list(SubscriptionKey key) {
        Subscription subscription = subscriptions.get(key);
        return subscription == null ? null : subscription.list();
    }

    /** The lists of all explicit and implicit subscriptions. */
    public Stream<InstanceList> lists() {
        return Stream.concat(subscriptions.values().stream(), implicit.all())
                .flatMap(each -> Stream.ofNullable(each.list()));
    }

    /** The list of an implicit subscription, which this call keeps from expiring. */
    public @Nullable InstanceList implicitList(SubscriptionKey key) {
        return implicit.list(key);
    }

    /** A lookup for a choice has returned the current list. It is followed while there is something to choose. Loop only. */
    public void onLookupForChoice(SubscriptionKey key, InstanceList list) {
        if (list.select(true).isEmpty()) {
            implicit.end(key);
        } else if (!subscriptions.containsKey(key)) {
            implicit.start(key);
        }
    }

    /** The subscribed services, sorted. */
    public List<ServiceName> services() {
        return subscriptions.keySet().stream()
                .map(SubscriptionKey::service)
                .distinct()
                .sorted()
                .toList();
    }

    /**
     * Completes like a change of a service, but not before the subscribed list has it. So the client reads its own
     * writes. Implicit subscriptions of the service end instead, so that the next choice asks the server. Any thread.
     *
     * @param timeoutMs after this time, only the change itself is awaited
     */
    public CompletableFuture<Void> whenListed(ServiceName service, Call<Void> change, long timeoutMs) {
        Subscription subscription = subscriptions.get(new SubscriptionKey(service, View.ALL));
        CompletableFuture<Void> listed = new CompletableFuture<>();
        boolean waits = loop.execute(() -> {
            EventLoop.Timer timeout =
                    subscription == null ? () -> {} : loop.schedule(timeoutMs, () -> listed.complete(null));
            var unused = change.answer()
                    .thenCompose(applied -> {
                        implicit.end(service);
                        if (subscription == null) {
                            listed.complete(null);
                        } else {
                            subscription.whenListed(change.revision(), listed);
                        }
                        return listed;
                    })
                    .whenComplete((done, failure) -> timeout.cancel());
        });
        return waits ? change.answer().thenCompose(applied -> listed) : change.answer();
    }

    /**
     * Keeps a deregistration from waiting for the listener that has started it, if one has. Any thread.
     *
     * @param deregistered is asked on the loop
     */
    public void excuseCallingListener(Supplier<Set<ServiceName>> deregistered, CompletableFuture<?> deregistration) {
        Mailbox<?> calling = Mailbox.calling();
        if (calling == null) {
            return;
        }
        loop.execute(() -> {
            Set<ServiceName> services = deregistered.get();
            if (calling instanceof ListenerMailbox listening
                    && services.stream().anyMatch(listening::mayList)) {
                calling.excuse(deregistration);
            }
            if (!(executor instanceof ListenerThreads)) {
                // On an executor of the application, the others may be queued behind that listener.
                mailboxesOf(services).forEach(each -> each.excuse(deregistration));
            }
        });
    }

    /** Keeps the present lists in the local cache, so that the next start finds this client's instances in them. */
    public void stopSaving() {
        subscriptions.values().forEach(Subscription::stopSaving);
        implicit.stopSaving();
    }

    /** Ends all subscriptions without a message to the server. */
    public void close() {
        subscriptions.values().forEach(Subscription::end);
        subscriptions.clear();
        implicit.close();
    }

    /** Subscribes again on a new session. */
    public void resume(Session ready) {
        session = ready;
        receipts = new ListReceipts(loop, ready, this::whenDelivered);
        for (Subscription subscription : subscriptions.values()) {
            if (subscription.isConfirmed()) {
                subscription.resume(ready);
            }
        }
        implicit.resume(ready);
    }

    public void onLost() {
        session = null;
        subscriptions.values().forEach(Subscription::onLost);
        implicit.onLost();
    }

    /** A server has denied the client access. */
    public void onDenied() {
        subscriptions.values().forEach(Subscription::onDenied);
        implicit.onDenied();
    }

    /** The server has sent a snapshot or a diff, or asks for a receipt. */
    public void onPush(ServerMessage push) {
        if (push.hasReceiptRequest()) {
            Objects.requireNonNull(receipts).onRequest(push.getReceiptRequest());
        } else if (push.getSnapshot().getDenied()) {
            implicit.onDenied(
                    key(push.getSnapshot().getService(), push.getSnapshot().getView()));
        } else if (push.hasSnapshot()) {
            Snapshot snapshot = push.getSnapshot();
            Subscription subscription = find(snapshot.getService(), snapshot.getView());
            if (subscription != null) {
                subscription.onSnapshot(snapshot);
            }
        } else {
            Diff diff = push.getDiff();
            Subscription subscription = find(diff.getService(), diff.getView());
            if (subscription != null) {
                subscription.onDiff(diff);
            }
        }
    }

    private CompletableFuture<Void> whenDelivered(ServiceRef service) {
        return CompletableFuture.allOf(mailboxesOf(Set.of(ProtoMapper.service(service, namespace)))
                .map(Mailbox::whenDelivered)
                .toArray(CompletableFuture<?>[]::new));
    }

    private Stream<ListenerMailbox> mailboxesOf(Set<ServiceName> services) {
        return subscriptions.entrySet().stream()
                .filter(each -> services.contains(each.getKey().service()))
                .flatMap(each -> each.getValue().mailboxes().stream());
    }

    private @Nullable Subscription find(ServiceRef service, io.roster.proto.v1.View view) {
        SubscriptionKey key = key(service, view);
        Subscription explicit = subscriptions.get(key);
        return explicit == null ? implicit.find(key) : explicit;
    }

    private SubscriptionKey key(ServiceRef service, io.roster.proto.v1.View view) {
        return new SubscriptionKey(ProtoMapper.service(service, namespace), ProtoMapper.view(view));
    }

    /** Removes a listener; returns true if it was the last one, so that the subscription has ended. */
    private boolean remove(SubscriptionKey key, ServiceListener listener) {
        Subscription subscription = subscriptions.get(key);
        if (subscription == null || !subscription.remove(listener)) {
            return false;
        }
        listeners--;
        if (subscription.hasListeners()) {
            return false;
        }
        subscription.end();
        subscriptions.remove(key);
        return true;
    }

    private final class Subscribing extends Call<Void> {
        private final SubscriptionKey key;
        private final ServiceListener listener;
        private boolean isAdded;
        private boolean isAnsweredOffline;

        /** The last session that has responded with an error. */
        private @Nullable Session failedOn;

        Subscribing(SubscriptionKey key, ServiceListener listener) {
            super("subscribe " + key);
            this.key = key;
            this.listener = listener;
        }

        @Override
        protected void begin() {
            if (listeners >= MAX_LISTENERS) {
                fail(new RosterException(
                        RosterException.Code.RESOURCE_EXHAUSTED,
                        operation() + ": the client already has the maximum of " + MAX_LISTENERS
                                + " service listeners; unsubscribe those that are no longer used"));
                return;
            }
            implicit.end(key);
            Subscription subscription =
                    subscriptions.computeIfAbsent(key, any -> new Subscription(loop, key, backoff, cache, null));
            isAdded = subscription.add(new ListenerMailbox(key, listener, executor, loop));
            if (isAdded) {
                listeners++;
            }
            if (subscription.isConfirmed()) {
                answer().complete(null);
            }
        }

        @Override
        protected void sendOn(Session ready) {
            ready.send(ProtoMapper.subscribe(key, null), reply -> {
                onReply(reply);
                if (!isSuccess(reply)) {
                    failedOn = ready;
                    retryIfFailed();
                }
            });
        }

        /** After an answer without a server, the application will not try again, so the subscription does. */
        private void retryIfFailed() {
            Subscription subscription = subscriptions.get(key);
            if (isAnsweredOffline && subscription != null && session != null && session == failedOn) {
                subscription.resume(session);
            }
        }

        @Override
        protected boolean isRead() {
            return true;
        }

        /** An idle gRPC channel subscribes again when it wakes up, which may be during an outage. */
        @Override
        protected void answerFromMemory() {
            InstanceList last = cache.fromMemory(CacheKey.instances(key.service(), key.view()));
            if (last != null && !answer().isDone()) {
                restore(Saved.before(last.cacheAge().orElseThrow(), ServiceView.toCache(last)));
            }
        }

        @Override
        protected void answerFromCache(Runnable then) {
            cache.load(CacheKey.instances(key.service(), key.view()), this, this::restore, then);
        }

        private void restore(Saved<Snapshot> saved) {
            Subscription subscription = subscriptions.get(key);
            if (subscription != null && subscription.restore(saved)) {
                continueOffline();
            }
        }

        @Override
        protected void continueOffline() {
            Subscription subscription = subscriptions.get(key);
            if (subscription != null) {
                subscription.confirmOffline();
                isAnsweredOffline = true;
                answer().complete(null);
                retryIfFailed();
            }
        }

        @Override
        protected void onDenied() {
            cache.onDenied(CacheKey.instances(key.service(), key.view()));
        }

        @Override
        protected @Nullable Void accepted(Reply reply) {
            Subscription subscription = subscriptions.get(key);
            if (session != null && subscription != null) {
                subscription.onSubscribed(session);
            } else if (session != null) {
                // The call timed out or was cancelled before this reply. The server keeps one subscription per
                // key, so unsubscribing also ends an implicit subscription that has started since.
                implicit.end(key);
                session.send(ProtoMapper.unsubscribe(key), ignored -> {});
            }
            return null;
        }

        @Override
        protected void undo() {
            Subscription subscription = subscriptions.get(key);
            // Without a confirmation, accepted() ends the subscription when the reply arrives.
            boolean isConfirmed = subscription != null && subscription.isConfirmed();
            if (isAdded && remove(key, listener) && isConfirmed && session != null) {
                session.send(ProtoMapper.unsubscribe(key), ignored -> {});
            }
        }
    }

    /** Takes effect at once. The request to the server only saves pushes, so the caller does not wait for its reply. */
    private final class Unsubscribing extends Call<Void> {
        private final SubscriptionKey key;
        private final ServiceListener listener;

        Unsubscribing(SubscriptionKey key, ServiceListener listener) {
            super("unsubscribe " + key);
            this.key = key;
            this.listener = listener;
        }

        @Override
        protected void begin() {
            if (remove(key, listener) && session != null) {
                session.send(ProtoMapper.unsubscribe(key), ignored -> {});
            }
            answer().complete(null);
        }

        @Override
        protected void sendOn(Session ready) {
            throw new AssertionError("the call has ended already");
        }

        @Override
        protected @Nullable Void accepted(Reply reply) {
            throw new AssertionError("the call has ended already");
        }
    }
}
