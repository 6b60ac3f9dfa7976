// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.command;

import io.roster.server.core.model.ServiceName;
import org.jspecify.annotations.Nullable;

/**
 * A request to change one service, as a value: it can be authorized, logged and sent to another server before it is
 * applied. {@code Registry.execute} applies it. A command that is refused has changed nothing.
 *
 * @param <T> what the command returns; {@code Void} if nothing
 */
public sealed interface RegistryCommand<T extends @Nullable Object>
        permits RegisterInstances,
                ReplaceInstances,
                DeregisterInstances,
                DeregisterAll,
                RecordHeartbeat,
                ReleaseClient,
                AdoptRegistrations,
                CompleteRegistrations,
                DurableCommand,
                ApplyDurableChange,
                ApplyRemoteChange,
                ApplyClientReport,
                ResolveHeldRemovals,
                ResolveSuspicion,
                SetCheckResult,
                CheckHeartbeats,
                ForgiveSilence,
                ExpireHeldRemovals,
                ExpireOverrides {

    /** The service that the command changes; it changes no other. */
    ServiceName service();

    /**
     * Applies the command. Called on the loop that owns the service.
     *
     * @param target the service
     * @return the command's value, or null if it returns nothing
     * @throws io.roster.server.outcome.RegistryException if the command is refused; nothing was changed
     */
    @Nullable
    T applyTo(EditableService target);
}
