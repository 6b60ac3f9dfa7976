// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.authentication;

import com.nimbusds.jwt.JWTClaimsSet;
import io.roster.server.client.ClientNetwork;
import io.roster.server.outcome.Futures;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.audit.AuditLog;
import io.roster.server.security.oidc.LoginFlows;
import io.roster.server.security.oidc.LoginFlows.CodeLogin;
import io.roster.server.security.oidc.ProviderError;
import io.roster.server.security.oidc.TokenClaims;
import io.roster.server.security.principal.Principal;
import io.roster.server.text.ErrorText;
import io.roster.server.text.Text;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Logs people in through an OpenID Connect provider, and gives them Roster's own tokens. Any member can take any step.
 * Futures fail with a {@link RegistryException}. Thread: any; does not block.
 */
public final class SingleSignOn {

    /** How long a user may stay on the provider's pages. */
    public static final long TICKET_LIFETIME_MS = 600_000;

    /** Differs from the issuer of login tokens, which have the same key. */
    private static final String TICKET_ISSUER = "roster-sso";

    private static final int MAX_CODE_LENGTH = 4_096;

    /** The steps of one network. The rate suffices for twenty commands that poll. */
    private static final int BURST = 60;

    private static final int REFILL_MS = 250;
    private static final int MAX_SOURCES = 10_000;

    private final Supplier<UserDirectory> directory;
    private final LoginTokens tokens;
    private final AuditLog audit;
    private final LoginLimiter limiter;
    private final LongSupplier nowMs;

    /** Written by the thread that reads the users file. */
    private volatile Issuers issuers = Issuers.NONE;

    /** A provider that the console offers. */
    public record Choice(String name, List<String> redirectUris) {}

    /**
     * The start of a code flow.
     *
     * @param ticket the signed state of the login, for a cookie
     */
    public record Redirect(String url, String ticket) {}

    /**
     * The state of a device login.
     *
     * @param login null while the user has not confirmed it
     */
    public record Poll(LoginService.@Nullable Login login, boolean isTooFrequent) {}

    public SingleSignOn(Supplier<UserDirectory> directory, LoginTokens tokens, AuditLog audit, LongSupplier nowMs) {
        this.nowMs = nowMs;
        this.directory = directory;
        this.tokens = tokens;
        this.audit = audit;
        this.limiter = new LoginLimiter(BURST, REFILL_MS, MAX_SOURCES, nowMs);
    }

    public void use(List<TrustedIssuer> next) {
        issuers = issuers.next(next, nowMs);
    }

    public Issuers issuers() {
        return issuers;
    }

    /** The providers for the console, in the order of the users file. */
    public List<Choice> choices() {
        return issuers.forLogins().stream()
                .map(each -> new Choice(
                        each.settings().name(), each.settings().client().redirectUris()))
                .filter(choice -> !choice.redirectUris().isEmpty())
                .toList();
    }

    /** Starts a code flow that ends at one of the provider's configured redirect URIs. */
    public CompletableFuture<Redirect> startCode(String provider, String redirectUri, String host) {
        return step(provider, host, (issuer, flows) -> {
            if (!issuer.settings().client().redirectUris().contains(redirectUri)) {
                throw RegistryException.invalid(
                        "redirectUri", Text.shown(redirectUri), "one of redirectUris in the users file");
            }
            CodeLogin login = CodeLogin.random(redirectUri);
            JWTClaimsSet ticket = new JWTClaimsSet.Builder()
                    .issuer(TICKET_ISSUER)
                    .claim("provider", issuer.settings().name())
                    .claim("endMs", System.currentTimeMillis() + TICKET_LIFETIME_MS)
                    .claim("redirectUri", redirectUri)
                    .claim("state", login.state())
                    .claim("nonce", login.nonce())
                    .claim("verifier", login.verifier())
                    .build();
            return new Redirect(flows.startCode(login).toString(), tokens.sign(ticket));
        });
    }

