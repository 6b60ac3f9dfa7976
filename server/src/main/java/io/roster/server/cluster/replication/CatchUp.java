// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.replication;

import io.roster.server.loop.EventLoop;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets a client that comes from another member wait until this server knows everything that the client may have seen there.
 * Otherwise its lists could become older for a moment. Many clients may come at once, so they share the requests to the
 * members. Deregistrations use them too, to find a registration that is still on its way. Confined to its loop.
 */
final class CatchUp {

    /** A client waits no longer than this, because a slow member must not keep it from connecting. */
    static final long TIMEOUT_MS = 500;

    private final EventLoop loop;
    private final Supplier<List<Link>> links;

    /** The requests under way, and those that wait for their end. */
    private @Nullable CompletableFuture<End> running;

    private @Nullable CompletableFuture<End> next;

    private enum End {
        COMPLETE,
        /** The connected members have responded, but another one is lost, or is still sending its registrations. */
        INCOMPLETE,
        TIMED_OUT
    }

    /**
     * @param links the connections to the other members
     */
    CatchUp(EventLoop loop, Supplier<List<Link>> links) {
        this.loop = loop;
        this.links = links;
    }

    /**
     * Completes when this server lists everything that the connected members list now, or after {@link #TIMEOUT_MS}.
     *
     * @return whether this server knows everything that all members list
     */
    CompletableFuture<Boolean> await() {
        return request().thenApply(end -> end == End.COMPLETE);
    }

    /** The same wait. Returns whether the connected members have responded, so that another one would bring nothing new. */
    CompletableFuture<Boolean> awaitConnected() {
        return request().thenApply(end -> end != End.TIMED_OUT);
    }

    private CompletableFuture<End> request() {
        if (running == null) {
            CompletableFuture<End> started = new CompletableFuture<>();
            start(started);
            return started;
        }
        // The members may have answered the running request already, before the latest changes.
        CompletableFuture<End> waiting = next == null ? new CompletableFuture<>() : next;
        next = waiting;
        return waiting;
    }

    private void start(CompletableFuture<End> result) {
        running = result;
        EventLoop.Timer timer = loop.after(TIMEOUT_MS, () -> end(result, End.TIMED_OUT));
        var unused = CompletableFuture.allOf(
                        links.get().stream().map(Link::catchUp).toArray(CompletableFuture<?>[]::new))
                .thenRun(() -> loop.execute(() -> {
                    timer.cancel();
                    end(result, links.get().stream().allMatch(Link::isComplete) ? End.COMPLETE : End.INCOMPLETE);
                }));
    }

    private void end(CompletableFuture<End> result, End how) {
        if (running != result) {
            return;
        }
        running = null;
        CompletableFuture<End> waiting = next;
        next = null;
        if (waiting != null) {
            start(waiting);
        }
        result.complete(how);
    }
}
