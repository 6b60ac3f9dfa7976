// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.eureka;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Turns metadata keys into the names of XML elements and back, as Eureka's XStream does. One invalid name would make the
 * whole list unreadable. Thread: any.
 */
final class XmlNames {

    private static final Pattern UNSAFE = Pattern.compile("^[^A-Za-z]|[^A-Za-z0-9.-]");
    private static final Pattern ESCAPE = Pattern.compile("_(?:_|-|\\.(\\p{XDigit}{4}))");

    private XmlNames() {}

    static String encode(String key) {
        return UNSAFE.matcher(key).replaceAll(found -> switch (found.group()) {
            case "_" -> "__";
            case "$" -> "_-";
            default -> found.group().chars().mapToObj("_.%04x"::formatted).collect(Collectors.joining());
        });
    }

    static String decode(String name) {
        return ESCAPE.matcher(name)
                .replaceAll(found -> Matcher.quoteReplacement(
                        switch (found.group()) {
                            case "__" -> "_";
                            case "_-" -> "$";
                            default -> Character.toString((char) Integer.parseInt(found.group(1), 16));
                        }));
    }
}
