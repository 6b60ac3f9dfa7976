// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.oidc;

import com.nimbusds.jose.jwk.JWK;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The time of day at an issuer, which its tokens carry. What the issuer shows of it is continued on the monotonic
 * clock. Thread: any; its lock guards its state.
 */
final class IssuerClock {

    /** HTTP dates have whole seconds, and a response takes time. */
    private static final long DATE_ERROR_MS = 2_000;

    private final LongSupplier monotonicMs;

    /** The date of the last response, minus the monotonic clock. Null without one, as with a keys file. */
    private @Nullable Long dateOffsetMs;

    /** The highest such offset of a token. By key, because the holder of a leaked key can sign any time. */
    private final Map<JWK, Long> tokenOffsetsMs = new HashMap<>();

    IssuerClock(LongSupplier monotonicMs) {
        this.monotonicMs = monotonicMs;
    }

    /** @param dateMs when the issuer has sent a response; 0 if it does not say */
    synchronized void onResponse(long dateMs) {
        if (dateMs > 0) {
            dateOffsetMs = dateMs - monotonicMs.getAsLong();
        }
    }

    /** A token was verified. */
    synchronized void onToken(JWK key, long issuedMs) {
        tokenOffsetsMs.merge(key, issuedMs - monotonicMs.getAsLong(), Math::max);
    }

    /** The issuer has only these keys now. */
    synchronized void onKeys(Collection<JWK> keys) {
        tokenOffsetsMs.keySet().retainAll(keys);
    }

    /** The server's time unless the issuer's date contradicts it, and never a time before a verified token. */
    synchronized long nowMs(long wallMs) {
        long nowMs = monotonicMs.getAsLong();
        long toldMs = dateOffsetMs == null ? wallMs : nowMs + dateOffsetMs;
        long bestMs = Math.abs(wallMs - toldMs) <= DATE_ERROR_MS ? Math.max(wallMs, toldMs) : toldMs + DATE_ERROR_MS;
        return tokenOffsetsMs.values().stream()
                .mapToLong(offsetMs -> nowMs + offsetMs)
                .reduce(bestMs, Math::max);
    }
}
