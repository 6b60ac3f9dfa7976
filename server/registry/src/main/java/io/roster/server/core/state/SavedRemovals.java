// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.loop.EventLoop;
import io.roster.server.outcome.Ack;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Holds acknowledgements back until the removals and replacements before them are in the journal, so that a crash
 * does not undo them. The acknowledgements keep their order. Confined to the shard's loop.
 */
final class SavedRemovals {

    private final EventLoop loop;
    private final UnsavedInstances ended;
    private final Queue<Held> held = new ArrayDeque<>();
    private CompletableFuture<?> latest = CompletableFuture.completedFuture(null);

    /** The acknowledgements that go through this object and have not been passed on. */
    private int open;

    /** Whether {@link #latest} is for changes that the journal has not got yet. */
    private boolean isCollecting;

    private record Held(CompletableFuture<?> recorded, Runnable ack) {}

    SavedRemovals(EventLoop loop, UnsavedInstances ended) {
        this.loop = loop;
        this.ended = ended;
    }

    /** The instance is passed on after the running commands, so that a replacement is saved with its new values. */
    void onEnded(Registration claim, Function<List<ChangedInstances>, CompletableFuture<?>> journal) {
        ended.add(claim);
        if (!isCollecting) {
            isCollecting = true;
            CompletableFuture<@Nullable Void> recorded = new CompletableFuture<>();
            latest = recorded;
            loop.execute(() -> passOn(journal, recorded));
        }
    }

    private void passOn(
            Function<List<ChangedInstances>, CompletableFuture<?>> journal,
            CompletableFuture<@Nullable Void> recorded) {
        isCollecting = false;
        List<CompletableFuture<?>> writes = new ArrayList<>();
        try {
            ended.passOn(changes -> writes.add(journal.apply(changes)), isWhole -> {});
        } finally {
            var unused = CompletableFuture.allOf(writes.toArray(CompletableFuture<?>[]::new))
                    .whenComplete((done, failure) -> loop.execute(() -> {
                        recorded.complete(null);
                        release();
                    }));
        }
    }

    /** The acknowledgement for a command that has just been applied. */
    <T extends @Nullable Object> Ack<T> after(Ack<T> ack) {
        if (open == 0 && latest.isDone()) {
            return ack;
        }
        open++;
        CompletableFuture<?> recorded = latest;
        return outcome -> {
            held.add(new Held(recorded, () -> ack.doneSafely(outcome)));
            release();
        };
    }

    private void release() {
        while (!held.isEmpty() && held.element().recorded().isDone()) {
            open--;
            held.remove().ack().run();
        }
    }
}
