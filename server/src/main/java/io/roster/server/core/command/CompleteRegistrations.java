// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.command;

import io.roster.server.client.Client;
import io.roster.server.core.model.ServiceName;
import org.jspecify.annotations.Nullable;

/** Removes what a client has registered in a service on earlier streams, and has not repeated on the one with this number. */
public record CompleteRegistrations(ServiceName service, Client client, int sessionNumber)
        implements RegistryCommand<@Nullable Void> {

    @Override
    public @Nullable Void applyTo(EditableService target) {
        target.deregisterBefore(client, sessionNumber);
        return null;
    }
}
