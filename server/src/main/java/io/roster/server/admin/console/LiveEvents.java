// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.console;

import io.roster.server.cluster.member.MemberView;
import io.roster.server.cluster.member.Members;
import io.roster.server.core.model.Budget;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.Registry;
import io.roster.server.loop.EventLoop;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.authentication.OpenCalls;
import io.roster.server.transport.http.EventStream;
import io.roster.server.transport.http.Exchange;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sends an event to each open page when the registry has changed; the page then reads again what it shows. An event has an epoch and a revision, and a tick also the state of the cluster. A page
 * that connects again sends the last id, and gets an event only if it has missed a change.
 *
 * <p>Thread: any; the streams are confined to one loop.
 */
final class LiveEvents {

    /** Each of them is checked often. */
    private static final int MAX_PAGES = 100;

    /** Of what the others leave, for one user or, without authentication, one address. */
    private static final double SHARE = 0.5;

    /** How long a change may stay unnoticed. */
    private static final long CHECK_MS = 10;

    /** If there are many changes, a page reads the data again after this time, not after each of them. */
    private static final long SERVICE_EVERY_MS = 250;

    private static final long REGISTRY_EVERY_MS = 1_000;

    /** Pages show times and numbers that change without an event. Missing ticks show either side that the other one is gone. */
    private static final long TICK_MS = 1_000;

    private final Registry registry;
    private final Members members;
    private final EventLoop loop;
    private final List<Page> pages = new ArrayList<>();
    private final Budget budget = new Budget("open pages", MAX_PAGES, SHARE, "close others");
    private EventLoop.@Nullable Timer timer;

    /** An open page. */
    private static final class Page {

        private final EventStream stream;
        private final Budget.Reservation place;

        /** The service that it shows, or null if it shows more than one. */
        private final @Nullable ServiceName service;

        private String lastId;
        private long sentAtMs;
        private long tickedAtMs;
        private OpenCalls.Entry revocable = OpenCalls.Entry.NONE;

        Page(EventStream stream, Budget.Reservation place, @Nullable ServiceName service, String lastId) {
            this.stream = stream;
            this.place = place;
            this.service = service;
            this.lastId = lastId;
        }
    }

    LiveEvents(Registry registry, Members members, EventLoop loop) {
        this.registry = registry;
        this.members = members;
        this.loop = loop;
    }

    /**
     * Sends events from now on.
     *
     * @param service the service that the page shows; null for all
     */
    void open(Exchange exchange, @Nullable ServiceName service) {
        String lastId = exchange.header("Last-Event-ID");
        loop.execute(() -> {
            removeClosed();
            String user = exchange.caller().authenticatedName();
            Budget.Reservation place = budget.reservation(user.isEmpty() ? exchange.host() : user);
            try {
                place.add(1);
            } catch (RegistryException full) {
                exchange.continueLater(() -> {
                    throw full;
                });
                return;
            }
            // The page has just read the data, unless it connects again.
            Page page = new Page(exchange.events(), place, service, lastId == null ? id(service) : lastId);
            page.tickedAtMs = loop.nowMs();
            page.stream.send("open", page.lastId, "{}");
            pages.add(page);
            page.revocable = exchange.endWhenRevoked(revoked -> loop.execute(page.stream::close));
            if (timer == null) {
                timer = loop.every(CHECK_MS, this::check);
            }
        });
    }

    private void removeClosed() {
        pages.removeIf(page -> {
            boolean isClosed = !page.stream.isOpen();
            if (isClosed) {
                page.revocable.remove();
                page.place.end();
            }
            return isClosed;
        });
    }

    private String id(@Nullable ServiceName service) {
        long revision = service == null
                ? registry.changes()
                : registry.snapshot(service).revision();
        return registry.epoch() + ":" + revision;
    }

    /** What every page must say about its figures, in JSON. */
    private String clusterState() {
        List<MemberView> all = members.all();
        long missing = all.stream().filter(member -> !member.isKnown()).count();
        return "{\"members\":" + all.size() + ",\"missing\":" + missing + ",\"stale\":"
                + members.readIndex().mayBeStale() + '}';
    }

    private void check() {
        long nowMs = loop.nowMs();
        removeClosed();
        for (Page page : pages) {
            long everyMs = page.service == null ? REGISTRY_EVERY_MS : SERVICE_EVERY_MS;
            if (nowMs - page.sentAtMs >= everyMs) {
                String id = id(page.service);
                if (!id.equals(page.lastId)) {
                    page.lastId = id;
                    page.sentAtMs = nowMs;
                    page.stream.send("change", id, "{}");
                }
            }
            if (nowMs - page.tickedAtMs >= TICK_MS) {
                page.tickedAtMs = nowMs;
                page.stream.send("tick", page.lastId, clusterState());
            }
        }
        if (pages.isEmpty() && timer != null) {
            timer.cancel();
            timer = null;
        }
    }

    /** Ends all streams. Pages connect again, so that their permissions are checked again. */
    void endAll() {
        loop.execute(() -> {
            pages.forEach(page -> page.stream.close());
            removeClosed();
        });
    }
}
