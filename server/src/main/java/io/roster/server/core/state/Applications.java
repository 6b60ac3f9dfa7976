// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.state;

import io.roster.server.client.Client;
import io.roster.server.text.Text;
import java.util.Comparator;

/** The names of the applications of clients. Most Nacos clients send none, so what they register names them. Thread: any. */
public final class Applications {

    /** The key that Dubbo writes. */
    private static final String KEY = "application";

    /** A client with more instances registers them for other programs. */
    private static final int MAX_OWN = 1_000;

    private Applications() {}

    /** Whether a client has sent a real name. */
    public static boolean isName(String app) {
        return !app.isEmpty() && !app.equals("unknown") && !app.equals("-");
    }

    /** The application of an instance. */
    public static String of(Registration claim) {
        String sent = claim.client().info().app();
        return isName(sent)
                ? sent
                : claim.instance().metadata().getOrDefault(KEY, claim.service().name());
    }

    /** The application of a client; empty if it is not known. */
    public static String of(Client client) {
        String sent = client.info().app();
        if (isName(sent) || client.registrationCount() > MAX_OWN) {
            return isName(sent) ? sent : "";
        }
        return client.registrations().stream()
                .map(each -> Text.shown(of((Registration) each)))
                .min(Comparator.naturalOrder())
                .orElse("");
    }
}
