// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.http;

import io.grpc.netty.shaded.io.netty.handler.codec.http.cookie.Cookie;
import io.grpc.netty.shaded.io.netty.handler.codec.http.cookie.ServerCookieDecoder;
import org.jspecify.annotations.Nullable;

/**
 * The cookie with the login token of a person who uses a browser. Scripts cannot read it, and browsers do not send it with
 * requests of other sites. Stateless; thread: any.
 */
public final class SessionCookie {

    private static final String NAME = "roster-token";

    private SessionCookie() {}

    /** The token in a request, or null. */
    public static @Nullable String read(Exchange exchange) {
        String sent = exchange.header("Cookie");
        return sent == null
                ? null
                : ServerCookieDecoder.STRICT.decodeAll(sent).stream()
                        .filter(cookie -> cookie.name().equals(NAME))
                        .map(Cookie::value)
                        .findFirst()
                        .orElse(null);
    }

    /** Lets the browser keep a token for a time. */
    public static void set(Exchange exchange, String token, long lifetimeMs) {
        exchange.setHeader("Set-Cookie", cookie(exchange, token, lifetimeMs / 1_000));
    }

    /** Lets the browser forget the token. */
    public static void delete(Exchange exchange) {
        exchange.setHeader("Set-Cookie", cookie(exchange, "", 0));
    }

    private static String cookie(Exchange exchange, String token, long seconds) {
        return NAME + '=' + token + "; Path=/; Max-Age=" + seconds + "; HttpOnly; SameSite=Strict"
                + (exchange.isSecure() ? "; Secure" : "");
    }
}
