// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.member;

import io.roster.server.text.Endpoint;
import io.roster.server.text.Text;
import java.util.Optional;

/**
 * A server of the cluster.
 *
 * @param host the address at which other members reach it
 * @param port its cluster port
 */
public record Member(String host, int port) {

    /** Empty unless the text is {@code HOST:PORT}. */
    public static Optional<Member> parse(String text) {
        return Optional.ofNullable(Endpoint.parseHostPort(text))
                .map(address -> new Member(address.host(), address.port()));
    }

    /** Its name: all members know it under the same one. */
    public String name() {
        return Text.address(host, port);
    }

    @Override
    public String toString() {
        return name();
    }
}
