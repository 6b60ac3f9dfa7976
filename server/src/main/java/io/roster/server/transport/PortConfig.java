// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport;

import io.roster.server.security.tls.ServerTls;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * The address, TLS configuration and limits of a port.
 *
 * @param tls null for plain text
 * @param plainText counts the clients without TLS; null if they are refused
 */
public record PortConfig(
        InetSocketAddress address,
        @Nullable ServerTls tls,
        @Nullable PlainTextClients plainText,
        PortLimits limits,
        TrustedProxies proxies) {
    /** A port that trusts no proxy. */
    public PortConfig(
            InetSocketAddress address,
            @Nullable ServerTls tls,
            @Nullable PlainTextClients plainText,
            PortLimits limits) {
        this(address, tls, plainText, limits, TrustedProxies.NONE);
    }
}
