// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The claims of login tokens with a verified signature, so that the signature is not verified for each request. The
 * keys are the digests of the tokens: the cache does not contain the tokens, and the time of a lookup does not leak
 * them. Thread: any.
 */
final class VerifiedTokenCache {

    /**
     * The claims of a signed token.
     *
     * @param login identifies the login; the tokens that replace each other have the same one
     * @param fingerprint the fingerprint of the user's password hash when the token was issued
     * @param expiresMs the time of expiry, milliseconds since 1970
     */
    record Claims(String subject, String login, String fingerprint, long expiresMs) {}

    private final int maxSize;
    private final Map<String, Claims> byDigest = new ConcurrentHashMap<>();

    /**
     * Creates an empty cache.
     *
     * @param maxSize the maximum number of tokens; a full cache is cleared, and tokens are then verified again
     */
    VerifiedTokenCache(int maxSize) {
        this.maxSize = maxSize;
    }

    /** The claims of the token with this digest; null if it is not in the cache. */
    @Nullable
    Claims find(String sha256) {
        return byDigest.get(sha256);
    }

    /** Adds a token with a valid signature. */
    void add(String sha256, Claims claims) {
        if (byDigest.size() >= maxSize) {
            byDigest.clear();
        }
        byDigest.put(sha256, claims);
    }

    int size() {
        return byDigest.size();
    }
}
