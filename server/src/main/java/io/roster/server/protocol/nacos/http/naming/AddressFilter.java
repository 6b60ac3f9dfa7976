// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.protocol.nacos.http.naming;

import io.roster.server.core.model.InstanceKey;
import io.roster.server.text.Host;
import io.roster.server.transport.http.HttpError;
import io.roster.server.transport.http.Parameters;
import org.jspecify.annotations.Nullable;

/**
 * The filter of the parameters {@code ip} and {@code port}.
 *
 * @param ip null for all
 * @param port null for all
 */
record AddressFilter(@Nullable String ip, @Nullable Integer port) {

    /**
     * Reads the parameters.
     *
     * @throws HttpError if the port is not a port
     */
    static AddressFilter of(Parameters parameters) {
        return new AddressFilter(
                parameters.find("ip"),
                parameters.has("port") ? (Integer) parameters.number("port", 0, 0, 65_535) : null);
    }

    boolean accepts(InstanceKey key) {
        return accepts(key.ip(), key.port());
    }

    boolean accepts(ClientAddress address) {
        return accepts(address.ip(), address.port());
    }

    private boolean accepts(String anIp, int aPort) {
        return (ip == null || Host.same(ip, anIp)) && (port == null || port == aPort);
    }
}
