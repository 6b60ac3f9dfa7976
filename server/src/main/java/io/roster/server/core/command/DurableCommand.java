// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.core.command;

import org.jspecify.annotations.Nullable;

/**
 * A command that changes the durable part of a service. If the server keeps durable data, the command is on disk before
 * it takes effect.
 *
 * @param <T> what the command returns
 */
public sealed interface DurableCommand<T extends @Nullable Object> extends RegistryCommand<T>
        permits RegisterPersistentInstances,
                DeregisterPersistentInstances,
                SetHealth,
                SetOverride,
                RemoveOverride,
                ReplaceOverrides,
                EditMetadata,
                ConfigureService,
                ConfigureCluster,
                DeclareService,
                RemoveService {

    /**
     * Applies the command. The result depends only on the command and on the target.
     *
     * @return the command's value, or null if it returns nothing
     * @throws io.roster.server.outcome.RegistryException if the command is refused; nothing was changed
     */
    @Nullable
    T applyToDurable(DurablePart target);

    @Override
    default @Nullable T applyTo(EditableService target) {
        return applyToDurable(target);
    }
}
