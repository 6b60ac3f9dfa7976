// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.authentication;

import io.roster.server.outcome.Futures;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The removed users whose {@link Revocation} is not in the durable data yet. Until it is, this server changes their marks
 * by itself, so their logins stay invalid if they are put back. Thread: any.
 */
final class RemovedUsers {

    private static final Logger log = LoggerFactory.getLogger(RemovedUsers.class);

    private final Function<String, CompletableFuture<Void>> revoke;
    private final Map<String, Removal> unsaved = new ConcurrentHashMap<>();

    /** The names whose next attempt has to wait for the last one. */
    private final Set<String> saving = ConcurrentHashMap.newKeySet();

    /**
     * @param mark the stored one at that time. Any other one means that some member has revoked the logins since.
     * @param count how often the user was removed with this mark
     */
    private record Removal(long mark, int count) {}

    /** @param revoke stores a revocation */
    RemovedUsers(Function<String, CompletableFuture<Void>> revoke) {
        this.revoke = revoke;
    }

    void add(String name, Revocations stored) {
        long mark = stored.mark(name);
        unsaved.compute(
                name, (same, last) -> new Removal(mark, last == null || last.mark() != mark ? 1 : last.count() + 1));
    }

    /** Forgets the removals that are stored, and returns what each other one adds to the mark of its user. */
    Map<String, Integer> notIn(Revocations stored) {
        unsaved.entrySet().removeIf(each -> each.getValue().mark() != stored.mark(each.getKey()));
        Map<String, Integer> counts = new HashMap<>();
        unsaved.forEach((name, removal) -> counts.put(name, removal.count()));
        return counts;
    }

    /** Tries to store a removal that has just happened. Completes normally also if {@link #retry} has to do it. */
    CompletableFuture<Void> save(String name) {
        return attempt(name).exceptionally(failure -> {
            log.warn(
                    "the logins of the removed user {} are revoked only on this server and until it restarts: {}."
                            + " The server keeps trying to store the revocation",
                    name,
                    Futures.cause(failure).getMessage());
            return null;
        });
    }

    void retry() {
        for (String name : unsaved.keySet()) {
            if (!saving.contains(name)) {
                var unused = attempt(name);
            }
        }
    }

    private CompletableFuture<Void> attempt(String name) {
        saving.add(name);
        return revoke.apply(name).whenComplete((done, failure) -> saving.remove(name));
    }
}
