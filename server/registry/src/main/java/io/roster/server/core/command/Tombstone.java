// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.command;

/**
 * A deregistration that the servers of a cluster remember. It ends each registration with this key that is not after it.
 *
 * @param endsMissing whether it also ends the older registrations that other clients have at the address, if these clients
 *     are missing when a server learns of it
 */
public record Tombstone(ClaimKey claim, int sessionNumber, long stamp, boolean endsMissing) implements ClientAction {

    /**
     * In place of a client's id, stands for all clients that have no session and have lost their connection. A Nacos
     * client gets a new id with each connection, so its deregistration cannot name the earlier ones.
     */
    public static final String ABANDONED = "";

    /** Whether {@link #endsMissing} applies to a registration at its address, provided that the client is missing. */
    public boolean endsIfMissing(String clientId, long registrationStamp) {
        return endsMissing && registrationStamp <= stamp && !clientId.equals(claim.clientId());
    }
}
