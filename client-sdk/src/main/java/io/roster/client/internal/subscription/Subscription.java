// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.subscription;

import io.roster.client.InstanceList;
import io.roster.client.ServiceListener;
import io.roster.client.internal.cache.CacheKey;
import io.roster.client.internal.cache.LocalCache;
import io.roster.client.internal.cache.Saved;
import io.roster.client.internal.loop.Backoff;
import io.roster.client.internal.loop.EventLoop;
import io.roster.client.internal.session.ProtoMapper;
import io.roster.client.internal.session.Session;
import io.roster.client.internal.session.SnapshotParts;
import io.roster.client.internal.session.SubscriptionKey;
import io.roster.proto.v1.ClientMessage;
import io.roster.proto.v1.Diff;
import io.roster.proto.v1.Have;
import io.roster.proto.v1.Reply;
import io.roster.proto.v1.Snapshot;
import java.time.Instant;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One subscribed list and its listeners, across sessions. Loop only, except that any thread may read {@link #list}. */
final class Subscription {
    private static final Logger log = LoggerFactory.getLogger(Subscription.class);

    private final EventLoop loop;
    private final SubscriptionKey key;
    private final Backoff backoff;
    private final LocalCache cache;
    private final CacheKey<Snapshot> cacheKey;
    /** Ends an implicit subscription that a server has rejected; null for an explicit one, which keeps trying. */
    private final @Nullable Runnable onRejected;

    private final SnapshotParts parts = new SnapshotParts();
    private final List<ListenerMailbox> mailboxes = new ArrayList<>();

    /** The client's own changes that the list does not have yet, with their revisions. */
    private final IdentityHashMap<CompletableFuture<Void>, Long> unlisted = new IdentityHashMap<>(0);

    private ServiceView view;
    /** When the list was saved, as long as it is the one from the local cache. */
    private @Nullable Instant savedAt;

    private @Nullable Session session;
    /** Whether a call to subscribe has succeeded, with or without a server. Only then do later sessions resume it. */
    private boolean isConfirmed;

    private boolean isCurrent;
    private boolean savesLists = true;
    /** Whether a server has denied access, and none has confirmed the list since. */
    private boolean isDenied;
    /** Whether the full list was requested. Diffs are ignored until it arrives. */
    private boolean awaitsSnapshot = true;

    private int attempt;
    private EventLoop.@Nullable Timer retry;
    private volatile @Nullable InstanceList list;

    Subscription(
            EventLoop loop, SubscriptionKey key, Backoff backoff, LocalCache cache, @Nullable Runnable onRejected) {
        this.onRejected = onRejected;
        this.loop = loop;
        this.key = key;
        this.backoff = backoff;
        this.cache = cache;
        this.cacheKey = CacheKey.instances(key.service(), key.view());
        this.view = new ServiceView(key.view());
    }

    /** The list as listeners have it; null before the first one. Any thread. */
    @Nullable
    InstanceList list() {
        return list;
    }

    boolean isConfirmed() {
        return isConfirmed;
    }

    void stopSaving() {
        savesLists = false;
    }

    boolean hasListeners() {
        return !mailboxes.isEmpty();
    }

    List<ListenerMailbox> mailboxes() {
        return mailboxes;
    }

    /** Completes a future when the list has a revision of the present server, or when that server cannot send it. */
    void whenListed(long revision, CompletableFuture<Void> listed) {
        if (awaits(revision)) {
            unlisted.put(listed, revision);
            var unused = listed.thenRun(() -> unlisted.remove(listed));
        } else {
            listed.complete(null);
        }
    }

    private boolean awaits(long revision) {
        return session != null && retry == null && !view.has(session.welcome().getEpoch(), revision);
    }

    private void completeListed() {
        Map.copyOf(unlisted).forEach((listed, revision) -> {
            if (!awaits(revision)) {
                listed.complete(null);
            }
        });
    }

    /** Adds a listener; returns false if there is an equal one. */
    boolean add(ListenerMailbox mailbox) {
        if (mailboxes.stream().anyMatch(other -> other.listener().equals(mailbox.listener()))) {
            return false;
        }
        mailboxes.add(mailbox);
        InstanceList known = list;
        if (known != null) {
            mailbox.put(known);
        }
        return true;
    }

    /** Removes a listener; returns false if there is none. */
    boolean remove(ServiceListener listener) {
        return mailboxes.removeIf(mailbox -> {
            boolean isFound = mailbox.listener().equals(listener);
            if (isFound) {
                mailbox.close();
            }
            return isFound;
        });
    }

    /** The server has acknowledged the subscription; its first list follows. */
    void onSubscribed(Session ready) {
        isConfirmed = true;
        session = ready;
    }

    /** Keeps the subscription in effect although no server has acknowledged it. */
    void confirmOffline() {
        isConfirmed = true;
    }

    /** Uses a list from the local cache until a server sends one. Returns whether the subscription has a list now. */
    boolean restore(Saved<Snapshot> saved) {
        if (!view.hasList() && view.restore(saved.value())) {
            savedAt = saved.at();
            isConfirmed = true;
            publish();
        }
        return view.hasList();
    }

    /** A server has denied access. If the list is from the local cache, listeners get an empty one. */
    void onDenied() {
        isDenied = true;
        if (savedAt != null) {
            savedAt = null;
            view = new ServiceView(key.view());
            awaitsSnapshot = true;
            list = null;
            InstanceList empty = view.list(false);
            mailboxes.forEach(mailbox -> mailbox.put(empty));
        }
    }

    /** Subscribes on a new session, starting from the revision of the list. */
    void resume(Session ready) {
        onLost();
        session = ready;
        awaitsSnapshot = !view.hasList();
        subscribe(ready, view.have());
    }

    /** The session has ended: the list stays and is stale. */
    void onLost() {
        session = null;
        isCurrent = false;
        parts.discard();
        cancelRetry();
        publish();
        completeListed();
    }

    /** Ends the subscription; its listeners receive no more events. Its last list stays in memory for an outage. */
    void end() {
        if (list != null && savedAt == null && !isDenied) {
            keepInMemory(list);
        }
        session = null;
        mailboxes.forEach(ListenerMailbox::close);
        mailboxes.clear();
        cancelRetry();
        completeListed();
    }

    /** The server has sent the list or a part of it. */
    void onSnapshot(Snapshot part) {
        if (session == null) {
            // The server sends the list after its reply, so this part belongs to an earlier subscription.
            return;
        }
        try {
            Snapshot whole = parts.add(part);
            if (whole != null) {
                replaceList(whole);
            }
        } catch (SnapshotParts.TooLongException tooLong) {
            log.warn("cannot use the instance list of {}: {}", key, tooLong.getMessage());
            resynchronize();
        }
    }

    private void replaceList(Snapshot snapshot) {
        if (!view.apply(snapshot)) {
            log.warn(
                    "{}: the list of revision {} does not match its digest; requesting it again",
                    key,
                    snapshot.getRevision());
            resynchronize();
            return;
        }
        awaitsSnapshot = false;
        becomeCurrent();
    }

    void onDiff(Diff diff) {
        if (awaitsSnapshot) {
            return;
        }
        if (!view.apply(diff)) {
            log.warn(
                    "{}: the diff from revision {} to {} does not match the list; requesting the full list",
                    key,
                    diff.getFromRevision(),
                    diff.getToRevision());
            resynchronize();
            return;
        }
        becomeCurrent();
    }

    private void subscribe(Session ready, @Nullable Have have) {
        ClientMessage.Builder request = ProtoMapper.subscribe(key, have);
        request.getSubscribeBuilder().setImplicit(onRejected != null);
        ready.send(request, reply -> onReply(ready, have, reply));
    }

    private void onReply(Session ready, @Nullable Have have, Reply reply) {
        if (session != ready) {
            return;
        }
        if (reply.getCode() != Reply.Code.CODE_OK) {
            onRejection(reply);
        } else if (reply.hasHave()) {
            view.continueFrom(reply.getHave());
            becomeCurrent();
        } else if (have != null && have.getEpoch() == ready.welcome().getEpoch()) {
            // The server has not restarted: either nothing has changed, or a diff follows at once.
            becomeCurrent();
        }
    }

    private void onRejection(Reply reply) {
        if (ProtoMapper.isDenial(reply)) {
            cache.onDenied(cacheKey);
            onDenied();
        }
        if (onRejected == null) {
            log.warn("cannot resubscribe to {}: {}", key, ProtoMapper.text(reply));
            subscribeLater();
        } else {
            log.debug("cannot subscribe to {}, so each choice asks the server: {}", key, ProtoMapper.text(reply));
            onRejected.run();
        }
    }

    private void becomeCurrent() {
        isDenied = false;
        isCurrent = true;
        savedAt = null;
        attempt = 0;
        publish();
        completeListed();
    }

    /** Requests the full list: at once the first time, then with increasing delays. */
    private void resynchronize() {
        awaitsSnapshot = true;
        isCurrent = false;
        publish();
        if (attempt == 0 && session != null) {
            attempt++;
            subscribe(session, null);
        } else {
            subscribeLater();
        }
    }

    private void subscribeLater() {
        if (retry == null) {
            retry = loop.schedule(backoff.delayMs(attempt++), this::retry);
        }
    }

    private void retry() {
        retry = null;
        if (session != null) {
            subscribe(session, awaitsSnapshot ? null : view.have());
        }
    }

    private void cancelRetry() {
        attempt = 0;
        if (retry != null) {
            retry.cancel();
            retry = null;
        }
    }

    private void publish() {
        if (!view.hasList()) {
            return;
        }
        InstanceList before = list;
        InstanceList now =
                savedAt == null ? view.list(isCurrent) : view.list(false).cachedAt(savedAt);
        if (before == null || !ListComparison.areEqual(before, now)) {
            list = now;
            mailboxes.forEach(mailbox -> mailbox.put(now));
            if (savesLists && !now.isStale()) {
                cache.save(cacheKey, () -> ServiceView.toCache(now));
                if (cache.fromMemory(cacheKey) != null) {
                    // Lookups must not fall back to an older list.
                    keepInMemory(now);
                }
            }
        }
    }

    private void keepInMemory(InstanceList last) {
        Have have = view.have();
        if (have != null) {
            cache.keepInMemory(cacheKey, have.getEpoch(), have.getRevision(), last);
        }
    }
}
