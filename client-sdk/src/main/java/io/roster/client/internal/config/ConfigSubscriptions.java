// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.config;

import io.roster.client.CiphertextPolicy;
import io.roster.client.ConfigListener;
import io.roster.client.ConfigName;
import io.roster.client.internal.loop.Backoff;
import io.roster.client.internal.loop.EventLoop;
import io.roster.client.internal.session.Call;
import io.roster.client.internal.session.Calls;
import io.roster.client.internal.session.Rejection;
import io.roster.client.internal.session.Session;
import io.roster.proto.v1.Configuration;
import io.roster.proto.v1.Reply;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The subscriptions of a client to configurations. Any thread may subscribe and unsubscribe; all else is loop only. */
public final class ConfigSubscriptions {
    private static final long FIRST_RETRY_MS = 200;
    private static final long LAST_RETRY_MS = 10_000;

    private final EventLoop loop;
    private final Calls calls;
    private final ConfigCache cache;
    private final Executor listeners;
    private final Map<String, String> labels;
    private final CiphertextPolicy ciphertext;
    private final Backoff backoff;
    private final Map<ConfigName, ConfigSubscription> all = new LinkedHashMap<>();
    private @Nullable Session session;

    /** Completes when the streams of all ended subscriptions have ended. */
    private CompletableFuture<Void> left = CompletableFuture.allOf();

    /**
     * @param listeners runs the listeners
     * @param labels those of the client: some contents are for clients with one of them only
     */
    public ConfigSubscriptions(
            EventLoop loop,
            Calls calls,
            ConfigCache cache,
            Executor listeners,
            Map<String, String> labels,
            CiphertextPolicy ciphertext,
            RandomGenerator random) {
        this.loop = loop;
        this.calls = calls;
        this.cache = cache;
        this.listeners = listeners;
        this.labels = labels;
        this.ciphertext = ciphertext;
        this.backoff = new Backoff(FIRST_RETRY_MS, LAST_RETRY_MS, random);
    }

    /** Subscribes a listener; the call has its answer when the first content is known. */
    public Call<@Nullable Void> subscribe(ConfigName name, ConfigListener listener) {
        return calls.submit(new Subscribe(name, Objects.requireNonNull(listener, "listener")));
    }

    public Call<@Nullable Void> unsubscribe(ConfigName name, ConfigListener listener) {
        return calls.submit(new LocalCall("unsubscribe from the configuration " + name) {
            @Override
            protected void begin() {
                remove(name, listener);
                answer().complete(null);
            }
        });
    }

    /** The version of a watched configuration for a read that no server answers; null if there is none. */
    public @Nullable Configuration fallback(ConfigName name) {
        ConfigSubscription subscription = all.get(name);
        return subscription == null ? null : subscription.fallback();
    }

    /** The result of a read, with what a subscription knows about a missing secrets grant. */
    public Configuration marked(ConfigName name, Configuration version, Session from) {
        ConfigSubscription subscription = all.get(name);
        return subscription == null ? version : subscription.marked(version, from);
    }

    /** A server has answered a read. A watched configuration is saved only when its listeners have applied it. */
    public void onRead(ConfigName name, Configuration version) {
        ConfigSubscription subscription = all.get(name);
        if (subscription == null) {
            cache.save(name, version);
        } else {
            subscription.onRead(version);
        }
    }

    /** A server has denied a read. */
    public void onReadDenied(ConfigName name) {
        ConfigSubscription subscription = all.get(name);
        if (subscription != null) {
            subscription.onReadDenied();
        }
    }

    /** A call that needs no request of its own. */
    private abstract static class LocalCall extends Call<@Nullable Void> {
        LocalCall(String operation) {
            super(operation);
        }

        @Override
        protected void sendOn(Session next) {}

        @Override
        protected @Nullable Void accepted(Reply reply) {
            return null;
        }
    }

    private final class Subscribe extends LocalCall {
        private final ConfigName name;
        private final ConfigListener listener;
        private boolean isAdded;

        Subscribe(ConfigName name, ConfigListener listener) {
            super("subscribe to the configuration " + name);
            this.name = name;
            this.listener = listener;
        }

        @Override
        protected void begin() {
            ConfigSubscription present = all.get(name);
            ConfigSubscription subscription =
                    present == null ? new ConfigSubscription(loop, name, labels, ciphertext, backoff, cache) : present;
            isAdded = subscription.add(new ConfigMailbox(name, listener, listeners, loop, subscription::onOutcome));
            subscription.whenKnown(this::onKnown);
            if (present == null) {
                all.put(name, subscription);
                if (session != null) {
                    subscription.open(session);
                }
            }
        }

        @Override
        protected void answerFromCache(Runnable then) {
            ConfigSubscription subscription = all.get(name);
            if (subscription == null) {
                then.run();
            } else {
                cache.load(name, this, subscription::restore, then);
            }
        }

        @Override
        protected void continueOffline() {
            answer().complete(null);
        }

        @Override
        protected boolean isRead() {
            return true;
        }

        private void onKnown(@Nullable Rejection rejection) {
            if (rejection == null) {
                answer().complete(null);
                return;
            }
            failOrRetry(rejection);
            ConfigSubscription subscription = all.get(name);
            if (subscription != null && !answer().isDone()) {
                // The subscription opens its stream again by itself.
                subscription.whenKnown(this::onKnown);
            }
        }

        @Override
        protected void undo() {
            if (isAdded) {
                isAdded = false;
                remove(name, listener);
            }
        }
    }

    private void remove(ConfigName name, ConfigListener listener) {
        ConfigSubscription subscription = all.get(name);
        if (subscription != null) {
            subscription.remove(listener);
            if (!subscription.hasListeners()) {
                end(subscription);
                all.remove(name);
            }
        }
    }

    /** Continues all subscriptions on a new session. */
    public void resume(Session next) {
        session = next;
        all.values().forEach(subscription -> subscription.open(next));
    }

    /** The session has ended. */
    public void onLost() {
        session = null;
        all.values().forEach(ConfigSubscription::onLost);
    }

    /** A server has denied the client access. */
    public void onDenied() {
        all.values().forEach(ConfigSubscription::onDenied);
    }

    /** Ends all subscriptions. Completes when their streams have ended. */
    public CompletableFuture<Void> close() {
        all.values().forEach(this::end);
        all.clear();
        return left;
    }

    private void end(ConfigSubscription subscription) {
        left = CompletableFuture.allOf(left, subscription.close());
    }
}
