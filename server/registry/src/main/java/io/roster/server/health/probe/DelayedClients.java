// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.health.probe;

import io.roster.server.client.Client;
import java.lang.ref.WeakReference;
import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * A queue of clients that leave it after a delay. It holds nothing but the clients, because there may be a million: they
 * become ready in groups, each after one to two delays. Confined to one loop.
 */
final class DelayedClients {

    private final long delayMs;

    /** A client that ends meanwhile is not kept in memory. */
    private final Queue<WeakReference<Client>> clients = new ArrayDeque<>();

    /** How many at the head of the queue may leave it. */
    private int ready;

    /** How many of the following ones become ready at the next moment. */
    private int next;

    private long nextMs;

    DelayedClients(long delayMs) {
        this.delayMs = delayMs;
    }

    void add(Client client, long nowMs) {
        if (clients.size() == ready) {
            next = 1;
            nextMs = nowMs + delayMs;
        }
        clients.add(new WeakReference<>(client));
    }

    /** Whether the delay of the first client has passed. */
    boolean isReady(long nowMs) {
        if (nowMs >= nextMs && ready < clients.size()) {
            ready += next;
            next = clients.size() - ready;
            nextMs = nowMs + delayMs;
        }
        return ready > 0;
    }

    /** Whether the first client has no registrations any more. Its delay must have passed. */
    boolean isFirstIdle() {
        Client first = clients.element().get();
        return first == null || first.registrationCount() == 0;
    }

    /** Removes the first client. Its delay must have passed. Returns null if it is gone. */
    @Nullable
    Client remove() {
        ready--;
        return clients.remove().get();
    }

    boolean isEmpty() {
        return clients.isEmpty();
    }
}
