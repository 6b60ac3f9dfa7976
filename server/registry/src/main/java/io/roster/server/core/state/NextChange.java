// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.core.model.ServiceName;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reports changes of the registry to those that follow no single service. Thread: any. */
final class NextChange {

    private final AtomicReference<@Nullable Runnable> task = new AtomicReference<>();

    private final List<Consumer<ServiceName>> listeners = new CopyOnWriteArrayList<>();

    void listen(Consumer<ServiceName> listener) {
        listeners.add(listener);
    }

    /** A batch with changes of a service is ending. */
    void publishing(ServiceName service) {
        for (int i = 0; i < listeners.size(); i++) {
            listeners.get(i).accept(service);
        }
    }

    /** Runs a task once, at the next change. */
    void whenChanged(Runnable next) {
        task.set(next);
    }

    /** The registry has changed. */
    void changed() {
        // Most changes find no task: a read is cheaper than a write that all loops share.
        if (task.get() != null) {
            Runnable next = task.getAndSet(null);
            if (next != null) {
                next.run();
            }
        }
    }
}
