// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cluster.member;

import io.roster.server.text.Text;

/**
 * A server of the cluster.
 *
 * @param host the address at which other members reach it
 * @param port its cluster port
 */
public record Member(String host, int port) {

    /** Its name: all members know it under the same one. */
    public String name() {
        return Text.address(host, port);
    }

    @Override
    public String toString() {
        return name();
    }
}
