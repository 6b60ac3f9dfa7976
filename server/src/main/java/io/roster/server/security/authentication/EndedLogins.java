// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.authentication;

import io.roster.server.core.model.Budget;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The logouts at this server. They apply here even if they cannot be stored in the {@link Logouts}. A user at its limit
 * displaces only its own oldest logout. Thread: any; changes are guarded by the monitor.
 */
final class EndedLogins {

    private final Budget room;
    private final Set<String> logins = ConcurrentHashMap.newKeySet();

    /** The oldest first. */
    private final Map<String, Queue<Logout>> byUser = new HashMap<>();

    /** @param max the most logouts, except that each user can have one */
    EndedLogins(int max) {
        this.room = new Budget("logouts", max, Budget.MOST, "log out less often");
    }

    boolean contains(String login) {
        return logins.contains(login);
    }

    synchronized void add(Logout logout) {
        if (!logins.add(logout.login())) {
            return;
        }
        if (!room.fits(logout.user(), 1)) {
            // Only to make room, so that a wrong clock alone cannot make a token valid again.
            removeExpired(logout.atMs());
        }
        Queue<Logout> own = byUser.computeIfAbsent(logout.user(), user -> new ArrayDeque<>(2));
        if (!room.fits(logout.user(), 1) && !own.isEmpty()) {
            forget(own.remove());
        }
        own.add(logout);
        room.count(logout.user(), 1);
    }

    private void removeExpired(long nowMs) {
        for (Queue<Logout> ofUser : byUser.values()) {
            while (!ofUser.isEmpty() && ofUser.element().untilMs() <= nowMs) {
                forget(ofUser.remove());
            }
        }
        byUser.values().removeIf(Queue::isEmpty);
    }

    private void forget(Logout logout) {
        logins.remove(logout.login());
        room.count(logout.user(), -1);
    }
}
