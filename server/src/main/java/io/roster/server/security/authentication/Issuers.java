// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.authentication;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.nimbusds.jose.jwk.JWK;
import io.roster.server.loop.Threads;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.oidc.IssuedToken;
import io.roster.server.security.oidc.Issuer;
import io.roster.server.security.oidc.IssuerKeys;
import io.roster.server.security.oidc.LoginFlows;
import io.roster.server.security.oidc.TokenClaims;
import io.roster.server.security.principal.Principal;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The issuers of one version of the users file. Authenticates the JWTs of applications. Thread: any. */
public final class Issuers {

    /** How a JWT with HMAC begins if Roster or Nacos has signed it. Such tokens need not be parsed here. */
    private static final String LOGIN_TOKEN_PREFIX = "eyJhbGciOiJIU";

    /** Leaves room for many groups. */
    private static final int MAX_TOKEN_LENGTH = 16_384;

    private static final int CACHE_SIZE = 10_000;
    private static final int THREADS = 4;
    private static final int QUEUE = 16;

    static final Issuers NONE = new Issuers(List.of());

    private final List<Active> all;

    /** By the digest of the token, so that a signature is not verified for each request. */
    private final Cache<String, Verified> verified =
            CacheBuilder.newBuilder().maximumSize(CACHE_SIZE).build();

    /**
     * An issuer in use.
     *
     * @param flows null if people cannot log in
     * @param threads wait only for this issuer, so one that hangs delays no other login
     */
    record Active(
            TrustedIssuer issuer, IssuerKeys keys, @Nullable LoginFlows flows, Executor threads) {
        Issuer settings() {
            return issuer.settings();
        }
    }

    /** Who has signed a token, and for whom. */
    record Signer(String issuer, String audience, JWK key) {}

    private record Verified(Principal principal, long issuedMs, long endMs, Signer signer) {}

    Issuers(List<Active> all) {
        this.all = all;
    }

    /** The issuers of the next version of the file. They keep their keys, since they may be down right now. */
    Issuers next(List<TrustedIssuer> issuers, LongSupplier nowMs) {
        Issuers next = new Issuers(
                issuers.stream().map(issuer -> activate(issuer, nowMs)).toList());
        next.refreshKeys();
        return next;
    }

    private Active activate(TrustedIssuer issuer, LongSupplier nowMs) {
        Issuer settings = issuer.settings();
        IssuerKeys keys = all.stream()
                .filter(each -> each.settings().name().equals(settings.name())
                        && each.settings().id().equals(settings.id()))
                .map(Active::keys)
                .findFirst()
                .orElseGet(() -> new IssuerKeys(settings, nowMs));
        keys.use(settings);
        return new Active(
                issuer,
                keys,
                settings.client().exists() ? new LoginFlows(settings, keys, issuer.claimNames()) : null,
                Threads.pool("roster-sso", THREADS, QUEUE, new ThreadPoolExecutor.AbortPolicy()));
    }

    /** See {@link IssuerKeys#refresh}. */
    public void refreshKeys() {
        all.forEach(each -> each.keys().refresh());
    }

    public Stream<String> outages() {
        return all.stream()
                .filter(each -> each.keys().isFailing())
                .map(each -> "the keys of the issuer " + each.settings().name() + " cannot be loaded");
    }

    /** The issuers that people can log in with. */
    List<Active> forLogins() {
        return all.stream().filter(each -> each.flows() != null).toList();
    }

    /** The time of day at a provider, by which its tokens are revoked. That of the server unless it is an issuer. */
    long timeAtMs(String provider, long wallMs) {
        return all.stream()
                .filter(each -> each.settings().name().equals(provider))
                .mapToLong(each -> each.keys().issuerTimeMs(wallMs))
                .max()
                .orElse(wallMs);
    }

    /** Whether an issuer still has the key. It keeps its keys while they cannot be fetched. */
    boolean trusts(Signer signer) {
        for (Active each : all) {
            if (each.issuer().acceptsTokensOf(signer.issuer())
                    && each.settings().audience().equals(signer.audience())) {
                return each.keys().contains(signer.key());
            }
        }
        return false;
    }

    /**
     * Finds the principal of an issuer's token. Does not block.
     *
     * @return null for another kind of token
     * @throws RegistryException as {@link IssuedToken#verify} and {@link IdentityProvider#principal}; UNAUTHENTICATED
     *     if the token was issued before a revocation
     */
    @Nullable
    Principal authenticate(String token, UserDirectory directory) {
        Verified known = verify(token);
        if (known == null) {
            return null;
        }
        String name = known.principal().name();
        if (directory.durable().revocations().isRevokedSince(name, known.issuedMs())) {
            throw IssuedToken.invalid(
                    "iat",
                    known.issuedMs() == 0 ? "missing" : Instant.ofEpochMilli(known.issuedMs()),
                    "a token that was issued after the logins of " + name
                            + " were revoked. If the server's clock was ahead at that time, revoke them again");
        }
        return Objects.requireNonNullElse(directory.current(known.principal()), known.principal())
                .provenBy(new VerifiedCredential.Issued(known.signer(), directory.mark(name), known.endMs()));
    }

    private @Nullable Verified verify(String token) {
        if (all.isEmpty()
                || token.length() > MAX_TOKEN_LENGTH
                || token.startsWith(LOGIN_TOKEN_PREFIX)
                || token.startsWith(ApiToken.PREFIX)) {
            return null;
        }
        String digest = ApiToken.sha256Of(token);
        Verified known = verified.getIfPresent(digest);
        if (known != null && System.currentTimeMillis() < known.endMs() && trusts(known.signer())) {
            return known;
        }
        IssuedToken parsed = IssuedToken.parse(token);
        if (parsed == null) {
            return null;
        }
        Active active = issuerOf(parsed);
        JWK key = parsed.verify(active.settings().id(), active.settings().audience(), active.keys());
        Principal principal =
                active.issuer().principal(new TokenClaims(parsed.claims().toJSONObject()));
        Signer signer = new Signer(active.settings().id(), active.settings().audience(), key);
        Verified checked = new Verified(principal, parsed.issuedMs(), parsed.endMs(), signer);
        verified.put(digest, checked);
        return checked;
    }

    /** Kubernetes clusters often have the same issuer; then the audience decides. */
    private Active issuerOf(IssuedToken token) {
        String id = token.claims().getIssuer();
        List<Active> named =
                all.stream().filter(each -> each.issuer().acceptsTokensOf(id)).toList();
        if (named.isEmpty()) {
            throw IssuedToken.invalid("iss", id, "an issuer with an audience in the users file");
        }
        return named.stream()
                .filter(each ->
                        token.claims().getAudience().contains(each.settings().audience()))
                .findFirst()
                .orElse(named.get(0));
    }
}
