// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.probe;

import io.roster.server.core.model.HealthCheck;
import io.roster.server.text.Host;
import java.net.IDN;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SNIServerName;

/**
 * The name under which a probe calls an instance. It has no effect on the address of the connection. Immutable.
 *
 * @param text the Host header of HTTP, and the authority of gRPC
 */
record Authority(String text) {

    private static final Pattern FINAL_DOT_AND_PORT = Pattern.compile("\\.?(:[0-9]*)?$");

    /** An IPv4 address, also in a short form such as 127.1. */
    private static final Pattern NUMERIC = Pattern.compile("[0-9.]*");

    /** The Host header of the check, or else the registered host with the port of the connection. */
    static Authority of(String registeredHost, int port, HealthCheck check) {
        String header = check.http().host();
        if (header != null) {
            return new Authority(header);
        }
        String host = Host.bare(registeredHost);
        return new Authority(
                (host.contains(":") ? '[' + host + ']' : IDN.toASCII(host, IDN.ALLOW_UNASSIGNED)) + ':' + port);
    }

    /** The name for SNI, or none. RFC 6066, section 3, allows no port, no final dot and no IP address. */
    List<SNIServerName> serverNames() {
        String host = FINAL_DOT_AND_PORT.matcher(text).replaceFirst("");
        if (NUMERIC.matcher(host).matches()) {
            return List.of();
        }
        try {
            return List.of(new SNIHostName(host.toLowerCase(Locale.ROOT)));
        } catch (IllegalArgumentException noHostName) {
            // It is an IPv6 address, or has a character such as an underscore, for which a server may end the
            // handshake.
            return List.of();
        }
    }
}
