// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security;

import io.roster.server.core.command.DurableCommand.ConfigureCluster;
import io.roster.server.core.command.DurableCommand.ConfigureService;
import io.roster.server.core.command.DurableCommand.DeclareService;
import io.roster.server.core.command.DurableCommand.DeregisterPersistentInstances;
import io.roster.server.core.command.DurableCommand.EditMetadata;
import io.roster.server.core.command.DurableCommand.RegisterPersistentInstances;
import io.roster.server.core.command.DurableCommand.RemoveOverride;
import io.roster.server.core.command.DurableCommand.RemoveService;
import io.roster.server.core.command.DurableCommand.ReplaceOverrides;
import io.roster.server.core.command.DurableCommand.SetHealth;
import io.roster.server.core.command.DurableCommand.SetOverride;
import io.roster.server.core.command.EphemeralCommand.DeregisterAll;
import io.roster.server.core.command.EphemeralCommand.DeregisterInstances;
import io.roster.server.core.command.EphemeralCommand.RecordHeartbeat;
import io.roster.server.core.command.EphemeralCommand.RegisterInstances;
import io.roster.server.core.command.EphemeralCommand.ReplaceInstances;
import io.roster.server.core.command.EphemeralCommand.ResolveHeldRemovals;
import io.roster.server.core.command.RegistryCommand;
import java.util.Map;

/** The role that a caller needs in a service to execute each kind of command on it. */
final class CommandPermissions {

    private static final Map<Class<?>, Role> ROLES = Map.ofEntries(
            Map.entry(RegisterInstances.class, Role.WRITE),
            Map.entry(ReplaceInstances.class, Role.WRITE),
            Map.entry(DeregisterInstances.class, Role.WRITE),
            Map.entry(DeregisterAll.class, Role.WRITE),
            Map.entry(RecordHeartbeat.class, Role.WRITE),
            Map.entry(RegisterPersistentInstances.class, Role.WRITE),
            Map.entry(DeregisterPersistentInstances.class, Role.WRITE),
            Map.entry(SetHealth.class, Role.OPERATE),
            Map.entry(ConfigureCluster.class, Role.OPERATE),
            Map.entry(SetOverride.class, Role.OPERATE),
            Map.entry(RemoveOverride.class, Role.OPERATE),
            Map.entry(ReplaceOverrides.class, Role.OPERATE),
            Map.entry(EditMetadata.class, Role.OPERATE),
            Map.entry(ConfigureService.class, Role.OPERATE),
            Map.entry(DeclareService.class, Role.OPERATE),
            Map.entry(RemoveService.class, Role.OPERATE),
            Map.entry(ResolveHeldRemovals.class, Role.OPERATE));

    private CommandPermissions() {}

    @SuppressWarnings("rawtypes") // A class literal has no type parameters.
    static Role of(Class<? extends RegistryCommand> command) {
        Role role = ROLES.get(command);
        if (role == null) {
            throw new IllegalStateException(command.getSimpleName() + " has no permission (expected: a role)");
        }
        return role;
    }
}
