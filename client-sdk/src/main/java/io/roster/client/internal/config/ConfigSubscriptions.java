// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.config;

import io.roster.client.CiphertextPolicy;
import io.roster.client.ConfigListener;
import io.roster.client.ConfigName;
import io.roster.client.ConfigPrefixListener;
import io.roster.client.RosterException;
import io.roster.client.internal.loop.Backoff;
import io.roster.client.internal.loop.EventLoop;
import io.roster.client.internal.session.Call;
import io.roster.client.internal.session.Calls;
import io.roster.client.internal.session.LocalCall;
import io.roster.client.internal.session.Rejection;
import io.roster.client.internal.session.Session;
import io.roster.proto.v1.Configuration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The subscriptions of a client to configurations. Any thread may subscribe and unsubscribe; all else is loop only. */
public final class ConfigSubscriptions {
    private static final long FIRST_RETRY_MS = 200;
    private static final long LAST_RETRY_MS = 10_000;

    /**
     * Each name and each prefix has a stream, and a server allows 10,000 calls on a connection. gRPC queues all further
     * calls, so the streams must leave room for reads and reports.
     */
    private static final int MAX_STREAMS = 9_900;

    private final EventLoop loop;
    private final Calls calls;
    private final ConfigCache cache;
    private final Executor listeners;
    private final WatchSettings settings;
    private final Map<ConfigName, ConfigSubscription> all = new LinkedHashMap<>();
    private final Map<ConfigPrefixListener, PrefixWatch> prefixes = new LinkedHashMap<>();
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
        this.settings = new WatchSettings(
                loop, labels, ciphertext, new Backoff(FIRST_RETRY_MS, LAST_RETRY_MS, random), new LongAdder());
    }

    /** Subscribes a listener; the call has its answer when the first content is known. */
    public Call<@Nullable Void> subscribe(ConfigName name, ConfigListener listener) {
        return calls.submit(new Subscribe(
                "subscribe to the configuration " + name, name, Objects.requireNonNull(listener, "listener")));
    }

    /** Subscribes a binding; see {@link #firstValue}. */
    public Call<@Nullable Void> bind(ConfigBinding<?> binding) {
        return calls.submit(new Bind(binding));
    }

    /** Completes when a binding whose content is known has a value, and fails if it gets none. */
    public CompletableFuture<@Nullable Void> firstValue(ConfigBinding<?> binding) {
        return calls.submit(new FirstValueCall(loop, binding)).answer();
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

    /**
     * Opens a watch of a prefix; the call has its answer when the listener has had all configurations.
     *
     * @param listener equal to no other
     */
    public Call<@Nullable Void> watchPrefix(ConfigName prefix, ConfigPrefixListener listener) {
        return calls.submit(new WatchPrefix(listener, new PrefixWatch(prefix, listener, listeners, settings)));
    }

    public Call<@Nullable Void> endPrefixWatch(ConfigName prefix, ConfigPrefixListener listener) {
        return calls.submit(new LocalCall("end the watch of the configurations " + prefix + '*') {
            @Override
            protected void begin() {
                remove(listener);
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

    private class Subscribe extends LocalCall {
        private final ConfigName name;
        private final ConfigListener listener;
        private boolean isAdded;

        Subscribe(String operation, ConfigName name, ConfigListener listener) {
            super(operation);
            this.name = name;
            this.listener = listener;
        }

        @Override
        protected void begin() {
            ConfigSubscription present = all.get(name);
            if (present == null && isFull()) {
                fail(tooMany(operation()));
                return;
            }
            ConfigSubscription subscription = present == null ? new ConfigSubscription(name, settings, cache) : present;
            isAdded = subscription.add(new ConfigMailbox(name, listener, listeners, settings, subscription::onOutcome));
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

    /** A binding starts with the server's present version, even if the stream that it joins is a moment behind. */
    private final class Bind extends Subscribe {
        private final ConfigName bound;
        private boolean hasJoined;

        Bind(ConfigBinding<?> binding) {
            super(binding.operation(), binding.name(), binding);
            this.bound = binding.name();
        }

        @Override
        protected void begin() {
            ConfigSubscription present = all.get(bound);
            if (present == null || session == null) {
                join();
            } else {
                present.catchUp(session, this::join);
            }
        }

        private void join() {
            if (!hasJoined && !answer().isDone()) {
                hasJoined = true;
                super.begin();
            }
        }

        @Override
        protected void answerFromMemory() {
            join();
        }

        /** A binding needs content. */
        @Override
        protected void continueOffline() {}
    }

    private final class WatchPrefix extends LocalCall {
        private final ConfigPrefixListener listener;
        private final PrefixWatch watch;

        WatchPrefix(ConfigPrefixListener listener, PrefixWatch watch) {
            super(watch.operation());
            this.listener = listener;
            this.watch = watch;
        }

        @Override
        protected void begin() {
            if (isFull()) {
                fail(tooMany(operation()));
                return;
            }
            prefixes.put(listener, watch);
            watch.whenReady(this::onReady);
            if (session != null) {
                watch.open(session);
            }
        }

        private void onReady(@Nullable Rejection rejection) {
            if (rejection == null) {
                answer().complete(null);
                return;
            }
            failOrRetry(rejection);
            if (!answer().isDone()) {
                // The watch opens its stream again by itself.
                watch.whenReady(this::onReady);
            }
        }

        @Override
        protected boolean isRead() {
            return true;
        }

        @Override
        protected void continueOffline() {
            answer().complete(null);
        }

        @Override
        protected String onTimeout() {
            return watch.hasArrived() ? "; the configurations have arrived, but the listener has not had all" : "";
        }

        @Override
        protected void undo() {
            remove(listener);
        }
    }

    private boolean isFull() {
        return all.size() + prefixes.size() >= MAX_STREAMS;
    }

    private static RosterException tooMany(String operation) {
        return new RosterException(
                RosterException.Code.RESOURCE_EXHAUSTED,
                operation + ": the client already follows " + MAX_STREAMS
                        + " configurations and prefixes. Follow many configurations with one watchPrefix instead");
    }

    private void remove(ConfigPrefixListener listener) {
        PrefixWatch watch = prefixes.remove(listener);
        if (watch != null) {
            onClosing(watch.close());
        }
    }

    private void remove(ConfigName name, ConfigListener listener) {
        ConfigSubscription subscription = all.get(name);
        if (subscription != null) {
            subscription.remove(listener);
            if (!subscription.hasListeners()) {
                onClosing(subscription.close());
                all.remove(name);
            }
        }
    }

    /** How many contents the listeners have rejected. Any thread. */
    public long rejections() {
        return settings.rejections().sum();
    }

    /** Continues all subscriptions on a new session. */
    public void resume(Session next) {
        session = next;
        all.values().forEach(subscription -> subscription.open(next));
        prefixes.values().forEach(watch -> watch.open(next));
    }

    /** The session has ended. */
    public void onLost() {
        session = null;
        all.values().forEach(ConfigSubscription::onLost);
        prefixes.values().forEach(PrefixWatch::endStream);
    }

    /** A server has denied the client access. */
    public void onDenied() {
        all.values().forEach(ConfigSubscription::onDenied);
    }

    /** Ends all subscriptions. Completes when their streams have ended. */
    public CompletableFuture<Void> close() {
        all.values().forEach(subscription -> onClosing(subscription.close()));
        all.clear();
        prefixes.values().forEach(watch -> onClosing(watch.close()));
        prefixes.clear();
        return left;
    }

    private void onClosing(CompletableFuture<Void> closed) {
        left = CompletableFuture.allOf(left, closed);
    }
}
