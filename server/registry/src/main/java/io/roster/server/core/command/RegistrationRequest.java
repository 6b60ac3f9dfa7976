// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.command;

import io.roster.server.client.Client;
import io.roster.server.core.model.Instance;
import io.roster.server.core.model.Lease;
import org.jspecify.annotations.Nullable;

/**
 * An instance that a client wants to register.
 *
 * @param client the client that will own the registration
 * @param lease the lease that heartbeats renew, or null if the client's stream keeps the registration alive
 * @param isRepeated whether the client only repeats a registration, because it has connected again: the registration does not
 *     replace a newer one of another client then
 * @param stamp the stamp of a registration that is restored; 0 if it is not known or if the registration is a new one
 */
public record RegistrationRequest(
        Client client, Instance instance, @Nullable Lease lease, boolean isRepeated, long stamp) {

    /** A registration that replaces those of other clients. */
    public RegistrationRequest(Client client, Instance instance, @Nullable Lease lease) {
        this(client, instance, lease, false, 0);
    }
}
