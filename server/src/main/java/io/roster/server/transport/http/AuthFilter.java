// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.http;

import io.roster.server.outcome.Futures;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.AccessControl;
import io.roster.server.security.authentication.Credentials;
import io.roster.server.security.authentication.LoginService;
import io.roster.server.security.principal.Caller;
import io.roster.server.security.principal.Permission;
import io.roster.server.security.principal.Principal;
import io.roster.server.security.principal.Role;
import io.roster.server.transport.PartialMessageBudget;
import io.roster.server.transport.netty.Connections;
import java.security.cert.X509Certificate;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates the caller of each request and authorizes the request as a whole. What it may do with one service is
 * authorized by the API, when it has decoded the service. Thread: any.
 */
record AuthFilter(AccessControl access, BrowserPolicy browsers) {

    /** Whether callers must authenticate. */
    boolean isOn() {
        return access.isOn();
    }

    /**
     * The account of a request's token or certificate, as far as the request was read.
     *
     * @return empty if it has the anonymous grants; null if its caller is not known
     */
    @Nullable
    String account(Exchange exchange, Router.Route route) {
        String token = token(exchange);
        if (token != null) {
            try {
                return access.authenticator().authenticateToken(token).name();
            } catch (RegistryException invalid) {
                return null;
            }
        }
        Principal certified = ofCertificate(exchange);
        if (certified != null) {
            return certified.name();
        }
        boolean isGranted = isOfClient(exchange, route)
                && access.anonymous().haveGrants()
                && route.api().userPassword(exchange) == null;
        return isGranted ? "" : null;
    }

    /** The error for a request that is too long for a caller without valid credentials. */
    HttpError refusal(Exchange exchange, Permission permission) {
        try {
            String token = token(exchange);
            if (token != null && permission != Permission.NONE && permission != Permission.OPTIONAL) {
                authenticateToken(exchange, token);
            }
            access.authorizeCall(access.caller(null, exchange.from()), permission, exchange.action());
        } catch (RegistryException refusal) {
            return exchange.api().error(refusal);
        }
        return RequestBody.tooLong(PartialMessageBudget.PUBLIC_BYTES);
    }

    /**
     * Calls the route if the caller is authorized, else responds with the refusal. Until then only the parameters with
     * credentials are decoded.
     */
    void call(Exchange exchange, Router.Route route) {
        exchange.guard(() -> {
            if (callWithOutdatedLogin(exchange, route)) {
                return;
            }
            if (access.isOn() && route.permission() == Permission.OPTIONAL) {
                authenticateIfPossible(exchange, route);
            } else if (access.isOn() && route.permission() != Permission.NONE) {
                authenticate(exchange, route);
            } else {
                proceed(exchange, route, null);
            }
        });
    }

    /** See {@link Router#acceptOutdatedLogin}. Returns false if the route accepts none, or the request has none. */
    private boolean callWithOutdatedLogin(Exchange exchange, Router.Route route) {
        Predicate<Exchange> continues = route.continues();
        String token = continues != null && access.isOn() ? token(exchange) : null;
        Principal outdated = token == null ? null : access.authenticator().outdatedLogin(token);
        if (continues == null || token == null || outdated == null) {
            return false;
        }
        if (!continuesAs(outdated, exchange, route)) {
            // Throws and audits the same rejection as on all other routes.
            authenticateToken(exchange, token);
        }
        answerContinued(exchange, route);
        return true;
    }

    /** Whether a request only continues what its user has begun, such as the lease of an instance. */
    private boolean continuesAs(Principal principal, Exchange exchange, Router.Route route) {
        exchange.authenticated(access.caller(principal, exchange.from()), access.openCalls());
        try {
            exchange.decode(route);
            return Objects.requireNonNull(route.continues()).test(exchange);
        } catch (HttpError | RegistryException malformed) {
            return false;
        }
    }

    private void answerContinued(Exchange exchange, Router.Route route) {
        access.authorizeCall(exchange.caller(), route.permission(), exchange.action());
        route.call().answer(exchange);
    }

