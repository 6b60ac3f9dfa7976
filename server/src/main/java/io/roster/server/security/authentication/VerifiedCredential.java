// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.authentication;

import io.roster.server.security.principal.Credential;
import io.roster.server.security.principal.Principal;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/** The kinds of credentials that the server accepts, and when each stops being valid. Immutable. */
public sealed interface VerifiedCredential extends Credential {

    /**
     * What it is worth now.
     *
     * @param name of its principal
     * @param wallMs the time of day, milliseconds since 1970
     */
    Standing standing(String name, UserDirectory directory, Issuers issuers, long wallMs);

    /** That of a client with the anonymous grants. Removing them revokes it. */
    enum Anonymous implements VerifiedCredential {
        NO_TOKEN,
        /** The client has a password, and will use it when its {@link Credentials#PLACEHOLDER} expires. */
        PLACEHOLDER;

        @Override
        public Standing standing(String name, UserDirectory directory, Issuers issuers, long wallMs) {
            return ofEntry(directory.anonymous(), name);
        }
    }

    /** An API token. */
    record Token(String sha256) implements VerifiedCredential {
        @Override
        public Standing standing(String name, UserDirectory directory, Issuers issuers, long wallMs) {
            return ofEntry(directory.byTokenDigest(sha256), name);
        }
    }

    /** A client certificate. */
    record Certificate(X500Principal subject) implements VerifiedCredential {
        @Override
        public Standing standing(String name, UserDirectory directory, Issuers issuers, long wallMs) {
            return ofEntry(directory.bySubject(subject), name);
        }
    }

    /**
     * A password, or the login token that Roster has issued for one or for a single sign-on.
     *
     * @param fingerprint see {@link User}; null for the user of an identity provider, and in a token of Nacos
     * @param mark see {@link Revocations#mark}
     * @param expiresMs milliseconds since 1970
     * @param id see {@link Logout#login}; empty without a token
     */
    record Login(@Nullable String fingerprint, long mark, long expiresMs, String id) implements VerifiedCredential {

        /** A login that was checked just now, and has no token yet. */
        public Login(@Nullable String fingerprint, long mark) {
            this(fingerprint, mark, Long.MAX_VALUE, "");
        }

        @Override
        public Standing standing(String name, UserDirectory directory, Issuers issuers, long wallMs) {
            User user = directory.user(name);
            if (mark != directory.mark(name)
                    || directory.durable().logouts().has(id)
                    || (user == null && Principal.providerOf(name).isEmpty())) {
                return Standing.REVOKED;
            }
            if (user != null && fingerprint != null && !fingerprint.equals(user.fingerprint())) {
                return Standing.SUPERSEDED;
            }
            return wallMs < expiresMs ? Standing.CURRENT : Standing.EXPIRED;
        }
    }

    /**
     * The JWT of an issuer.
     *
     * @param mark as it was when the token was presented
     * @param expiresMs milliseconds since 1970
     */
    record Issued(Issuers.Signer signer, long mark, long expiresMs) implements VerifiedCredential {
        @Override
        public Standing standing(String name, UserDirectory directory, Issuers issuers, long wallMs) {
            if (mark != directory.mark(name)) {
                return Standing.REVOKED;
            }
            if (!issuers.trusts(signer)) {
                return Standing.SUPERSEDED;
            }
            return wallMs < expiresMs ? Standing.CURRENT : Standing.EXPIRED;
        }
    }

    private static Standing ofEntry(@Nullable Principal entry, String name) {
        return entry != null && entry.name().equals(name) ? Standing.CURRENT : Standing.REVOKED;
    }
}
