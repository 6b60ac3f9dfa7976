// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.authentication;

import com.google.common.base.Strings;
import com.google.common.cache.CacheBuilder;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.crypto.MACVerifier;
import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.roster.server.core.model.Budget;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.principal.Principal;
import io.roster.server.text.ErrorText;
import java.text.ParseException;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Creates and verifies login tokens: JWTs signed with HS256, with a limited lifetime. Thread: any. */
public final class LoginTokens {

    private static final String ISSUER = "roster";

    /** The claim with the fingerprint of the password hash. It makes a token invalid when the password changes. */
    private static final String PASSWORD = "pwd";

    /** The claim with the ids of the rules that matched a foreign user. It replaces {@link #PASSWORD}. */
    private static final String RULES = "rules";

    /** The claim with the {@link Revocations#mark}; absent if that is 0. */
    private static final String MARK = "mark";

    /** The claim with the sealed {@link LdapPassword}. Only the console's tokens have it. */
    private static final String LDAP_PASSWORD = "ldap";

    /** Browsers drop a cookie of more than 4,096 bytes, which include its name and attributes. */
    private static final int MAX_COOKIE_LENGTH = 3_800;

    /** The claim with the time of the login, in seconds since 1970. */
    private static final String LOGIN_TIME = "auth_time";

    /** A working day. Then people log in again. */
    private static final long LONGEST_SESSION_MS = TimeUnit.HOURS.toMillis(12);

    /** The maximum length of any token in characters. */
    static final int MAX_LENGTH = 4_096;

    /** More than are in use at once; each one takes a few hundred bytes. */
    private static final int CACHE_SIZE = 10_000;

    private final MACSigner signer;
    private final byte[] key;
    private final MACVerifier verifier;

    /** For the tokens of the other servers of the cluster, by the names of the servers. */
    private final ConcurrentMap<String, MACVerifier> others = new ConcurrentHashMap<>();

    private final long lifetimeMs;
    private final LongSupplier wallMs;

    private volatile boolean acceptsNacos;

    /**
     * The claims of tokens with a verified signature, so that it is not verified for each request. The keys are digests:
     * the cache does not contain the tokens, and the time of a lookup does not leak them.
     */
    private volatile Map<String, Claims> verified = newCache();

    /** A lone user can have as many as the cache has tokens. */
    private final EndedLogins ended = new EndedLogins((int) Math.ceil(CACHE_SIZE / Budget.MOST));

    /**
     * The claims of a signed token.
     *
     * @param login identifies the login; the tokens that replace each other have the same one
     * @param loginS see {@link #LOGIN_TIME}; null in a token of Nacos
     * @param rules see {@link Principal#rules}
     */
    private record Claims(
            String subject,
            String login,
            @Nullable Long loginS,
            List<String> rules,
            VerifiedCredential.Login credential) {}

    /**
     * @param wallMs the time of day, milliseconds since 1970
     */
    public LoginTokens(byte[] key, long lifetimeMs, LongSupplier wallMs) {
        this.key = key.clone();
        this.lifetimeMs = lifetimeMs;
        this.wallMs = wallMs;
        try {
            this.signer = new MACSigner(key);
            this.verifier = new MACVerifier(key);
        } catch (JOSEException weak) {
            throw weak(key, weak);
        }
    }

    private static IllegalArgumentException weak(byte[] key, JOSEException cause) {
        return new IllegalArgumentException("key: " + key.length * 8 + " bits (expected: 256)", cause);
    }

    /** The key that signs the tokens of this server. */
    byte[] key() {
        return key.clone();
    }

    /**
     * Accepts the tokens of another server from now on. The key is only in memory: after a restart, this server rejects
     * these tokens until the other one has connected again.
     *
     * @throws IllegalArgumentException if the key is too short
     */
    void accept(String server, byte[] keyOfServer) {
        try {
            others.put(server, new MACVerifier(keyOfServer));
        } catch (JOSEException weak) {
            throw weak(keyOfServer, weak);
        }
    }

