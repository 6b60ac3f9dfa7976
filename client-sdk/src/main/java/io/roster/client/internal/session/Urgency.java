// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.session;

import io.roster.client.internal.loop.EventLoop;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The deregistrations that suspend the backoff between attempts to connect, because their application is about to exit. The
 * client tries each address at once, and then goes on with short pauses. Loop only.
 */
final class Urgency {

    /** An address that has not accepted the connection by then must leave time for the others. */
    static final long ACCEPT_TIMEOUT_MS = 1_000;

    /** The backoff applies again after this time, however long the timeout of a call is. */
    private static final long MAX_MS = 5_000;

    private static final long PAUSE_MS = 200;

    /** The address of a load balancer may lead to another member each time. */
    private static final int MIN_ROUND = 3;

    private final EventLoop loop;
    private final int round;
    private final IdentityHashMap<CompletableFuture<?>, Runnable> waiting = new IdentityHashMap<>();
    private int failures;

    Urgency(EventLoop loop, int addresses) {
        this.loop = loop;
        this.round = Math.max(MIN_ROUND, addresses);
    }

    /** See {@link Connector#hurry}. */
    void add(CompletableFuture<?> deregistration, Runnable onUnreachable) {
        if (!isActive()) {
            failures = 0;
        }
        waiting.put(deregistration, onUnreachable);
        EventLoop.Timer limit = loop.schedule(MAX_MS, () -> waiting.remove(deregistration));
        var unused = deregistration.whenComplete((done, failure) -> {
            limit.cancel();
            waiting.remove(deregistration);
        });
    }

    boolean isActive() {
        return !waiting.isEmpty();
    }

    /** The delay before the next attempt. */
    long shorten(long usualMs) {
        if (!isActive()) {
            return usualMs;
        }
        return failures < round ? 0 : Math.min(usualMs, PAUSE_MS);
    }

    /** A session has broken, or an attempt has failed. */
    void onFailure(boolean haveLearnedServersFailed) {
        if (++failures >= round && haveLearnedServersFailed) {
            List.copyOf(waiting.values()).forEach(Runnable::run);
        }
    }
}
