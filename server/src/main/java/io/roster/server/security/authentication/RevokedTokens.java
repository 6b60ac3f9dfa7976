// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.authentication;

import com.google.common.collect.ImmutableSortedSet;
import java.util.Collection;
import java.util.Set;

/**
 * The revoked tokens of users files, by their SHA-256 digests in lower-case hex. None is ever dropped, because an old
 * file may return at any time. Immutable.
 */
public final class RevokedTokens {

    static final RevokedTokens NONE = new RevokedTokens(ImmutableSortedSet.of());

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

    RevokedTokens with(Collection<String> revoked) {
        return new RevokedTokens(ImmutableSortedSet.<String>naturalOrder()
                .addAll(digests)
                .addAll(revoked)
                .build());
    }
}
