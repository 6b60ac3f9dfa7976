// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.roster.registry;

import io.roster.server.protocol.roster.registry.StreamRegistrations.Missing;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Waits for the outcome of a known number of heartbeats and collects the instances that are missing. Thread: any. */
final class MissingCollector {

    private final Consumer<List<Missing>> done;
    private final List<Missing> missing = new ArrayList<>();
    private int outstanding;

    MissingCollector(int outstanding, Consumer<List<Missing>> done) {
        this.outstanding = outstanding;
        this.done = done;
    }

    /**
     * Adds the outcome of one heartbeat.
     *
     * @param instance the instance that is not registered, or null if the heartbeat was recorded
     */
    void add(@Nullable Missing instance) {
        boolean isLast;
        synchronized (this) {
            if (instance != null) {
                missing.add(instance);
            }
            isLast = --outstanding == 0;
        }
        if (isLast) {
            done.accept(missing);
        }
    }
}
