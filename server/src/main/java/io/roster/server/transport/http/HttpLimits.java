// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.transport.http;

import java.util.Set;

/**
 * The limits of HTTP requests and connections.
 *
 * @param lineBytes the maximum size of the request line
 * @param headerBytes the maximum size of all headers together
 * @param bodyBytes the maximum size of the body
 * @param idleMs the time after which an idle connection is closed
 * @param origins the origins whose web pages may use the port
 * @param hostNames in small letters; a loopback port accepts them without credentials, besides those of this machine
 */
public record HttpLimits(
        int lineBytes, int headerBytes, int bodyBytes, long idleMs, CorsOrigins origins, Set<String> hostNames) {

    /** The default. Nacos 1.x sends metadata in the query, where punctuation takes three bytes for each character. */
    public static final int LINE_BYTES = 64 << 10;

    /** The default. */
    public static final int HEADER_BYTES = 16 << 10;
}
