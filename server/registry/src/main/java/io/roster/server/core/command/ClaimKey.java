// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.command;

import io.roster.server.client.IpPortBasedClient;
import io.roster.server.core.model.InstanceKey;

/**
 * Identifies a registration within its service.
 *
 * @param clientId the client that registered the instance
 * @param key the instance
 */
public record ClaimKey(String clientId, InstanceKey key) {

    /** Whether it names the lease of an address. */
    public boolean isOfLease() {
        return IpPortBasedClient.isIdOfEphemeral(clientId);
    }

    /** Whether it names {@linkplain Tombstone#ABANDONED the earlier connections} of a client without a session. */
    public boolean isOfEarlierConnections() {
        return clientId.equals(Tombstone.ABANDONED);
    }
}