    /** Wrong credentials get no grants, but no error either: some clients would repeat a refused request without a pause. */
    private void authenticateIfPossible(Exchange exchange, Router.Route route) {
        String token = token(exchange);
        HttpApi.UserPassword password = route.api().userPassword(exchange);
        LoginService logins = access.logins();
        if (token == null && password != null && logins != null) {
            var unused = logins.verify(password.user(), password.password(), exchange.host())
                    .whenComplete((principal, refusal) ->
                            exchange.continueLater(() -> proceed(exchange, route, refusal == null ? principal : null)));
            return;
        }
        Principal principal = null;
        try {
            principal = token == null ? withoutToken(exchange, route) : authenticateToken(exchange, token);
        } catch (RegistryException refusal) {
            // Recorded in the audit log.
        }
        proceed(exchange, route, principal);
    }

    private void authenticate(Exchange exchange, Router.Route route) {
        String token = token(exchange);
        HttpApi.UserPassword password = route.api().userPassword(exchange);
        LoginService logins = access.logins();
        if (token != null) {
            proceed(exchange, route, authenticateToken(exchange, token));
        } else if (password != null && logins != null) {
            authenticate(exchange, route, password, logins);
        } else {
            proceed(exchange, route, withoutToken(exchange, route));
        }
    }

    /** A heartbeat does not wait for a directory that is known to fail. The check still runs, and notices its return. */
    private void authenticate(
            Exchange exchange, Router.Route route, HttpApi.UserPassword password, LoginService logins) {
        CompletableFuture<Principal> checked = logins.verify(password.user(), password.password(), exchange.host());
        boolean isHeartbeat = route.continues() != null && route.api().isRegistration(exchange);
        BooleanSupplier renewsInOutage = () -> isHeartbeat
                && logins.lastVerified(password.user(), password.password(), exchange.host())
                        .filter(principal -> continuesAs(principal, exchange, route))
                        .isPresent();
        if (!checked.isDone() && renewsInOutage.getAsBoolean()) {
            answerContinued(exchange, route);
            return;
        }
        exchange.answerWhenDone(checked, failure -> {
            if (failure == null) {
                proceed(exchange, route, checked.join());
            } else if (isUnavailable(failure) && renewsInOutage.getAsBoolean()) {
                answerContinued(exchange, route);
            } else {
                Futures.rethrow(failure);
            }
        });
    }

    private static boolean isUnavailable(Throwable failure) {
        return failure instanceof RegistryException rejection && rejection.code() == RegistryException.Code.UNAVAILABLE;
    }

    private static @Nullable String token(Exchange exchange) {
        String token = exchange.api().token(exchange);
        return Credentials.PLACEHOLDER.equals(token) ? null : token;
    }

    private @Nullable Principal withoutToken(Exchange exchange, Router.Route route) {
        Principal certified = ofCertificate(exchange);
        if (certified != null
                || !isOfClient(exchange, route)
                || !access.anonymous().haveGrants()) {
            return certified;
        }
        browsers.checkHost(exchange);
        return access.anonymous().admit(route.api().token(exchange), exchange.from());
    }

    /** The console calls client routes too, and must ask for a login. */
    private static boolean isOfClient(Exchange exchange, Router.Route route) {
        return route.ofClients() != null && !exchange.isFromBrowser();
    }

    private @Nullable Principal ofCertificate(Exchange exchange) {
        X509Certificate certificate = Connections.certificate(exchange.channel());
        return certificate == null ? null : access.authenticator().authenticateCertificate(certificate);
    }

    private Principal authenticateToken(Exchange exchange, String token) {
        return access.authenticator().authenticateToken(token, exchange.from(), exchange.action());
    }

    private void proceed(Exchange exchange, Router.Route route, @Nullable Principal principal) {
        Caller caller = access.caller(principal, exchange.from());
        exchange.authenticated(caller, access.openCalls());
        access.authorizeCall(caller, route.permission(), exchange.action());
        if (principal != null || !access.isOn()) {
            exchange.admitConnection();
        }
        exchange.decode(route);
        Predicate<Exchange> ofClients = route.ofClients();
        if (caller.principal().isAnonymous() && ofClients != null && !ofClients.test(exchange)) {
            // Throws and audits the same rejection as on the other routes of consoles.
            access.authorizeAny(access.caller(null, exchange.from()), Role.READ, exchange.action());
        }
        route.call().answer(exchange);
    }
}
