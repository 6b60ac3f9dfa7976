// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security;

import io.roster.server.core.command.AdoptRegistrations;
import io.roster.server.core.command.ApplyClientReport;
import io.roster.server.core.command.ApplyDurableChange;
import io.roster.server.core.command.ApplyRemoteChange;
import io.roster.server.core.command.CheckHeartbeats;
import io.roster.server.core.command.CompleteRegistrations;
import io.roster.server.core.command.ConfigureCluster;
import io.roster.server.core.command.ConfigureService;
import io.roster.server.core.command.DeclareService;
import io.roster.server.core.command.DeregisterAll;
import io.roster.server.core.command.DeregisterInstances;
import io.roster.server.core.command.DeregisterPersistentInstances;
import io.roster.server.core.command.EditMetadata;
import io.roster.server.core.command.ExpireHeldRemovals;
import io.roster.server.core.command.ExpireOverrides;
import io.roster.server.core.command.ForgiveSilence;
import io.roster.server.core.command.RecordHeartbeat;
import io.roster.server.core.command.RegisterInstances;
import io.roster.server.core.command.RegisterPersistentInstances;
import io.roster.server.core.command.RegistryCommand;
import io.roster.server.core.command.ReleaseClient;
import io.roster.server.core.command.RemoveOverride;
import io.roster.server.core.command.RemoveService;
import io.roster.server.core.command.ReplaceInstances;
import io.roster.server.core.command.ReplaceOverrides;
import io.roster.server.core.command.ResolveHeldRemovals;
import io.roster.server.core.command.ResolveSuspicion;
import io.roster.server.core.command.SetCheckResult;
import io.roster.server.core.command.SetHealth;
import io.roster.server.core.command.SetOverride;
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
            Map.entry(ResolveHeldRemovals.class, Role.OPERATE),
            // The server itself executes these; a caller that sends one must be an operator.
            Map.entry(ApplyDurableChange.class, Role.OPERATE),
            Map.entry(ApplyRemoteChange.class, Role.OPERATE),
            Map.entry(ApplyClientReport.class, Role.OPERATE),
            Map.entry(ReleaseClient.class, Role.OPERATE),
            Map.entry(AdoptRegistrations.class, Role.OPERATE),
            Map.entry(CompleteRegistrations.class, Role.OPERATE),
            Map.entry(CheckHeartbeats.class, Role.OPERATE),
            Map.entry(ResolveSuspicion.class, Role.OPERATE),
            Map.entry(SetCheckResult.class, Role.OPERATE),
            Map.entry(ForgiveSilence.class, Role.OPERATE),
            Map.entry(ExpireHeldRemovals.class, Role.OPERATE),
            Map.entry(ExpireOverrides.class, Role.OPERATE));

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