    /**
     * Finishes a code flow.
     *
     * @param callback the parameters that the provider has added to the redirect URI
     */
    public CompletableFuture<LoginService.Login> finishCode(String ticket, Map<String, String> callback, String host) {
        JWTClaimsSet saved = tokens.signedClaims(ticket, TICKET_ISSUER);
        if (saved == null
                || !text(saved, "state").equals(callback.get("state"))
                || Long.parseLong(text(saved, "endMs")) < System.currentTimeMillis()) {
            return audited(
                    host,
                    CompletableFuture.failedFuture(RegistryException.of(
                            RegistryException.Code.UNAUTHENTICATED, ErrorText.LOGIN_EXPIRED.of())));
        }
        CodeLogin login = new CodeLogin(
                text(saved, "redirectUri"), text(saved, "state"), text(saved, "nonce"), text(saved, "verifier"));
        return step(text(saved, "provider"), host, (issuer, flows) -> {
            // RFC 9207: the code of one provider must not be sent to another.
            String sender = callback.getOrDefault("iss", issuer.settings().id());
            if (!sender.equals(issuer.settings().id())) {
                throw RegistryException.invalid(
                        "iss", Text.shown(sender), issuer.settings().id());
            }
            String error = callback.get("error");
            if (error != null) {
                throw flows.rejected(List.of(new ProviderError(error, callback.getOrDefault("error_description", ""))));
            }
            return logIn(issuer, flows.finishCode(login, checked("code", callback.getOrDefault("code", ""))), host);
        });
    }

    /**
     * Starts a device login.
     *
     * @param provider may be empty if there is only one
     */
    public CompletableFuture<LoginFlows.DeviceLogin> startDevice(String provider, String host) {
        return step(provider, host, (issuer, flows) -> flows.startDevice());
    }

    /** Finishes a device login if its user has confirmed it. */
    public CompletableFuture<Poll> pollDevice(String provider, String deviceCode, String host) {
        return step(provider, host, (issuer, flows) -> {
            LoginFlows.Poll poll = flows.pollDevice(checked("device_code", deviceCode));
            TokenClaims claims = poll.claims();
            return new Poll(claims == null ? null : logIn(issuer, claims, host), poll.isTooFrequent());
        });
    }

    /** Runs a step on the provider's threads, within the limits. */
    private <T> CompletableFuture<T> step(String provider, String host, BiFunction<TrustedIssuer, LoginFlows, T> step) {
        return audited(
                host,
                CompletableFuture.completedFuture(provider)
                        .thenApply(this::find)
                        .thenCompose(active -> {
                            long waitMs = limiter.take(ClientNetwork.of(host));
                            if (waitMs > 0) {
                                throw RegistryException.exhausted("too many logins from this address; try again")
                                        .retryAfter(waitMs);
                            }
                            try {
                                return CompletableFuture.supplyAsync(
                                        () -> step.apply(active.issuer(), Objects.requireNonNull(active.flows())),
                                        active.threads());
                            } catch (RejectedExecutionException full) {
                                throw RegistryException.unavailable(
                                        "too many logins are waiting for the identity provider; try again");
                            }
                        }));
    }

    private <T> CompletableFuture<T> audited(String host, CompletableFuture<T> step) {
        return step.whenComplete((result, failure) -> {
            if (failure != null && Futures.cause(failure) instanceof RegistryException refusal) {
                audit.refused(refusal.callerOr(Principal.ANONYMOUS.name()), host, "login", "server", refusal.text());
            }
        });
    }

    private Issuers.Active find(String provider) {
        List<Issuers.Active> all = issuers.forLogins();
        if (all.isEmpty()) {
            throw notConfigured();
        }
        List<String> names = all.stream().map(each -> each.settings().name()).toList();
        int index = provider.isEmpty() && all.size() == 1 ? 0 : names.indexOf(provider);
        if (index < 0) {
            throw RegistryException.invalid("provider", Text.shown(provider), String.join(" or ", names));
        }
        return all.get(index);
    }

    public static RegistryException notConfigured() {
        return RegistryException.precondition(
                "the server has no single sign-on. To turn it on, add an issuer with a clientId to the users file");
    }

    private LoginService.Login logIn(TrustedIssuer issuer, TokenClaims claims, String host) {
        UserDirectory users = directory.get();
        Principal principal = users.loggedIn(users.admit(issuer.principal(claims)));
        String token = tokens.issue(principal);
        audit.accessed(principal.name(), host, "login", "server as " + claims.displayName(), "OK");
        return new LoginService.Login(token, tokens.lifetimeMs(), principal);
    }

    private static String text(JWTClaimsSet ticket, String name) {
        return String.valueOf(ticket.getClaim(name));
    }

    private static String checked(String field, String code) {
        if (code.length() > MAX_CODE_LENGTH || !code.matches("[!-~][ -~]*")) {
            throw RegistryException.invalid(
                    field, ErrorText.CHARACTERS.of(code.length()), "1 to " + MAX_CODE_LENGTH + " in ASCII");
        }
        return code;
    }
}
