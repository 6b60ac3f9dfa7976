// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http.server;

import io.roster.server.admin.api.ServerState;
import io.roster.server.outcome.Futures;
import io.roster.server.outcome.RegistryException;
import io.roster.server.protocol.nacos.http.call.ErrorCode;
import io.roster.server.protocol.nacos.http.call.NacosApi;
import io.roster.server.protocol.nacos.http.call.NacosError;
import io.roster.server.security.AccessControl;
import io.roster.server.security.authentication.Credentials;
import io.roster.server.security.authentication.LoginService;
import io.roster.server.transport.http.Exchange;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** The endpoints for consoles and deployments beside the naming APIs: readiness and login. Thread: any. */
final class ConsoleCalls {

    /** Most clients log in again only when their token expires, and must do so soon after authentication is turned on. */
    private static final int PLACEHOLDER_TTL_SECONDS = 10;

    /**
     * The gRPC client for Python (3.2.0) logs in before a request once its token is about to expire. It always asks its
     * first server, and waits for hours if that is frozen. So it gets the lifetime that Nacos gives.
     */
    private static final int PYTHON_PLACEHOLDER_TTL_SECONDS = 18_000;

    /** After this time another login attempt is allowed, whatever the number of failed ones. */
    private static final String RETRY_AFTER_SECONDS = "6";

    private final AccessControl access;
    private final Supplier<ServerState> state;

    ConsoleCalls(AccessControl access, Supplier<ServerState> state) {
        this.access = access;
        this.state = state;
    }

    void live(Exchange exchange) {
        exchange.data(exchange.api() == NacosApi.WRAPPED ? "ok" : "OK");
    }

    void ready(Exchange exchange) {
        ServerState now = state.get();
        if (now != ServerState.READY) {
            throw NacosError.of(500, ErrorCode.SERVER, "the server is " + now.text());
        }
        live(exchange);
    }

    private record Token(String accessToken, long tokenTtl, boolean globalAdmin, String username) {}

    /** Exchanges a password for a token; without authentication the token has no meaning. */
    void login(Exchange exchange) {
        LoginService logins = access.logins();
        String user = exchange.parameters().text("username", "");
        if (logins == null) {
            answer(exchange, new Token(Credentials.PLACEHOLDER, placeholderTtlSeconds(exchange), true, user));
            return;
        }
        String password = exchange.parameters().values().getOrDefault("password", "");
        var unused = logins.login(user, password, exchange.host())
                .whenComplete((login, failure) -> exchange.continueLater(() -> {
                    if (failure != null) {
                        throw refusal(exchange, failure);
                    }
                    long seconds = TimeUnit.MILLISECONDS.toSeconds(login.lifetimeMs());
                    answer(exchange, new Token(login.token(), seconds, login.isOperator(), user));
                }));
    }

    private static int placeholderTtlSeconds(Exchange exchange) {
        String agent = exchange.header("User-Agent");
        return agent != null && agent.contains("aiohttp/") ? PYTHON_PLACEHOLDER_TTL_SECONDS : PLACEHOLDER_TTL_SECONDS;
    }

    private static void answer(Exchange exchange, Token token) {
        exchange.setHeader("Authorization", "Bearer " + token.accessToken());
        exchange.setHeader("Cache-Control", "no-store");
        exchange.json(200, token);
    }

    private static RuntimeException refusal(Exchange exchange, Throwable failure) {
        Throwable cause = Futures.cause(failure);
        if (cause instanceof RegistryException refusal && refusal.code() == RegistryException.Code.RESOURCE_EXHAUSTED) {
            exchange.setHeader("Retry-After", RETRY_AFTER_SECONDS);
            return NacosError.of(429, ErrorCode.ACCESS_DENIED, refusal.text());
        }
        return cause instanceof RegistryException other ? other : new CompletionException(failure);
    }
}
