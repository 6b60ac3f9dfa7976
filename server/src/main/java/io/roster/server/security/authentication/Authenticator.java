// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.authentication;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.audit.AuditLog;
import io.roster.server.security.principal.Caller;
import io.roster.server.security.principal.Principal;
import io.roster.server.text.ErrorText;
import java.security.cert.X509Certificate;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/**
 * Finds the principal of a token or certificate, and says what a caller's credential is worth later on. When
 * authentication is off, every caller is unrestricted. Thread: any.
 */
public final class Authenticator {

    private static final int MAX_RECENT_USERS = 10_000;

    private final Cache<String, Boolean> recentUsers =
            CacheBuilder.newBuilder().maximumSize(MAX_RECENT_USERS).build();
    private final KnownUsers users;
    private final @Nullable LoginTokens tokens;
    private final Supplier<Issuers> issuers;
    private final AuditLog audit;
    private final LongSupplier wallMs;

    /**
     * @param tokens null if authentication is off
     * @param wallMs the time of day, by which logins expire
     */
    public Authenticator(
            KnownUsers users,
            @Nullable LoginTokens tokens,
            Supplier<Issuers> issuers,
            AuditLog audit,
            LongSupplier wallMs) {
        this.users = users;
        this.tokens = tokens;
        this.issuers = issuers;
        this.audit = audit;
        this.wallMs = wallMs;
    }

    public boolean isOn() {
        return tokens != null;
    }

    /**
     * Finds the principal of a login token, an API token or an issuer's JWT.
     *
     * @throws RegistryException UNAUTHENTICATED if the token is unknown or has expired; see also
     *     {@link Issuers#authenticate}
     */
    public Principal authenticateToken(String token) {
        if (tokens == null) {
            return Principal.UNRESTRICTED;
        }
        UserDirectory known = users.directory();
        Principal foreign = issuers.get().authenticate(token, known);
        if (foreign != null) {
            return foreign;
        }
        if (token.length() > LoginTokens.MAX_LENGTH) {
            throw LoginTokens.invalid();
        }
        if (!token.startsWith(ApiToken.PREFIX)) {
            return tokens.verify(token, known);
        }
        String sha256 = new ApiToken(token).sha256();
        Principal principal = known.byTokenDigest(sha256);
        if (principal == null) {
            throw LoginTokens.invalid();
        }
        return principal.provenBy(new VerifiedCredential.Token(sha256));
    }

    /** Whether a secret is meant as an API token, which may be invalid. A password may have the prefix too. */
    public boolean isApiToken(String secret) {
        return ApiToken.hasForm(secret)
                || (secret.startsWith(ApiToken.PREFIX)
                        && users.directory().byTokenDigest(ApiToken.sha256Of(secret)) != null);
    }

    /**
     * Like {@link #authenticateToken(String)}; an invalid token is noted in the audit log. A member without its durable
     * data cannot know that a token is invalid, and throws UNAVAILABLE.
     */
    public Principal authenticateToken(String token, String from, String action) {
        try {
            Principal principal = authenticateToken(token);
            if (principal.isForeign()) {
                // Its grants may come from durable roles.
                users.store().checkPresent();
            }
            if (principal.isForeign() && recentUsers.getIfPresent(principal.name()) == null) {
                recentUsers.put(principal.name(), true);
            }
            return principal;
        } catch (RegistryException refusal) {
            users.store().checkPresent();
            audit.refused(refusal.callerOr(Principal.ANONYMOUS.name()), from, action, "the server", refusal.text());
            throw refusal;
        }
    }

    /** The principal of a login token that has expired or is of a former password; null for any other token. */
    public @Nullable Principal outdatedLogin(String token) {
        return tokens == null || token.length() > LoginTokens.MAX_LENGTH || token.startsWith(ApiToken.PREFIX)
                ? null
                : tokens.outdated(token, users.directory());
    }

    /** The principal of a trusted client certificate; null if the users file does not contain its subject. */
    public @Nullable Principal authenticateCertificate(X509Certificate certificate) {
        X500Principal subject = certificate.getSubjectX500Principal();
        Principal principal = users.directory().bySubject(subject);
        return principal == null ? null : principal.provenBy(new VerifiedCredential.Certificate(subject));
    }

    /** What the credential of a caller is worth now. An anonymous caller without grants counts as revoked. */
    public Standing standing(Caller caller) {
        UserDirectory known = users.directory();
        return isOn() ? standing(caller.principal(), known.current(caller.principal()), known) : Standing.CURRENT;
    }

    /** @param present the same principal in the directory; null if it was removed */
    private Standing standing(Principal proven, @Nullable Principal present, UserDirectory known) {
        if (present != null && proven.credential() instanceof VerifiedCredential credential) {
            return credential.standing(proven.name(), known, issuers.get(), wallMs.getAsLong());
        }
        return Standing.REVOKED;
    }

    /** The principal with its present grants; they may have changed since the caller was authenticated. */
    public Principal current(Caller caller) {
        if (!isOn()) {
            return Principal.UNRESTRICTED;
        }
        UserDirectory known = users.directory();
        Principal present = known.current(caller.principal());
        return present == null || standing(caller.principal(), present, known) == Standing.REVOKED
                ? Principal.ANONYMOUS
                : present;
    }

    /**
     * Checks that a caller may get decrypted content now. May wait for the durable data, so not on an event loop.
     *
     * @throws RegistryException UNAUTHENTICATED unless its credential is current
     */
    public void requireCurrent(Caller caller) {
        // A member that catches up can show a new secret before it has reported the revocation that came first.
        users.catchUp();
        Standing standing = standing(caller);
        if (standing != Standing.CURRENT) {
            throw standing.isOutdated()
                    ? RegistryException.of(RegistryException.Code.UNAUTHENTICATED, ErrorText.LOGIN_OUTDATED.of())
                    : OpenCalls.revoked();
        }
    }

    /** The key that signs the login tokens of this server; empty if authentication is off. Anyone who has it can create tokens. */
    public byte[] tokenKey() {
        return tokens == null ? new byte[0] : tokens.key();
    }

    /**
     * Accepts the login tokens of another server of the cluster from now on.
     *
     * @param key the {@link #tokenKey} of that server; ignored if it is empty
     */
    public void acceptTokensOf(String server, byte[] key) {
        if (tokens != null && key.length > 0) {
            tokens.accept(server, key);
        }
    }

    /** See {@link LoginTokens#acceptNacos}. Has no effect if authentication is off. */
    public boolean acceptTokensOfNacos() {
        return tokens == null || tokens.acceptNacos();
    }

    /** Whether Nacos's tokens for a user are accepted. They do not depend on the password, but a revocation ends them. */
    public boolean acceptsNacosTokensFor(String user) {
        return tokens != null && tokens.acceptsNacos() && users.directory().mark(user) == 0;
    }

    /** The users of identity providers that have sent a token lately. */
    public Stream<String> recentUsers() {
        return recentUsers.asMap().keySet().stream();
    }

    /** Whether this server accepts the signature and the form of a login token. Its user is not checked. */
    public boolean acceptsSignatureOf(String token) {
        return tokens == null || tokens.isAccepted(token);
    }

    /** Refuses the login tokens of a server that has left the cluster. */
    public void refuseTokensOf(String server) {
        if (tokens != null) {
            tokens.refuse(server);
        }
    }
}
