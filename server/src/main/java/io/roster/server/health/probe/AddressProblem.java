// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.health.probe;

import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.ServiceName;
import io.roster.server.text.Text;

/**
 * A registered address that is probably wrong.
 *
 * @param isUnreachable whether it has accepted no connection; otherwise it only differs from {@code connectedFrom}
 * @param connectedFrom the IP address from which its client connects
 * @param likely the address that is probably the right one, or empty
 */
public record AddressProblem(
        ServiceName service, InstanceKey instance, boolean isUnreachable, String connectedFrom, String likely) {

    public static final String UNREACHABLE = "it accepts no connection";

    /** The sentence for an address from which the clients of several hosts connect. */
    public static String sharedText(int instances, String connectedFrom) {
        return instances + " instances are registered through " + connectedFrom
                + ", probably a proxy or NAT; they need no correction if consumers can reach them";
    }

    /** A sentence for people. */
    public String text() {
        if (!isUnreachable) {
            return "its client connects from " + connectedFrom + "; if callers cannot reach " + instance.ip()
                    + ", that is the likely address";
        }
        return UNREACHABLE
                + (likely.isEmpty()
                        ? ""
                        : ", but " + Text.address(likely, instance.port()) + " does, from where its client connects");
    }
}
