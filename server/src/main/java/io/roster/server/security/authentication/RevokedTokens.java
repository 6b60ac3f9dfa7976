// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.authentication;

import com.google.common.collect.ImmutableSortedSet;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.ErrorText;
import java.util.Collection;
import java.util.Set;

/**
 * The revoked tokens of users files, by their SHA-256 digests in lower-case hex. None is ever dropped, because an old
 * file may return at any time. Immutable.
 */
public final class RevokedTokens {

    static final RevokedTokens NONE = new RevokedTokens(ImmutableSortedSet.of());

    /** All of them are one record of 660 KB at most, which must fit into a command when a backup is restored. */
    static final int MAX_TOKENS = 10_000;

    private final Set<String> digests;

    private RevokedTokens(Set<String> digests) {
        this.digests = digests;
    }

    /** All digests, sorted. */
    public Set<String> all() {
        return digests;
    }

    boolean has(String sha256) {
        return digests.contains(sha256);
    }

    /**
     * The revoked tokens after a revocation.
     *
     * @throws RegistryException RESOURCE_EXHAUSTED if there would be too many
     */
    RevokedTokens after(Collection<String> revoked) {
        RevokedTokens next = with(revoked);
        if (next.digests.size() > MAX_TOKENS) {
            throw RegistryException.exhausted(ErrorText.TOO_MANY_REVOKED_TOKENS.of(MAX_TOKENS));
        }
        return next;
    }

    /** The same without checks: they were read from a backup or snapshot. */
    RevokedTokens with(Collection<String> stored) {
        return new RevokedTokens(ImmutableSortedSet.<String>naturalOrder()
                .addAll(digests)
                .addAll(stored)
                .build());
    }
}
