// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.client;

import io.roster.server.loop.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The time after a start in which clients of the earlier run reconnect. An instance that is missing from a list may
 * belong to a client that has not reconnected yet, and a restored instance may belong to a client that still will.
 *
 * <p>It ends when there has been hardly any sign of an awaited client for its quiet time. A server that does not know
 * whom to await takes each connect as such a sign. Up to one sign per {@value #IGNORED_PART} clients does not extend it.
 *
 * <p>Thread: any; it ends on its loop.
 */
public final class StartupGrace {

    private static final Logger log = LoggerFactory.getLogger(StartupGrace.class);

    /** Clients need up to this time after they have connected to register their instances again. */
    private static final long REDO_MS = 4_000;

    /** How often per quiet time the number of clients is checked. */
    private static final int CHECKS = 40;

    /** Up to one connect per this many clients counts as none. */
    private static final int IGNORED_PART = 100;

    /** More connections without a handshake than the probes of load balancers open in a second. */
    private static final int STALLED_PER_SECOND = 10;

    /** A check that is this late shows that the server could not accept clients. */
    private static final long LATE_MS = 1_000;

    private final EventLoop loop;
    private final long quietMs;
    private final long maxMs;
    private final LongSupplier connects;
    private final Awaited awaited;
    private final IntSupplier clients;
    private final List<Runnable> tasks = new ArrayList<>();
    private volatile boolean isOver;
    private volatile boolean isEndedEarly;
    private volatile LongSupplier connections = () -> 0;
    private volatile BooleanSupplier expectsRetries = () -> false;
    private volatile BooleanSupplier areListsIncomplete = () -> true;
    private volatile long startMs;
    private volatile long lateClientsMs;

    /** Since when hardly any client has connected. */
    private volatile long quietSinceMs;

    private EventLoop.@Nullable Timer timer;

    /** Connects before the start do not count: clients that were restored from a snapshot are among them. */
    private long connectsBefore;

    private long connectsWhenQuiet;
    private long lastConnects;

    /** When a client has connected last, as far as the checks have seen. */
    private long lastConnectMs;

    private long lastCheckMs;

    /** The connections without a handshake, and when they were counted. */
    private long stalled;

    private long stalledAtMs;

    /**
     * The clients of the earlier run. Asked on the loop.
     *
     * @param areKnown whether the server knows them, from its snapshot or from other members
     * @param remaining how many are still missing
     * @param signs how often one has returned or failed to, or a limit has rejected a client that may be one
     */
    public record Awaited(BooleanSupplier areKnown, IntSupplier remaining, LongSupplier signs) {}

    /**
     * @param quietMs it ends when hardly any client has connected for this time; 0: there is no startup grace
     * @param maxMs how long it lasts at most
     * @param connects how many clients have connected, have failed to reconnect or were refused for a rate limit, since the start
     * @param clients how many clients there are
     */
    public StartupGrace(
            EventLoop loop, long quietMs, long maxMs, LongSupplier connects, IntSupplier clients, Awaited awaited) {
        this.awaited = awaited;
        this.loop = loop;
        this.quietMs = quietMs;
        this.maxMs = maxMs;
        this.connects = connects;
        this.clients = clients;
        this.startMs = loop.nowMs();
        this.quietSinceMs = startMs;
        this.isOver = quietMs == 0;
    }

    /** Starts the time. Called once, as soon as clients can connect. */
    public void start(BooleanSupplier isIncomplete) {
        areListsIncomplete = isIncomplete;
        startMs = loop.nowMs();
        quietSinceMs = startMs;
        lastCheckMs = startMs;
        stalledAtMs = startMs;
        connectsBefore = connects.getAsLong();
        if (!isOver) {
            timer = loop.every(Math.max(1, quietMs / CHECKS), this::check);
        }
    }

    /** Lets it last for a time if lists may lack instances, because the clients of some protocol return only that late. */
    public void awaitLateClients(long withinMs) {
        lateClientsMs = withinMs;
    }

    /** Lets it last while clients wait for the retry times that a rate limit has given them. */
    public void awaitRetries(BooleanSupplier areExpected) {
        expectsRetries = areExpected;
    }

    /** Lets it last while many of the gRPC connections since the start do not get as far as a handshake. */
    public void watchConnections(LongSupplier opened) {
        connections = opened;
    }

    public boolean isOver() {
        return isOver;
    }

    /** How long it may still last if no client connects: 0 if it is over, else at least 1. */
    public long remainingMs() {
        long nowMs = loop.nowMs();
        return isOver ? 0 : Math.max(1, Math.max(quietSinceMs + quietMs - nowMs, lateClientsLeftMs(nowMs)));
    }

    private long lateClientsLeftMs(long nowMs) {
        return areListsIncomplete.getAsBoolean() ? startMs + lateClientsMs - nowMs : 0;
    }

    /**
     * Runs a task when startup grace ends: on the loop, or at once if it has ended already. The task must not block.
     */
    public void whenOver(Runnable task) {
        synchronized (tasks) {
            if (!isOver) {
                tasks.add(task);
                return;
            }
        }
        task.run();
    }

    private void check() {
        long nowMs = loop.nowMs();
        long allConnects = connects.getAsLong() - connectsBefore;
        boolean knowsAwaited = awaited.areKnown().getAsBoolean();
        if (knowsAwaited && awaited.remaining().getAsInt() == 0) {
            lastCheckMs = nowMs;
            finishIf(nowMs - quietSinceMs >= quietMs, nowMs);
            return;
        }
        long connectsNow = knowsAwaited ? awaited.signs().getAsLong() : allConnects;
        if (connectsNow > lastConnects) {
            lastConnectMs = nowMs;
        }
        lastConnects = connectsNow;
        // Repeated attempts of the same clients must not raise the number that is ignored.
        if (lastConnects - connectsWhenQuiet > Math.min(lastConnects, clients.getAsInt()) / IGNORED_PART) {
            // They have connected after the last check.
            connectsWhenQuiet = lastConnects;
            quietSinceMs = lastCheckMs;
        }
        if (countStalled(allConnects, nowMs) || nowMs - lastCheckMs - quietMs / CHECKS >= LATE_MS) {
            // The server is overloaded, not quiet: clients give up before it reads their handshakes.
            quietSinceMs = nowMs;
        }
        lastCheckMs = nowMs;
        // In a large server, single clients may always connect, so that it cannot wait for the last one for ever.
        boolean isRegistering =
                nowMs - lastConnectMs < Math.min(REDO_MS, quietMs) && nowMs - quietSinceMs < 2 * quietMs;
        finishIf(nowMs - quietSinceMs >= quietMs && !isRegistering && !expectsRetries.getAsBoolean(), nowMs);
    }

    private void finishIf(boolean isQuiet, long nowMs) {
        if ((isQuiet && lateClientsLeftMs(nowMs) <= 0) || nowMs - startMs >= maxMs) {
            finish(nowMs);
        }
    }

    /** Counts the connections without a handshake once a second; true if there are many new ones. */
    private boolean countStalled(long allConnects, long nowMs) {
        if (nowMs - stalledAtMs < 1_000) {
            return false;
        }
        long before = stalled;
        stalled = connections.getAsLong() - allConnects;
        stalledAtMs = nowMs;
        return stalled - before >= STALLED_PER_SECOND;
    }

    /** Ends it now, because an operator knows that all clients are back. */
    public void end() {
        isEndedEarly = true;
        loop.execute(() -> finish(loop.nowMs()));
    }

    /** Whether an operator has said that no more clients will return. */
    public boolean isEndedEarly() {
        return isEndedEarly;
    }

    private void finish(long nowMs) {
        if (timer != null) {
            timer.cancel();
        }
        List<Runnable> due;
        synchronized (tasks) {
            if (isOver) {
                return;
            }
            isOver = true;
            due = List.copyOf(tasks);
            tasks.clear();
        }
        log.info(
                "startup grace ended after {} ms: {} clients have connected",
                nowMs - startMs,
                connects.getAsLong() - connectsBefore);
        due.forEach(StartupGrace::runSafely);
    }

    /** The failure of one task must not keep the others from running. */
    private static void runSafely(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error failure) {
            log.error("a task at the end of startup grace failed", failure);
        }
    }
}
