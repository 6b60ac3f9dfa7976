// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.command;

import io.roster.server.core.model.ServiceName;
import org.jspecify.annotations.Nullable;

/**
 * A request to change one service, as a value: it can be authorized and logged before it is applied. A command that is
 * refused has changed nothing.
 *
 * @param <T> what the command returns; {@code Void} if nothing
 */
public sealed interface RegistryCommand<T extends @Nullable Object> permits EphemeralCommand, DurableCommand {

    /** The service that the command changes; it changes no other. */
    ServiceName service();
}