    /**
     * Accepts tokens that a Nacos has signed with the key of this server from now on. They name only a user and a time.
     *
     * @return false if the key is the public example in Nacos's documents: then anyone could make such tokens
     */
    boolean acceptNacos() {
        acceptsNacos = !Base64.getEncoder()
                .encodeToString(key)
                .matches("(SecretKey0123456789|U2VjcmV0S2V5MDEyMzQ1Njc4|VGhpc0lzTXlDdXN0b21TZWNyZXRLZXk).*");
        return acceptsNacos;
    }

    boolean acceptsNacos() {
        return acceptsNacos;
    }

    /** Whether the signature and the form of a token are valid. Its user is not checked. */
    boolean isAccepted(String token) {
        try {
            return !check(token).subject().isEmpty();
        } catch (RegistryException invalid) {
            return false;
        }
    }

    /** Refuses the tokens of another server from now on. */
    void refuse(String server) {
        if (others.remove(server) != null) {
            verified = newCache();
        }
    }

    long lifetimeMs() {
        return lifetimeMs;
    }

    /**
     * Creates a token for a user who has {@linkplain UserDirectory#loggedIn logged in}.
     *
     * @throws RegistryException FAILED_PRECONDITION if the token is too large for a cookie
     */
    public String issue(Principal user) {
        return issue(user, null);
    }

    /** The same with what the renewal of an LDAP login needs. */
    String issue(Principal user, @Nullable LdapPassword password) {
        long nowS = TimeUnit.MILLISECONDS.toSeconds(wallMs.getAsLong());
        String token = issue(user, UUID.randomUUID().toString(), nowS, password);
        if (token.length() > MAX_COOKIE_LENGTH) {
            throw RegistryException.precondition(
                    "matching rules: " + user.rules().size() + " (expected: at most about 150 for one user)");
        }
        return token;
    }

    /**
     * Creates a token in place of a valid one.
     *
     * @return null if the login was too long ago: a stolen token must end at some time
     * @throws RegistryException as {@link #verify}
     */
    @Nullable
    String renew(String token, UserDirectory directory) {
        return renew(token, verify(token, directory), null);
    }

    /** The same for a token that was verified, and whose user has logged in again. */
    @Nullable
    String renew(String token, Principal user, @Nullable LdapPassword password) {
        Claims claims = check(token);
        Long loginS = claims.loginS();
        if (loginS == null || wallMs.getAsLong() - TimeUnit.SECONDS.toMillis(loginS) >= LONGEST_SESSION_MS) {
            return null;
        }
        return issue(user, claims.login(), loginS, password);
    }

    /** The password in a token that was verified; empty if it has none. */
    Optional<LdapPassword> ldapPassword(String token) {
        JWTClaimsSet claims = signedClaims(token, ISSUER);
        if (claims == null || !(claims.getClaim(LDAP_PASSWORD) instanceof String sealed)) {
            return Optional.empty();
        }
        return Stream.concat(Stream.of(verifier), others.values().stream())
                .flatMap(member -> LdapPassword.open(sealed, member.getSecret(), claims.getJWTID()).stream())
                .findFirst();
    }

    /** A password that does not fit into a cookie is left out. Its login is then not renewed. */
    private String issue(Principal principal, String login, long loginS, @Nullable LdapPassword password) {
        JWTClaimsSet claims = claimsOf(principal, login, loginS);
        if (password == null) {
            return sign(claims);
        }
        String token = sign(new JWTClaimsSet.Builder(claims)
                .claim(LDAP_PASSWORD, password.seal(key, login))
                .build());
        return token.length() > MAX_COOKIE_LENGTH ? sign(claims) : token;
    }

