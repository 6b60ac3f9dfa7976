// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.push;

import io.roster.server.client.StartupGrace;
import io.roster.server.loop.EventLoop;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/**
 * Knows whether subscribers may be between two connections because a server has stopped or restarted. They still use their
 * lists, but no server has their subscriptions, so no list counts as confirmed. Thread: any.
 */
public final class ReturningSubscribers {

    /** Clients try to connect at least every 5 s, and Nacos clients subscribe up to 3 s later. */
    private static final long AFTER_RESTART_MS = 8_000;

    /** After failed polls, a Nacos 1.x client waits up to this long for its next one ({@code HostReactor}, Nacos 1.4). */
    private static final long POLL_BACKOFF_MS = 60_000;

    /** What a poll may come later than its interval, for example because the client first tries a stopped member. */
    private static final long POLL_DELAY_MS = 2_000;

    /** A Nacos 1.x client sends each poll to a random member, so in this time every member gets one. */
    private static final long POLL_MEMORY_MS = 300_000;

    private static final long CHECK_MS = 100;

    private final EventLoop loop;
    private volatile BooleanSupplier hasJustStarted = () -> false;
    private volatile Supplier<String> inCluster = () -> "";
    private volatile BooleanSupplier hasPollers = () -> false;
    private volatile BooleanSupplier arePollsAwaited = () -> false;
    private volatile boolean hadEarlierRun;
    private volatile boolean isStopping;
    private volatile boolean isMember;
    private volatile long startMs;
    private volatile long pollIntervalMs;
    private volatile long pollersKnownUntilMs = Long.MIN_VALUE;
    private volatile long pollsDueUntilMs = Long.MIN_VALUE;

    ReturningSubscribers(EventLoop loop) {
        this.loop = loop;
    }

    /** Clients can connect from now on. The startup grace can shorten their time to return, but not prolong it. */
    public void onStart(BooleanSupplier isStartupGraceOver) {
        startMs = loop.nowMs();
        long endMs = startMs + AFTER_RESTART_MS;
        hasJustStarted = () -> loop.nowMs() < endMs && !isStartupGraceOver.getAsBoolean();
    }

    /** Restored state or a returning client shows that this is not the first start. */
    public void onEarlierRun() {
        hadEarlierRun = true;
    }

    /** Sets the source of whether there are subscribers that renew their subscriptions by polling. */
    public void watchPollers(BooleanSupplier arePresent) {
        hasPollers = arePresent;
    }

    /** Whether such subscribers are present or awaited, so that the next run must await them. */
    public boolean hasPollers() {
        return hasPollers.getAsBoolean() || arePollsAwaited.getAsBoolean();
    }

    /**
     * Awaits such subscribers of the earlier run. Called right after the start, and has no effect without a startup grace.
     *
     * @param areListsIncomplete whether their polls keep failing until the startup grace ends
     */
    public void awaitPolls(StartupGrace grace, boolean areListsIncomplete) {
        if (grace.isOver()) {
            return;
        }
        AtomicLong endMs = new AtomicLong(areListsIncomplete ? Long.MAX_VALUE : loop.nowMs() + POLL_BACKOFF_MS);
        grace.whenOver(() -> endMs.accumulateAndGet(loop.nowMs() + POLL_BACKOFF_MS, Math::min));
        arePollsAwaited = () -> loop.nowMs() < endMs.get() && !grace.isEndedEarly();
    }

    /** Such a subscriber has polled, and will poll again after this interval. */
    public void onPoll(long intervalMs) {
        pollIntervalMs = intervalMs;
        pollersKnownUntilMs = loop.nowMs() + POLL_MEMORY_MS;
    }

    /** Such subscribers may have lost their subscriptions, here or at another member. They notice nothing until they poll. */
    public void onPollersLost() {
        long nowMs = loop.nowMs();
        if (nowMs < pollersKnownUntilMs) {
            pollsDueUntilMs = nowMs + pollIntervalMs + POLL_DELAY_MS;
        }
    }

    /** Whether a client that polls now may have been without a subscription since its last poll. */
    public boolean mayPollersHaveMissedPushes() {
        return areExpected()
                || ((hadEarlierRun || isMember) && loop.nowMs() < startMs + pollIntervalMs + POLL_DELAY_MS);
    }

    void onStopping() {
        isStopping = true;
    }

    /** Sets the source of the event that makes subscribers change members now. It returns an empty string if there is none. */
    public void watchCluster(Supplier<String> cause) {
        inCluster = cause;
        isMember = true;
    }

    public boolean areExpected() {
        return !cause().isEmpty();
    }

    /**
     * Runs a check of the connected subscribers. If others are expected, it waits for them and runs the check again. If the
     * timeout comes first, the report is incomplete.
     *
     * @param check gets the milliseconds that it may take
     */
    public CompletableFuture<SubscriberReport> including(
            long timeoutMs, LongFunction<CompletableFuture<SubscriberReport>> check) {
        long deadlineMs = loop.nowMs() + timeoutMs;
        String before = cause();
        return check.apply(timeoutMs).thenCompose(connected -> {
            String cause = before.isEmpty() ? cause() : before;
            if (cause.isEmpty()) {
                return CompletableFuture.completedFuture(connected);
            }
            SubscriberReport absent = SubscriberReport.unknown(cause + ", so subscribers may not have reconnected yet");
            CompletableFuture<Long> timeLeft = new CompletableFuture<>();
            awaitReturn(deadlineMs, timeLeft);
            return timeLeft.thenCompose(leftMs -> leftMs > 0
                    ? including(leftMs, check)
                    : CompletableFuture.completedFuture(SubscriberReport.sum(List.of(connected, absent))));
        });
    }

    private String cause() {
        String ofCluster = inCluster.get();
        if (!ofCluster.isEmpty()) {
            return ofCluster;
        }
        if (isStopping) {
            return "a server is stopping";
        }
        if (arePollsAwaited.getAsBoolean()) {
            return "a server has just restarted, and Nacos 1.x clients can take a minute to poll it again";
        }
        if (loop.nowMs() < pollsDueUntilMs) {
            return "Nacos 1.x clients get no pushes after a lost member or a change of permissions until they poll again";
        }
        return hadEarlierRun && hasJustStarted.getAsBoolean() ? "a server has just restarted" : "";
    }

    private void awaitReturn(long deadlineMs, CompletableFuture<Long> timeLeft) {
        long leftMs = deadlineMs - loop.nowMs();
        if (leftMs > 0 && areExpected()) {
            loop.after(Math.min(CHECK_MS, leftMs), () -> awaitReturn(deadlineMs, timeLeft));
        } else {
            timeLeft.complete(leftMs);
        }
    }
}
