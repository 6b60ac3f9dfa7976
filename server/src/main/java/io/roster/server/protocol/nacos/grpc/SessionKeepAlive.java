// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.grpc;

import com.google.common.net.HostAndPort;
import io.roster.server.loop.EventLoop;
import io.roster.server.protocol.nacos.model.ClientMover;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The sessions of one push loop, checked once a second. Confined to that loop, except where a method says otherwise.
 */
final class SessionKeepAlive {

    private static final long PERIOD_MS = 1_000;

    /**
     * A check that is this late follows a pause of the loop. It is skipped, because the loop may not have read the
     * messages of the clients yet.
     */
    private static final long LATE_MS = 2 * PERIOD_MS;

    /** Sessions handled in one slice. */
    private static final int SLICE = 100;

    private final EventLoop loop;
    private final Set<NacosSession> sessions = new LinkedHashSet<>();
    private final EventLoop.Timer timer;
    private final AtomicInteger javaClients = new AtomicInteger();
    private long lastCheckMs;

    SessionKeepAlive(EventLoop loop) {
        this.loop = loop;
        this.lastCheckMs = loop.nowMs();
        this.timer = loop.every(PERIOD_MS, this::check);
    }

    void add(NacosSession session) {
        assert loop.inLoop();
        if (sessions.add(session) && session.isJavaClient()) {
            javaClients.incrementAndGet();
        }
    }

    void remove(NacosSession session) {
        assert loop.inLoop();
        if (sessions.remove(session) && session.isJavaClient()) {
            javaClients.decrementAndGet();
        }
    }

    /** Any thread. */
    boolean hasJavaClients() {
        return javaClients.get() > 0;
    }

    private void check() {
        long nowMs = loop.nowMs();
        boolean isLate = nowMs - lastCheckMs >= LATE_MS;
        lastCheckMs = nowMs;
        if (!isLate) {
            new ArrayList<>(sessions).forEach(session -> session.check(nowMs));
        }
    }

    /** Startup grace has ended. Any thread. */
    void endStartupGrace() {
        loop.execute(() -> loop.forEachInSlices(
                new ArrayList<>(sessions).iterator(), SLICE, NacosSession::endStartupGrace, () -> {}));
    }

    /** See {@link ClientMover#move}. Any thread. */
    void move(Set<String> clients, @Nullable HostAndPort server) {
        loop.execute(() -> loop.forEachInSlices(
                sessions.stream()
                        .filter(session -> clients.contains(session.client().id()))
                        .toList()
                        .iterator(),
                SLICE,
                session -> session.redirect(server),
                () -> {}));
    }

    /** This server was removed from its cluster. Any thread. */
    void dismiss() {
        loop.execute(
                () -> loop.forEachInSlices(new ArrayList<>(sessions).iterator(), SLICE, NacosSession::reset, () -> {}));
    }

    /** The port is about to close. Any thread. */
    void drain() {
        timer.cancel();
        loop.execute(() -> new ArrayList<>(sessions).forEach(NacosSession::drain));
    }

    /** Permissions have changed. Any thread. */
    void reauthorize() {
        loop.execute(() -> new ArrayList<>(sessions).forEach(NacosSession::reauthorize));
    }

    /** Asks every client to connect to another server, one after the other within a time. Any thread. */
    void reset(long withinMs) {
        timer.cancel();
        loop.execute(() -> {
            int asked = 0;
            for (NacosSession session : new ArrayList<>(sessions)) {
                long delayMs = withinMs * asked++ / sessions.size();
                if (delayMs == 0) {
                    session.reset();
                } else {
                    loop.after(delayMs, session::reset);
                }
            }
        });
    }
}
