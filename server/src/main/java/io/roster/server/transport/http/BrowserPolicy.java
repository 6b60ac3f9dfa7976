// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.http;

import io.roster.server.outcome.RegistryException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Refuses requests that web pages of other sites send from the browser of a person who can reach the server. Without
 * this check, a page could change a server that listens on a loopback address only. Programs other than browsers do not
 * send the checked headers, except for Host. Immutable; thread: any.
 */
final class BrowserPolicy {

    /** How long a browser may remember the answer to a preflight request. */
    private static final String PREFLIGHT_MAX_AGE_S = "600";

    private static final Pattern LOOPBACK_V4 = Pattern.compile("127(\\.[0-9]{1,3}){3}");

    private static final String LOCALHOST = "localhost";
    private static final String OPTIONS = "OPTIONS";
    private static final String ORIGIN = "Origin";
    private static final String PROXY_ADVICE = "; a proxy must forward Host with its port, in nginx as $http_host";

    private final CorsOrigins origins;
    private final Set<String> hostNames;

    /** The address that the port is bound to if that is a loopback address, else null. */
    private final @Nullable String onlyHost;

    private final boolean isAuthenticated;

    /**
     * @param bound the address that the port is bound to
     * @param isAuthenticated whether authentication is on. If not, each request must pass {@link #checkHost}.
     */
    BrowserPolicy(CorsOrigins origins, Set<String> hostNames, InetSocketAddress bound, boolean isAuthenticated) {
        this.hostNames = hostNames;
        this.origins = origins;
        boolean isLoopback = bound.getAddress() != null && bound.getAddress().isLoopbackAddress();
        this.onlyHost = isLoopback ? bound.getHostString() : null;
        this.isAuthenticated = isAuthenticated;
    }

    /**
     * Checks where a request comes from.
     *
     * @throws HttpError if it is not permitted
     */
    void check(Exchange request) {
        if (!isAuthenticated) {
            checkHost(request);
        }
        if (!request.isRead() && !request.method().equals(OPTIONS)) {
            checkSite(request, request.header("Host"));
        }
    }

    /**
     * Checks a request that gets permissions without credentials. A port on a loopback address accepts only the host
     * names of this machine. Another name would belong to an attacker who has changed its address to that of this
     * machine (DNS rebinding), so that the browser takes the server for a part of the attacker's site.
     *
     * @throws HttpError if it is not permitted
     */
    void checkHost(Exchange request) {
        String host = request.header("Host");
        if (onlyHost != null && host != null && !isThisMachine(host, onlyHost)) {
            throw refusal(
                    "Host",
                    host,
                    "localhost, a loopback address or the value of bind, " + onlyHost,
                    "; add the name of a proxy to --host-names; other names need "
                            + (isAuthenticated ? "credentials" : "--users"));
        }
    }

    /**
     * Refuses a change that a page of another site has sent. A browser that says where the request comes from is
     * believed, because pages cannot set this header; so the server also works behind a proxy that changes Host. Older
     * browsers, and all on connections without TLS to another machine, send only the origin.
     */
    private void checkSite(Exchange request, @Nullable String host) {
        String origin = request.header(ORIGIN);
        if (origins.allows(origin)) {
            return;
        }
        String site = request.header("Sec-Fetch-Site");
        if (site != null && !site.equals("same-origin") && !site.equals("none")) {
            throw refusal("Sec-Fetch-Site", site, "same-origin, or an Origin that --cors-origins allows", "");
        }
        if (site == null && origin != null && !isOwn(origin, host)) {
            throw refusal(
                    "Origin", origin, "the origin of this server, or one that --cors-origins allows", PROXY_ADVICE);
        }
    }

    /** Both headers leave the port out if it is the default one. */
    private static boolean isOwn(String origin, @Nullable String host) {
        int authority = origin.indexOf("://") + 3;
        return authority > 2 && origin.substring(authority).equalsIgnoreCase(host);
    }

    private static HttpError refusal(String header, String value, String expected, String advice) {
        return HttpError.of(
                403, RegistryException.invalid(header, value, expected).text() + advice);
    }

    private boolean isThisMachine(String host, String bound) {
        int colon = host.lastIndexOf(':');
        String name = (colon > host.lastIndexOf(']') ? host.substring(0, colon) : host).toLowerCase(Locale.ROOT);
        return name.equals(LOCALHOST)
                || name.endsWith('.' + LOCALHOST)
                || name.equalsIgnoreCase(bound)
                || hostNames.contains(name)
                || LOOPBACK_V4.matcher(name).matches()
                || (name.startsWith("[") && isLoopbackV6(name));
    }

    /** A text in brackets is never looked up in DNS. */
    private static boolean isLoopbackV6(String name) {
        try {
            return InetAddress.getByName(name).isLoopbackAddress();
        } catch (UnknownHostException malformed) {
            return false;
        }
    }

    /** Lets the pages of allowed origins read the answer. Without allowed origins, the answer has no CORS headers. */
    void allowOrigin(Exchange request) {
        if (origins.allowed().isEmpty()) {
            return;
        }
        request.setHeader("Vary", ORIGIN);
        String origin = request.header(ORIGIN);
        if (origin != null && origins.allows(origin)) {
            request.setHeader("Access-Control-Allow-Origin", origins.isOpen() ? "*" : origin);
        }
    }

    /**
     * Adds the headers of the answer if a browser asks whether a page of an allowed origin may send a request.
     *
     * @return whether the request is such a question
     */
    boolean allowPreflight(Exchange request) {
        if (!request.method().equals(OPTIONS)
                || request.header("Access-Control-Request-Method") == null
                || !origins.allows(request.header(ORIGIN))) {
            return false;
        }
        request.setHeader("Access-Control-Allow-Methods", "GET, POST, PUT, PATCH, DELETE");
        request.setHeader("Access-Control-Max-Age", PREFLIGHT_MAX_AGE_S);
        String wanted = request.header("Access-Control-Request-Headers");
        if (wanted != null) {
            request.setHeader("Access-Control-Allow-Headers", wanted);
        }
        return true;
    }
}
