// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.session;

import io.roster.client.RosterException;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The host of a server, and its main port or gRPC port. The text form has an IPv6 address in brackets. */
public record ServerAddress(String host, int port) {
    private static final Pattern FORM = Pattern.compile(
            "(?:(https?)://)?(?:([^\\s:/@,\\[\\]]+)|\\[([^\\s\\]]+)])(?::([0-9]{1,5}))?(?:/|/nacos/?)?");

    /** Reads host:port, a host alone, or a URL. */
    public static ServerAddress parse(String text) {
        Matcher parts = FORM.matcher(text.strip());
        int port = !parts.matches()
                ? -1
                : Integer.parseInt(Objects.requireNonNullElse(
                        parts.group(4), parts.group(1) != null && parts.group(1).equals("https") ? "443" : "8848"));
        if (port < 1 || port > 65535) {
            throw new RosterException(
                    RosterException.Code.INVALID_ARGUMENT,
                    "server: " + text + " (expected: host:port, [ipv6]:port or a URL, port 1 to 65535)",
                    "servers",
                    null);
        }
        return new ServerAddress(parts.group(2) == null ? parts.group(3) : parts.group(2), port);
    }

    @Override
    public String toString() {
        return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + port;
    }
}
