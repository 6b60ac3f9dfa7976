// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.text;

import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * An address as people type it: a host, {@code host:port} or a URL. Each caller decides which parts it needs.
 *
 * @param scheme in lower case; empty if there is none
 * @param host without brackets
 * @param port {@link #NO_PORT} if there is none
 * @param path all that follows the port
 */
public record Endpoint(String scheme, String host, int port, String path) {

    public static final int NO_PORT = -1;

    private static final int MAX_PORT = 65_535;

    /** A host in brackets is taken as it is, so that every registered instance can be named. */
    private static final Pattern FORM = Pattern.compile("(?:(?<scheme>[A-Za-z][\\w+.:-]*):///?)?"
            + "(?:\\[(?<quoted>.+)]|(?<host>[\\p{L}\\w.-]+))(?::(?<port>\\d{1,5}))?(?<path>(?:[/?#].*)?)");

    private static final Pattern USER = Pattern.compile("(?<=://)[^/@]*@");
    private static final Pattern NAME_BEFORE_ADDRESS = Pattern.compile("^[\\w.-]*/");
    private static final Pattern BARE_IPV6 =
            Pattern.compile("(?<=^|//)\\p{XDigit}*:\\p{XDigit}*:[\\w:.%-]*(?=:\\d{1,5}(?:/|$))");

    /** Returns null for a malformed address. */
    public static @Nullable Endpoint parse(String text) {
        Matcher parts = FORM.matcher(text.strip());
        if (!parts.matches()) {
            return null;
        }
        int port = parts.group("port") == null ? NO_PORT : Integer.parseInt(parts.group("port"));
        if (port > MAX_PORT) {
            return null;
        }
        return new Endpoint(
                Objects.requireNonNullElse(parts.group("scheme"), "").toLowerCase(Locale.ROOT),
                parts.group(parts.group("host") == null ? "quoted" : "host"),
                port,
                parts.group("path"));
    }

    /** Also accepts what logs print: a user in a URL, Java's {@code name/ip:port}, and IPv6 without brackets. */
    public static @Nullable Endpoint parseLogged(String text) {
        String address = NAME_BEFORE_ADDRESS.matcher(text.strip()).replaceFirst("");
        if (address.startsWith("[")) {
            return parse(address);
        }
        return parse(BARE_IPV6.matcher(USER.matcher(address).replaceFirst("")).replaceFirst("[$0]"));
    }

    /** Accepts only a host with a port to which one can connect. */
    public static @Nullable Endpoint parseHostPort(String text) {
        Endpoint parsed = parse(text);
        return parsed != null && parsed.port > 0 && parsed.scheme.isEmpty() && parsed.path.isEmpty() ? parsed : null;
    }

    public int portOr(int defaultPort) {
        return port == NO_PORT ? defaultPort : port;
    }
}