    @SuppressWarnings("JavaUtilDate") // The library's own type.
    private JWTClaimsSet claimsOf(Principal principal, String login, long loginS) {
        VerifiedCredential.Login proof = (VerifiedCredential.Login) principal.credential();
        // Times in a JWT are whole seconds, so the lifetime is rounded up.
        Instant now = Instant.ofEpochMilli(wallMs.getAsLong());
        return new JWTClaimsSet.Builder()
                .issuer(ISSUER)
                .subject(principal.name())
                .issueTime(Date.from(now))
                .expirationTime(Date.from(now.plusMillis(lifetimeMs + 999)))
                .jwtID(login)
                .claim(PASSWORD, proof.fingerprint())
                .claim(MARK, proof.mark() == 0 ? null : proof.mark())
                .claim(RULES, principal.isForeign() ? principal.rules() : null)
                .claim(LOGIN_TIME, loginS)
                .build();
    }

    /** Signs claims so that any member can check them. They need an issuer, which tells them from other tokens. */
    String sign(JWTClaimsSet claims) {
        SignedJWT token = new SignedJWT(new JWSHeader(JWSAlgorithm.HS256), claims);
        try {
            token.sign(signer);
        } catch (JOSEException failure) {
            throw new IllegalStateException("every JDK has HMAC with SHA-256", failure);
        }
        return token.serialize();
    }

    /** The claims that a member has signed with this issuer; null for any other string. */
    @Nullable
    JWTClaimsSet signedClaims(String token, String issuer) {
        try {
            SignedJWT signed = SignedJWT.parse(token);
            return isSigned(signed) && issuer.equals(signed.getJWTClaimsSet().getIssuer())
                    ? signed.getJWTClaimsSet()
                    : null;
        } catch (ParseException | JOSEException | RuntimeException malformed) {
            return null;
        }
    }

    /**
     * Verifies a token and finds its principal.
     *
     * @throws RegistryException UNAUTHENTICATED if neither this server nor another one of the cluster issued the token, if it has
     *     expired, if its login was ended or revoked, or if its user was removed or has a new password
     */
    Principal verify(String token, UserDirectory directory) {
        String sha256 = ApiToken.sha256Of(token);
        // A key that is refused meanwhile must not leave its tokens in the next cache.
        Map<String, Claims> cache = verified;
        Claims known = cache.get(sha256);
        Claims claims = known == null ? check(token) : known;
        Principal principal = directory.current(new Principal(claims.subject(), List.of(), claims.rules()));
        if (principal == null && !claims.rules().isEmpty()) {
            throw RegistryException.of(RegistryException.Code.UNAUTHENTICATED, ErrorText.TOKEN_OUTDATED.of());
        }
        if (principal == null || ended.contains(claims.login())) {
            throw invalid();
        }
        Standing standing = claims.credential().standing(claims.subject(), directory, Issuers.NONE, wallMs.getAsLong());
        if (standing == Standing.EXPIRED) {
            throw RegistryException.of(RegistryException.Code.UNAUTHENTICATED, ErrorText.TOKEN_EXPIRED.of());
        }
        if (standing != Standing.CURRENT) {
            throw standing == Standing.REVOKED ? OpenCalls.revoked() : invalid();
        }
        if (known == null) {
            cache.put(sha256, claims);
        }
        return principal.provenBy(claims.credential());
    }

    static String claimedUser(String token) {
        try {
            return token.length() > MAX_LENGTH
                    ? ""
                    : Strings.nullToEmpty(
                            SignedJWT.parse(token).getJWTClaimsSet().getSubject());
        } catch (ParseException | RuntimeException malformed) {
            return "";
        }
    }

    /** Ends the login of a token on this server. Returns null if the token was never valid. */
    @Nullable
    Logout end(String token) {
        try {
            Claims claims = check(token);
            long now = wallMs.getAsLong();
            // A copy of the token may have been renewed.
            long untilMs = Math.max(claims.credential().expiresMs(), now + LONGEST_SESSION_MS + lifetimeMs);
            Logout logout = new Logout(claims.login(), claims.subject(), now, untilMs);
            ended.add(logout);
            return logout;
        } catch (RegistryException invalid) {
            return null;
        }
    }

