// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.loop.EventLoop;
import io.roster.server.outcome.Ack;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Holds acknowledgements back until the removals before them are recorded, so that a crash does not bring an instance
 * back from the saved state. The acknowledgements keep their order. Confined to the shard's loop.
 */
final class SavedRemovals {

    private final EventLoop loop;
    private final Queue<Held> held = new ArrayDeque<>();
    private CompletableFuture<?> latest = CompletableFuture.completedFuture(null);

    /** The acknowledgements that go through this object and have not been passed on. */
    private int open;

    private record Held(CompletableFuture<?> recorded, Runnable ack) {}

    SavedRemovals(EventLoop loop) {
        this.loop = loop;
    }

    @SuppressWarnings("ReferenceEquality") // Many removals share one future.
    void onRecording(CompletableFuture<?> recorded) {
        if (recorded != latest) {
            latest = recorded;
            var unused = recorded.whenComplete((done, failure) -> loop.execute(this::release));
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
