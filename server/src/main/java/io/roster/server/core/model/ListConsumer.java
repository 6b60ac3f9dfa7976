// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.model;

/**
 * What a list depends on in its consumer. Equal consumers get equal lists.
 *
 * @param zone empty if it has none
 */
public record ListConsumer(String zone, View view, Dialect dialect) {
    /** A consumer of the whole list that has no zone. */
    public static final ListConsumer ANY = new ListConsumer("", View.ALL, Dialect.ROSTER);

    /** How a client library reads a list. */
    public enum Dialect {
        /** A protected list has a flag, and shows the real health. Also for DNS. */
        ROSTER,
        /** A protected list shows all instances as healthy. */
        XDS,
        /** The same, but only a service that was created explicitly or has a threshold is ever protected. */
        NACOS,
        /** The same, and the library truncates weights to integers. */
        NACOS_GO;

        /** The dialect of a client with this protocol and library. */
        public static Dialect of(String protocol, String library) {
            return switch (protocol) {
                case "nacos", "http" -> library.startsWith("Nacos-Go-Client") ? NACOS_GO : NACOS;
                case "xds" -> XDS;
                default -> ROSTER;
            };
        }
    }
}
