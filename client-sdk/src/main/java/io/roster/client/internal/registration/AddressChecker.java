// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.registration;

import io.roster.client.Instance;
import java.util.Optional;
import java.util.regex.Pattern;

/** Recognizes addresses that no consumer can use by their spelling, without asking a name server. Any thread. */
final class AddressChecker {
    /** Brackets, the prefix of an IPv4-mapped address, and the zone of an IPv6 address. */
    private static final Pattern DECORATION = Pattern.compile("(?i)^\\[?(?:[0:]+:ffff:(?=\\d+\\.))?|(?:%[\\w.-]+)?]?$");

    private static final Pattern WILDCARD = Pattern.compile("[0:.]+");
    private static final Pattern MULTICAST =
            Pattern.compile("(?i)(?:22[4-9]|23\\d)(?:\\.\\d+){3}|255(?:\\.255){3}|ff\\p{XDigit}{2}:.*");
    private static final String OCTET = "(?:25[0-5]|2[0-4]\\d|[01]?\\d?\\d)";
    private static final String IPV4 = OCTET + "(?:\\." + OCTET + "){3}";
    private static final String IPV6 = "(?:\\p{XDigit}{0,4}:){2,8}[\\p{XDigit}.]*";
    private static final String NAME = "(?![\\d.]+$)(?!\\.|.*\\.\\.)[\\p{L}\\w.-]+";
    private static final Pattern HOST = Pattern.compile(IPV4 + "|" + IPV6 + "|" + NAME);

    private AddressChecker() {}

    /** What is wrong with the address of an instance, and what to do about it. */
    static Optional<String> problem(Instance instance) {
        String host = DECORATION.matcher(instance.ip()).replaceAll("");
        if (WILDCARD.matcher(host).matches()) {
            return Optional.of("it is a wildcard address; register the address of the host");
        }
        if (MULTICAST.matcher(host).matches()) {
            return Optional.of("it is a multicast or broadcast address; register the address of the host");
        }
        if (!HOST.matcher(host).matches()) {
            return Optional.of("it is neither an IP address nor a host name; "
                    + (host.contains("/")
                            ? "for an InetAddress, use getHostAddress() instead of toString()"
                            : "look for a typo or an unresolved placeholder"));
        }
        return instance.port() == 0
                ? Optional.of("it has port 0; register the port that the application listens on")
                : Optional.empty();
    }
}
