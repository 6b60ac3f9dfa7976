// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.authentication;

import io.roster.server.outcome.RegistryException;
import io.roster.server.text.ErrorText;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The logouts in the durable data. An expired one is dropped only to make room, so that a wrong clock alone cannot make a
 * token valid again. Immutable.
 */
public final class Logouts {

    static final Logouts NONE = new Logouts(new TreeMap<>());

    /** Any user can log out, and must not use up the room of the others. */
    static final int MAX_PER_USER = 100;

    /** Each change copies the map, and each takes memory on every server. */
    private static final int MAX_LOGOUTS = 5_000;

    private final SortedMap<String, Logout> byLogin;

    private Logouts(SortedMap<String, Logout> byLogin) {
        this.byLogin = byLogin;
    }

    /** All of them, sorted by login. */
    public List<Logout> all() {
        return List.copyOf(byLogin.values());
    }

    boolean has(String login) {
        return byLogin.containsKey(login);
    }

    /**
     * The logouts after a new one.
     *
     * @throws RegistryException RESOURCE_EXHAUSTED if too many have not expired
     */
    Logouts after(Logout next) {
        if (has(next.login())) {
            return this;
        }
        List<Logout> own =
                all().stream().filter(each -> each.user().equals(next.user())).toList();
        TreeMap<String, Logout> kept = new TreeMap<>(byLogin);
        if (own.size() >= MAX_PER_USER || kept.size() >= MAX_LOGOUTS) {
            Logout oldest = Collections.min(
                    own.size() >= MAX_PER_USER ? own : all(), Comparator.comparingLong(Logout::untilMs));
            if (oldest.untilMs() > next.atMs()) {
                throw RegistryException.exhausted(ErrorText.TOO_MANY_LOGOUTS.of());
            }
            kept.remove(oldest.login());
        }
        kept.put(next.login(), next);
        return new Logouts(kept);
    }

    /** The same without checks: it was read from a backup or snapshot. */
    Logouts with(Logout stored) {
        TreeMap<String, Logout> all = new TreeMap<>(byLogin);
        all.put(stored.login(), stored);
        return new Logouts(all);
    }
}
