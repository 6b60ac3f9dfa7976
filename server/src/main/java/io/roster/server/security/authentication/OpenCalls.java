// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.authentication;

import com.google.common.collect.EnumMultiset;
import com.google.common.collect.Multiset;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.principal.Caller;
import io.roster.server.security.principal.Principal;
import io.roster.server.text.ErrorText;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The streams and waiting polls of all protocols whose callers have a credential or the anonymous grants. Ends each one
 * whose credential is revoked. Bounded by the limits of streams and connections. Thread: any.
 */
public final class OpenCalls {

    private final Set<Open> all = ConcurrentHashMap.newKeySet();
    private final Function<Caller, Standing> standing;
    private final AnonymousClients anonymous;

    /** The place of one call. */
    @FunctionalInterface
    public interface Entry {
        Entry NONE = () -> {};

        /** The call has ended. */
        void remove();
    }

    private final class Open implements Entry {
        private final Caller caller;
        private final Consumer<RegistryException> end;

        Open(Caller caller, Consumer<RegistryException> end) {
            this.caller = caller;
            this.end = end;
        }

        @Override
        public void remove() {
            if (all.remove(this)) {
                anonymous.onEnd(caller);
            }
        }

        void endIfRevoked() {
            if (standing.apply(caller) == Standing.REVOKED && all.remove(this)) {
                anonymous.onEnd(caller);
                end.accept(
                        caller.principal().isAnonymous()
                                ? RegistryException.of(
                                        RegistryException.Code.UNAUTHENTICATED, ErrorText.NOT_AUTHENTICATED.of())
                                : revoked());
            }
        }
    }

    public OpenCalls(Function<Caller, Standing> standing, AnonymousClients anonymous) {
        this.standing = standing;
        this.anonymous = anonymous;
    }

    /** The error with which the call of a revoked caller ends. */
    public static RegistryException revoked() {
        return RegistryException.of(RegistryException.Code.UNAUTHENTICATED, ErrorText.CREDENTIAL_REVOKED.of());
    }

    /**
     * Adds a call.
     *
     * @param end ends it with an error. Runs at most once, on any thread, perhaps within this method; must not block.
     */
    public Entry add(Caller caller, Consumer<RegistryException> end) {
        if (caller.principal().equals(Principal.UNRESTRICTED)
                || caller.principal().equals(Principal.ANONYMOUS)) {
            return Entry.NONE;
        }
        Open open = new Open(caller, end);
        anonymous.onOpen(caller);
        all.add(open);
        // The revocation may have come after the authentication.
        open.endIfRevoked();
        return open;
    }

    /** How many calls have each standing. */
    public Multiset<Standing> count() {
        Multiset<Standing> counts = EnumMultiset.create(Standing.class);
        all.forEach(open -> counts.add(standing.apply(open.caller)));
        return counts;
    }

    public void endRevoked() {
        all.forEach(Open::endIfRevoked);
    }
}
