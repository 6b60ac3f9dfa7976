// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.config;

import io.roster.client.ConfigName;
import io.roster.client.ConfigPrefixListener;
import io.roster.client.internal.loop.EventLoop;
import io.roster.client.internal.subscription.Mailbox;
import io.roster.proto.v1.Configuration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers the configurations of a prefix to one listener. It holds only the newest version of each. The loop offers
 * the versions, and the executor takes them.
 */
final class PrefixMailbox extends Mailbox<Boolean> {
    private static final Logger log = LoggerFactory.getLogger(PrefixMailbox.class);

    /** The calls in one task of the executor. A task for each call would cost more than most listeners do. */
    private static final int CALLS_AT_ONCE = 64;

    private final ConfigPrefixListener listener;
    private final EventLoop loop;
    private final LongAdder rejections;
    private final Consumer<ConfigName> onOutcome;
    private final Runnable onIdle;

    /** Guarded by this. */
    private final Map<ConfigName, Configuration> waiting = new LinkedHashMap<>();

    /** Guarded by this. The configuration that was taken last, until the listener has returned. */
    private @Nullable ConfigName delivering;

    /** The configurations that the listener has. Written by {@link #deliver}. */
    private final Map<ConfigName, ConfigReceiver> receivers = new ConcurrentHashMap<>();

    /**
     * @param onOutcome runs on the loop when the listener has applied or rejected a version
     * @param onIdle runs on the loop when the listener may have caught up
     */
    PrefixMailbox(
            String subject,
            ConfigPrefixListener listener,
            Executor executor,
            WatchSettings settings,
            Consumer<ConfigName> onOutcome,
            Runnable onIdle) {
        super(subject, listener, executor, settings.loop());
        this.listener = listener;
        this.loop = settings.loop();
        this.rejections = settings.rejections();
        this.onOutcome = onOutcome;
        this.onIdle = onIdle;
    }

    void offer(ConfigName name, Configuration version) {
        synchronized (this) {
            if (version.getRemoved() && !name.equals(delivering) && !receivers.containsKey(name)) {
                // Otherwise short-lived configurations would pile up while the listener is blocked.
                waiting.remove(name);
                return;
            }
            waiting.put(name, version);
        }
        put(true);
    }

    /** Whether the listener has returned from all versions so far. */
    synchronized boolean isIdle() {
        return waiting.isEmpty() && delivering == null;
    }

    /** See {@link ConfigReceiver#outcome}. */
    @Nullable
    Outcome outcome(ConfigName name, Configuration version) {
        ConfigReceiver receiver = receivers.get(name);
        return receiver == null ? null : receiver.outcome(ConfigMessages.config(version));
    }

    /** Closes the mailbox, and also ends a task that has begun. */
    synchronized void discard() {
        close();
        waiting.clear();
    }

    @Override
    protected void deliver(Boolean hasNews) {
        for (int calls = 0; calls < CALLS_AT_ONCE; calls++) {
            Map.Entry<ConfigName, Configuration> next = next();
            if (next == null) {
                loop.execute(onIdle);
                return;
            }
            deliver(next.getKey(), next.getValue());
        }
        put(true);
    }

    private synchronized Map.@Nullable Entry<ConfigName, Configuration> next() {
        if (waiting.isEmpty()) {
            delivering = null;
            return null;
        }
        Iterator<Map.Entry<ConfigName, Configuration>> all = waiting.entrySet().iterator();
        Map.Entry<ConfigName, Configuration> first = Map.Entry.copyOf(all.next());
        all.remove();
        delivering = first.getKey();
        return first;
    }

    @SuppressWarnings("CatchThrowable") // A failure of the listener must not stop its other events.
    private void deliver(ConfigName name, Configuration version) {
        ConfigReceiver receiver =
                version.getRemoved() ? receivers.remove(name) : receivers.computeIfAbsent(name, this::newReceiver);
        if (receiver == null) {
            return;
        }
        try {
            receiver.deliver(version);
        } catch (Throwable failure) {
            log.error("a listener of {} failed", name, failure);
        }
    }

    private ConfigReceiver newReceiver(ConfigName name) {
        return new ConfigReceiver(
                config -> listener.onChange(name, config),
                rejections,
                () -> loop.execute(() -> onOutcome.accept(name)));
    }
}
