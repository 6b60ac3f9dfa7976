// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.authentication;

import io.roster.server.security.principal.Principal;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The revoked logins in the durable data. None is ever dropped, since that would make old tokens valid again. Their
 * number has no bound, because a leaked credential cannot wait for room; only operators add names. Immutable.
 */
public final class Revocations {

    static final Revocations NONE = new Revocations(Map.of(), Map.of(), 0);

    /** See {@link AccountCommand.RevokeLogins}. */
    static final int LIMIT = 20_000;

    /** A change copies only the recent ones. Otherwise the time to load a snapshot would grow with the square. */
    private static final int MAX_RECENT = 256;

    private final Map<String, Revocation> earlier;

    /** Each one hides an earlier one with the same name. */
    private final Map<String, Revocation> recent;

    private final long version;

    private Revocations(Map<String, Revocation> earlier, Map<String, Revocation> recent, long version) {
        this.earlier = earlier;
        this.recent = recent;
        this.version = version;
    }

    /** All of them, sorted by name. */
    public Collection<Revocation> all() {
        return List.copyOf(merged().values());
    }

    /** Changes with each revocation. */
    long version() {
        return version;
    }

    /**
     * The number that the valid logins of a user carry. It changes when the logins of the user or of its provider are
     * revoked. It is 0 before that, as in the tokens of releases without revocations.
     */
    long mark(String user) {
        return isEmpty() ? 0 : of(user).mapToLong(Revocation::mark).sum();
    }

    /** Whether a revocation has come after this time, in milliseconds since 1970. */
    boolean isRevokedSince(String user, long wallMs) {
        return !isEmpty() && of(user).anyMatch(each -> wallMs <= each.atMs());
    }

    /** Whether a revocation would add a name beyond the {@link #LIMIT}. */
    boolean isBeyondLimit(Revocation next) {
        long added = recent.keySet().stream()
                .filter(name -> !earlier.containsKey(name))
                .count();
        return !next.isOfProvider() && find(next.name()) == null && earlier.size() + added >= LIMIT;
    }

    /** The revocations after a new one. That of a provider covers those of its users, and replaces them. */
    Revocations after(Revocation next) {
        if (!next.isOfProvider()) {
            return with(next);
        }
        SortedMap<String, Revocation> kept = merged();
        kept.keySet().removeIf(name -> name.startsWith(next.name()));
        long marks = kept.values().stream().mapToLong(Revocation::mark).sum();
        return new Revocations(kept, Map.of(), marks).with(next);
    }

    /** Adds one, or replaces the one with its name. */
    Revocations with(Revocation stored) {
        Revocation replaced = find(stored.name());
        long nextVersion = version + stored.mark() - (replaced == null ? 0 : replaced.mark());
        if (recent.size() >= MAX_RECENT) {
            return new Revocations(merged(), Map.of(stored.name(), stored), nextVersion);
        }
        Map<String, Revocation> next = new HashMap<>(recent);
        next.put(stored.name(), stored);
        return new Revocations(earlier, next, nextVersion);
    }

    private boolean isEmpty() {
        return recent.isEmpty() && earlier.isEmpty();
    }

    private Stream<Revocation> of(String user) {
        return Stream.of(user, Principal.providerOf(user) + '#').flatMap(name -> Stream.ofNullable(find(name)));
    }

    private @Nullable Revocation find(String name) {
        Revocation latest = recent.get(name);
        return latest == null ? earlier.get(name) : latest;
    }

    private SortedMap<String, Revocation> merged() {
        SortedMap<String, Revocation> all = new TreeMap<>();
        all.putAll(earlier);
        all.putAll(recent);
        return all;
    }
}
