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

    public ListConsumer {
        view = dialect.isLoadBalancer() ? view.withHealthyOnly(true) : view;
    }

    /** How a protocol or a client library reads a list. */
    public enum Dialect {
        /** A protected list has a flag, and shows the real health. */
        ROSTER,
        /**
         * A protected list shows all instances as healthy, but only a service that was created explicitly or has a
         * threshold is ever protected.
         */
        NACOS,
        /** The same, and the library truncates weights to integers. */
        NACOS_GO,
        /** Endpoints, each with an IP address and a port. */
        XDS,
        /** IP addresses in A and AAAA records, or a host name in a CNAME record. */
        DNS_ADDRESS,
        /** SRV records, each with a host and a port. */
        DNS_SRV;

        /**
         * Whether the consumer balances over all that it gets. Its list has no unhealthy instances unless it is
         * protected, and none that are {@link Unrepresentable}.
         */
        public boolean isLoadBalancer() {
            return this == XDS || this == DNS_ADDRESS || this == DNS_SRV;
        }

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
