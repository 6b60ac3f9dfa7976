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
 * members. Confined to its loop.
 */
final class CatchUp {

    /** A client waits no longer than this, because a slow member must not keep it from connecting. */
    static final long TIMEOUT_MS = 500;

    private final EventLoop loop;
    private final Supplier<List<Link>> links;

    /** The requests under way, and those that wait for their end. */
    private @Nullable CompletableFuture<Boolean> running;

    private @Nullable CompletableFuture<Boolean> next;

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
        if (running == null) {
            CompletableFuture<Boolean> started = new CompletableFuture<>();
            start(started);
            return started;
        }
        // The members may have answered the running request already, before the latest changes.
        CompletableFuture<Boolean> waiting = next == null ? new CompletableFuture<>() : next;
        next = waiting;
        return waiting;
    }

    private void start(CompletableFuture<Boolean> result) {
        running = result;
        EventLoop.Timer timer = loop.after(TIMEOUT_MS, () -> end(result, false));
        var unused = CompletableFuture.allOf(
                        links.get().stream().map(Link::catchUp).toArray(CompletableFuture<?>[]::new))
                .thenRun(() -> loop.execute(() -> {
                    timer.cancel();
                    end(result, links.get().stream().allMatch(Link::isComplete));
                }));
    }

    private void end(CompletableFuture<Boolean> result, boolean isComplete) {
        if (running != result) {
            return;
        }
        running = null;
        CompletableFuture<Boolean> waiting = next;
        next = null;
        if (waiting != null) {
            start(waiting);
        }
        result.complete(isComplete);
    }
}
