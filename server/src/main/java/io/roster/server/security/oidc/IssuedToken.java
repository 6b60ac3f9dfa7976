// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.oidc;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.factories.DefaultJWSVerifierFactory;
import com.nimbusds.jose.jwk.AsymmetricJWK;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jwt.JWT;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.JWTParser;
import com.nimbusds.jwt.SignedJWT;
import io.roster.server.outcome.RegistryException;
import io.roster.server.text.Text;
import java.text.ParseException;
import java.time.Instant;
import java.util.Date;
import org.jspecify.annotations.Nullable;

/** A JWT that names an issuer. Its claims count only after {@link #verify}. Used by one thread; does not block. */
public record IssuedToken(JWT jwt, JWTClaimsSet claims) {

    private static final long CLOCK_SKEW_MS = 30_000;

    /** Parses a token; null if it is no JWT with an issuer. */
    public static @Nullable IssuedToken parse(String token) {
        try {
            JWT jwt = JWTParser.parse(token);
            JWTClaimsSet claims = jwt.getJWTClaimsSet();
            return claims == null || claims.getIssuer() == null ? null : new IssuedToken(jwt, claims);
        } catch (ParseException | RuntimeException malformed) {
            return null;
        }
    }

    /**
     * Checks algorithm, issuer, audience, times and signature.
     *
     * @return the key that has signed the token
     * @throws RegistryException UNAUTHENTICATED, or UNAVAILABLE while its key is looked up
     */
    public JWK verify(String issuer, String audience, IssuerKeys keys) {
        JWSHeader header = signed().getHeader();
        if (!issuer.equals(claims.getIssuer())) {
            throw invalid("iss", claims.getIssuer(), issuer);
        }
        if (!claims.getAudience().contains(audience)) {
            throw invalid("aud", claims.getAudience(), audience);
        }
        checkTimes(System.currentTimeMillis());
        JWK key = signer(keys);
        if (key != null) {
            keys.onVerified(key, issuedMs());
            return key;
        }
        if (keys.find(header).isEmpty()) {
            throw keys.onUnknown(header);
        }
        // The issuer may have a new key with the same ID, or with none (OpenID Connect Core 1.0, section 10.1).
        keys.fetchSoon();
        throw invalid("signature", "wrong", "one of " + issuer);
    }

    /** The known key that has signed this token; null if there is none. */
    @Nullable
    JWK signer(IssuerKeys keys) {
        SignedJWT signed = signed();
        return keys.find(signed.getHeader()).stream()
                .filter(key -> isSignedWith(signed, key))
                .findFirst()
                .orElse(null);
    }

    /** The token, if its algorithm is asymmetric. With HMAC, a public key would be enough to sign. */
    private SignedJWT signed() {
        if (jwt instanceof SignedJWT signed) {
            JWSAlgorithm algorithm = signed.getHeader().getAlgorithm();
            if (JWSAlgorithm.Family.RSA.contains(algorithm) || JWSAlgorithm.Family.EC.contains(algorithm)) {
                return signed;
            }
        }
        throw invalid("alg", jwt.getHeader().getAlgorithm(), "RSA or ECDSA, such as RS256 or ES256");
    }

    /** When the token was issued, in milliseconds since 1970; 0 if it does not say. */
    public long issuedMs() {
        Date issued = claims.getIssueTime() == null ? claims.getNotBeforeTime() : claims.getIssueTime();
        return issued == null ? 0 : issued.toInstant().toEpochMilli();
    }

    /** When the token is no longer accepted, in milliseconds since 1970. */
    public long endMs() {
        Date expiry = claims.getExpirationTime();
        if (expiry == null) {
            throw invalid("exp", "missing", "an expiration time");
        }
        return expiry.toInstant().toEpochMilli() + CLOCK_SKEW_MS;
    }

    private void checkTimes(long wallMs) {
        if (endMs() <= wallMs) {
            throw invalid("exp", claims.getExpirationTime().toInstant(), "a token that has not expired");
        }
        Date start = claims.getNotBeforeTime();
        if (start != null && start.toInstant().isAfter(Instant.ofEpochMilli(wallMs + CLOCK_SKEW_MS))) {
            throw invalid("nbf", start.toInstant(), "a time in the past");
        }
    }

    private static boolean isSignedWith(SignedJWT signed, JWK key) {
        try {
            return key instanceof AsymmetricJWK pair
                    && signed.verify(
                            new DefaultJWSVerifierFactory().createJWSVerifier(signed.getHeader(), pair.toPublicKey()));
        } catch (JOSEException otherCurve) {
            return false;
        }
    }

    /** UNAUTHENTICATED because of one part of a token. */
    public static RegistryException invalid(String part, @Nullable Object value, String expected) {
        return RegistryException.of(
                RegistryException.Code.UNAUTHENTICATED,
                "the token's " + part + ": " + Text.shown(String.valueOf(value)) + " (expected: " + expected + ')');
    }
}
