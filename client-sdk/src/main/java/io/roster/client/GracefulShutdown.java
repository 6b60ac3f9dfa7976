// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

import io.roster.client.internal.loop.EventLoop;
import io.roster.client.internal.session.Connector;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes a client in two steps. First it deregisters, while lookups and listeners still work, because requests keep
 * arriving until the consumers have the new lists. Then it ends the calls, subscriptions and streams. The loop does
 * both, whatever happens to the thread that waits for them. Thread: any.
 */
final class GracefulShutdown {
    private static final Logger log = LoggerFactory.getLogger(RosterClient.class);

    /** By default, a server waits 2.5 s for the subscribers. */
    static final long DEREGISTRATION_TIMEOUT_MS = 2_700;

    /** Just below the 3 s that {@link RosterClient#close} promises. */
    private static final long TIMEOUT_MS = 2_900;

    private final EventLoop loop;
    private final SessionRestorer parts;
    private final Connector connector;
    private final AtomicBoolean hasStarted = new AtomicBoolean();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    GracefulShutdown(EventLoop loop, SessionRestorer parts, Connector connector) {
        this.loop = loop;
        this.parts = parts;
        this.connector = connector;
    }

    /** Starts the shutdown, unless it has started. Completes when all streams have ended. */
    CompletableFuture<Void> start() {
        parts.subscriptions().excuseCallingListener(parts.registrations()::servicesOfStream, ended);
        if (hasStarted.compareAndSet(false, true)) {
            loop.execute(this::deregister);
        }
        return ended;
    }

    /** Waits for the end, and then for the local cache. An interrupt does not end the wait, and is kept. */
    void await() {
        if (loop.inLoop()) {
            log.warn("close() cannot wait for the subscribers, because {}", Answers.DIRECT_EXECUTOR);
            return;
        }
        CountDownLatch done = new CountDownLatch(1);
        var unused = ended.thenRun(done::countDown);
        long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS);
        boolean isInterrupted = false;
        while (true) {
            try {
                if (!done.await(deadlineNs - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                    log.debug("the client is still disconnecting in the background");
                }
                parts.cache().awaitClosed();
                break;
            } catch (InterruptedException interruption) {
                isInterrupted = true;
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private void deregister() {
        parts.subscriptions().stopSaving();
        CompletableFuture<Void> deregistered = parts.registrations().close();
        if (deregistered.isDone()) {
            disconnect();
            return;
        }
        EventLoop.Timer timeout = loop.schedule(DEREGISTRATION_TIMEOUT_MS, () -> giveUp(deregistered));
        connector.hurry(deregistered, () -> {
            // A server that was there a moment ago may be restarting.
            if (parts.calls().isOffline()) {
                giveUp(deregistered);
            }
        });
        var unused = deregistered.thenRunAsync(
                () -> {
                    timeout.cancel();
                    disconnect();
                },
                loop::execute);
    }

    private void giveUp(CompletableFuture<Void> deregistered) {
        if (deregistered.complete(null)) {
            log.warn(
                    "closing without a confirmed deregistration, so consumers may still call this client's instances; {}",
                    connector.status().summary());
        }
    }

    private void disconnect() {
        parts.calls().close();
        parts.subscriptions().close();
        CompletableFuture<Void> left = parts.configs().close();
        parts.cache().close();
        var unused = left.thenCompose(reported -> connector.close()).thenRun(() -> ended.complete(null));
    }
}
