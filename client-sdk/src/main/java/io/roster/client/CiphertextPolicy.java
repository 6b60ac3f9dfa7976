// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client;

/**
 * What a client does with a configuration that has sealed values, if it lacks the secrets grant to decrypt them. A sealed
 * value in a comment needs no grant, and a server without authentication denies nothing.
 *
 * @see RosterClientBuilder#ciphertext
 */
public enum CiphertextPolicy {
    /**
     * Reads and new subscriptions fail with {@link RosterException.Code#PERMISSION_DENIED}. A subscribed listener keeps
     * its content, and the client reports the version as rejected. The listener gets it once the client has the grant.
     */
    DENY,

    /**
     * Reads and listeners get the content with its ciphertext. This is for an application that shares a configuration
     * with others but needs none of its secrets, or that edits it and leaves the sealed values as they are.
     */
    IGNORE,

    /**
     * Reads fail as with {@link #DENY}, but listeners get the ciphertext. This is for a framework that knows which values
     * the application uses. Its listener must reject a version that
     * {@linkplain AcknowledgingConfigListener.Acknowledgement#lacksSecretsGrant lacks the grant} for one of those.
     */
    LISTENER_DECIDES
}
