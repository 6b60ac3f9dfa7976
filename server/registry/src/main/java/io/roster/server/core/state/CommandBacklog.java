// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.core.command.EphemeralCommand;
import io.roster.server.core.command.EphemeralCommand.RegisterInstances;
import io.roster.server.core.command.EphemeralCommand.ReplaceInstances;
import io.roster.server.core.command.RegistrationRequest;
import io.roster.server.core.model.Budget;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.MemoryLimits;
import io.roster.server.outcome.RegistryException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The memory of the registrations that wait for the loops of their shards. Several loops can read requests faster than
 * one loop applies them. Other commands are small, and only their number is limited. Thread: any.
 */
final class CommandBacklog {
    /** A backlog up to this size is not charged, so that clients can replace instances while the heap is full. */
    private static final long UNCHARGED_BYTES = 4 << 20;

    private final Budget heap;
    private final AtomicLong uncharged = new AtomicLong();

    CommandBacklog(Budget heap) {
        this.heap = heap;
    }

    /**
     * Counts a command that is about to wait.
     *
     * @return must be run once, when the command waits no longer
     * @throws RegistryException RESOURCE_EXHAUSTED if the client's account has no room for it
     */
    Runnable add(EphemeralCommand<?> command) {
        long bytes = 0;
        if (command instanceof RegisterInstances register) {
            String account = "";
            for (RegistrationRequest each : register.requests()) {
                account = each.client().principal();
                bytes += MemoryLimits.of(each.instance());
            }
            return add(account, bytes);
        }
        if (command instanceof ReplaceInstances replace) {
            for (Instance each : replace.instances()) {
                bytes += MemoryLimits.of(each);
            }
            return add(replace.client().principal(), bytes);
        }
        return () -> {};
    }

    private Runnable add(String account, long bytes) {
        if (uncharged.get() < UNCHARGED_BYTES) {
            uncharged.addAndGet(bytes);
            return () -> uncharged.addAndGet(-bytes);
        }
        heap.reserve(account, bytes);
        return () -> heap.count(account, -bytes);
    }
}
