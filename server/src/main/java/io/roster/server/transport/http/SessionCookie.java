// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.http;

import io.grpc.netty.shaded.io.netty.handler.codec.http.cookie.Cookie;
import io.grpc.netty.shaded.io.netty.handler.codec.http.cookie.ServerCookieDecoder;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The cookie with the login token of a person who uses a browser. Scripts cannot read it, and browsers do not send it with
 * requests of other sites. Stateless; thread: any.
 */
public final class SessionCookie {

    private static final String NAME = "roster-token";

    private static final Pattern SUB_PATH = Pattern.compile("/[\\w.~%/-]{0,255}");

    private SessionCookie() {}

    /** The token in a request, or null. */
    public static @Nullable String read(Exchange exchange) {
        return read(exchange, NAME);
    }

    /** The value of any cookie in a request, or null. */
    public static @Nullable String read(Exchange exchange, String name) {
        String sent = exchange.header("Cookie");
        return sent == null
                ? null
                : ServerCookieDecoder.STRICT.decodeAll(sent).stream()
                        .filter(cookie -> cookie.name().equals(name))
                        .map(Cookie::value)
                        .findFirst()
                        .orElse(null);
    }

    /** Lets the browser keep a token for a time. */
    public static void set(Exchange exchange, String token, long lifetimeMs) {
        set(exchange, NAME, token, lifetimeMs);
    }

    /** Sets another cookie with the same protection. A lifetime of 0 deletes it. */
    public static void set(Exchange exchange, String name, String value, long lifetimeMs) {
        exchange.setHeader(
                "Set-Cookie",
                name + '=' + value + attributes(exchange) + "; Max-Age=" + lifetimeMs / 1_000 + "; SameSite=Strict");
    }

    /** Lets the browser forget the token. */
    public static void delete(Exchange exchange) {
        set(exchange, "", 0);
    }

    /**
     * The attributes that every cookie has, each after a semicolon. A proxy names its sub-path and protocol in headers.
     * They need no trust, since they only restrict the sender's own cookie.
     */
    private static String attributes(Exchange exchange) {
        String prefix = exchange.header("X-Forwarded-Prefix");
        String protocols = exchange.header("X-Forwarded-Proto");
        boolean isSecure = exchange.isSecure() || (protocols != null && protocols.startsWith("https"));
        return "; Path=" + (prefix != null && SUB_PATH.matcher(prefix).matches() ? prefix : "/") + "; HttpOnly"
                + (isSecure ? "; Secure" : "");
    }
}
