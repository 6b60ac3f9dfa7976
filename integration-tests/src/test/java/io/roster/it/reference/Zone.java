// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.it.reference;

import java.util.Locale;

/** A zone of applications. Each has its own address at the load balancer. */
enum Zone {
    A(0),
    B(1);

    private final int nearestServer;

    Zone(int nearestServer) {
        this.nearestServer = nearestServer;
    }

    /** The server that gets the new connections of this zone while it runs. */
    int nearestServer() {
        return nearestServer;
    }

    /** The name in metadata and commands. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
