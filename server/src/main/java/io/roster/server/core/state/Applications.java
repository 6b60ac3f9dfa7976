// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.client.Client;
import io.roster.server.client.ClientInfo;

/** The names of applications. Most Nacos clients send none, so what they register names them. Thread: any. */
public final class Applications {
    private Applications() {}

    /** Whether a client has sent a real name. */
    public static boolean isName(String app) {
        return ClientInfo.isAppName(app);
    }

    /** The application of an instance. */
    public static String of(Registration claim) {
        String sent = claim.client().info().app();
        return isName(sent) ? sent : claim.application();
    }

    /** The application of a client; empty if it is not known. */
    public static String of(Client client) {
        return client.application();
    }
}
