// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.text;

import java.net.InetAddress;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * An IP address or a host name as a value: all spellings of it are equal. Brackets and case do not count, and an
 * IPv4-mapped address is its IPv4 address. The zone of an IPv6 address does not count either, because it means something
 * only on the machine that wrote it. No name server is asked, so a name never equals an address. Immutable.
 */
public final class Host {

    private static final Pattern NAME = Pattern.compile("(?![\\d.]+$)(?!\\.|.*\\.\\.)[\\p{L}\\w.-]+");

    private final String canonical;

    private Host(String canonical) {
        this.canonical = canonical;
    }

    /** Accepts any string. What is no IP address is a name. */
    public static Host of(String spelling) {
        return new Host(canonical(spelling));
    }

    /** Whether two strings name the same host. */
    public static boolean same(String one, String other) {
        return one.equals(other) || canonical(one).equals(canonical(other));
    }

    /**
     * The spelling that all others map to: that of the JDK, which the addresses of connections have, or a name in lower
     * case. An ordinary IPv4 address or name is returned as it is, without parsing or allocation.
     */
    public static String canonical(String spelling) {
        if (isPlain(spelling)) {
            return spelling;
        }
        InetAddress address = address(spelling);
        return address == null ? withoutBrackets(spelling).toLowerCase(Locale.ROOT) : address.getHostAddress();
    }

    /** The IP address in any spelling, without its zone; null for a name. */
    public static @Nullable InetAddress address(String spelling) {
        return IpLiteral.parse(withoutZone(withoutBrackets(spelling)));
    }

    /** An IP address as it is spelled, but without brackets and zone, which many parsers reject. A name stays as it is. */
    public static String bare(String spelling) {
        return isPlain(spelling) || address(spelling) == null ? spelling : withoutZone(withoutBrackets(spelling));
    }

    /** Whether it is {@code 0.0.0.0} or {@code ::}, on which a program can listen, but not be reached. */
    public static boolean isWildcard(String spelling) {
        String host = canonical(spelling);
        return host.equals("0.0.0.0") || host.equals("0:0:0:0:0:0:0:0");
    }

    /** Whether no connection can lead to it: a wildcard, multicast or broadcast address, or neither an address nor a name. */
    public static boolean isUnusable(String spelling) {
        InetAddress address = address(spelling);
        if (address == null) {
            return !NAME.matcher(withoutBrackets(spelling)).matches();
        }
        return address.isAnyLocalAddress() || address.isMulticastAddress() || same(spelling, "255.255.255.255");
    }

    static String withoutBrackets(String spelling) {
        int pairs = 0;
        int last = spelling.length() - 1;
        while (2 * pairs + 1 < last && spelling.charAt(pairs) == '[' && spelling.charAt(last - pairs) == ']') {
            pairs++;
        }
        return spelling.substring(pairs, last + 1 - pairs);
    }

    /** A colon after the percent sign begins a port, so the string is no host. */
    private static String withoutZone(String spelling) {
        int zone = spelling.indexOf('%');
        return zone < 0 || spelling.indexOf(':', zone) >= 0 ? spelling : spelling.substring(0, zone);
    }

    /** Whether it has only lower-case letters, digits, points and hyphens, and no number with a leading zero. */
    private static boolean isPlain(String spelling) {
        for (int i = 0; i < spelling.length(); i++) {
            char c = spelling.charAt(i);
            if (c >= '0' && c <= '9') {
                if (i > 0 && spelling.charAt(i - 1) == '0' && (i == 1 || spelling.charAt(i - 2) == '.')) {
                    return false;
                }
            } else if (c != '.' && c != '-' && (c < 'a' || c > 'z')) {
                return false;
            }
        }
        return true;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Host host && canonical.equals(host.canonical);
    }

    @Override
    public int hashCode() {
        return canonical.hashCode();
    }

    /** The {@link #canonical} spelling. */
    @Override
    public String toString() {
        return canonical;
    }
}