    /** The principal of a token that {@link #verify} rejects only because it is outdated; null for any other one. */
    @Nullable
    Principal outdated(String token, UserDirectory directory) {
        Claims claims = verified.get(ApiToken.sha256Of(token));
        try {
            claims = claims == null ? check(token) : claims;
        } catch (RegistryException notOurs) {
            return null;
        }
        Principal principal = directory.current(new Principal(claims.subject(), List.of(), claims.rules()));
        Standing standing = claims.credential().standing(claims.subject(), directory, Issuers.NONE, wallMs.getAsLong());
        return principal != null && standing.isOutdated() && !ended.contains(claims.login())
                ? principal.provenBy(claims.credential())
                : null;
    }

    private Claims check(String token) {
        try {
            SignedJWT signed = SignedJWT.parse(token);
            if (acceptsNacos
                    && signed.getJWTClaimsSet().getIssuer() == null
                    && isCanonical(token, signed)
                    && signed.verify(verifier)) {
                return claims(signed.getJWTClaimsSet(), ApiToken.sha256Of(token), true);
            }
            if (!isCanonical(token, signed)
                    || !signed.getHeader().getAlgorithm().equals(JWSAlgorithm.HS256)
                    || !isSigned(signed)) {
                throw invalid();
            }
            return claims(signed.getJWTClaimsSet(), ApiToken.sha256Of(token), false);
        } catch (ParseException | JOSEException | RuntimeException malformed) {
            throw invalid();
        }
    }

    private boolean isSigned(SignedJWT token) throws JOSEException {
        if (token.verify(verifier)) {
            return true;
        }
        for (MACVerifier other : others.values()) {
            if (token.verify(other)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Whether the text is exactly as this server writes it. The parser also accepts spaces around it and other base64
     * forms of the signature. The signature protects the rest of the text.
     */
    private static boolean isCanonical(String token, SignedJWT parsed) {
        Base64URL signature = parsed.getSignature();
        return token.equals(parsed.serialize()) && signature.equals(Base64URL.encode(signature.decode()));
    }

    /**
     * The claims of a signed token.
     *
     * @param digest stands for the login in tokens of earlier versions
     */
    @SuppressWarnings("JavaUtilDate") // The library's own type.
    private static Claims claims(JWTClaimsSet signed, String digest, boolean isOfNacos) throws ParseException {
        String subject = signed.getSubject();
        String fingerprint = signed.getStringClaim(PASSWORD);
        List<String> listed = signed.getStringListClaim(RULES);
        List<String> rules = isOfNacos || listed == null ? List.of() : listed;
        Date expiry = signed.getExpirationTime();
        if (subject == null
                || expiry == null
                || (!isOfNacos && (!ISSUER.equals(signed.getIssuer()) || (fingerprint == null && rules.isEmpty())))) {
            throw invalid();
        }
        String login = Objects.requireNonNullElse(signed.getJWTID(), digest);
        long mark = Objects.requireNonNullElse(signed.getLongClaim(MARK), 0L);
        return new Claims(
                subject,
                login,
                signed.getLongClaim(LOGIN_TIME),
                rules,
                new VerifiedCredential.Login(fingerprint, mark, expiry.getTime(), login));
    }

    static RegistryException invalid() {
        return RegistryException.of(RegistryException.Code.UNAUTHENTICATED, ErrorText.TOKEN_INVALID.of());
    }

    /** A map that drops the least recently used entry when it is full. */
    private static <V> Map<String, V> newCache() {
        return CacheBuilder.newBuilder()
                .concurrencyLevel(1)
                .maximumSize(CACHE_SIZE)
                .<String, V>build()
                .asMap();
    }
}
