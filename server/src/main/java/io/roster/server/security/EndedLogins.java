// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The logins that people have ended before their tokens expired. Thread: any. */
final class EndedLogins {

    /** More than people end within the lifetime of a token. If there are more, the oldest are forgotten. */
    static final int MAX = 10_000;

    private final Set<String> ended = ConcurrentHashMap.newKeySet();

    /** The same, the oldest first. Guarded by this object's lock. */
    private final Queue<String> order = new ArrayDeque<>();

    boolean contains(String login) {
        return ended.contains(login);
    }

    synchronized void add(String login) {
        if (ended.add(login)) {
            order.add(login);
            if (order.size() > MAX) {
                ended.remove(order.remove());
            }
        }
    }
}
