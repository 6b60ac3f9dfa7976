// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.health.probe;

import io.roster.server.client.Client;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * A queue of clients that leave it after a delay. It holds nothing but the clients, because there may be a million: they
 * become ready in groups, each after one to two delays. Confined to one loop.
 */
final class DelayedClients {

    private final long delayMs;
    private final Queue<Client> clients = new ArrayDeque<>();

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
        clients.add(client);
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

    /** Removes the first client. Its delay must have passed. */
    Client remove() {
        ready--;
        return clients.remove();
    }

    boolean isEmpty() {
        return clients.isEmpty();
    }
}
