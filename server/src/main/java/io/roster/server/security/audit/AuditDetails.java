// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.audit;

import com.google.common.collect.Lists;
import io.roster.server.config.ConfigCommand;
import io.roster.server.config.ConfigKey;
import io.roster.server.core.command.DurableCommand;
import io.roster.server.core.command.RegistryCommand;
import io.roster.server.core.model.InstanceOverride;
import io.roster.server.security.principal.Grant;
import java.util.List;
import java.util.stream.Stream;

/** Describes commands for the audit log, without contents or metadata values, which may be secret. Thread: any. */
public final class AuditDetails {

    private AuditDetails() {}

    /** The instances that a command changes, and the values that affect their traffic. */
    public static List<String> of(RegistryCommand<?> command) {
        if (command instanceof DurableCommand.RegisterPersistentInstances register) {
            return Lists.transform(
                    register.instances(), instance -> instance.key().toString());
        } else if (command instanceof DurableCommand.DeregisterPersistentInstances deregister) {
            return Lists.transform(deregister.keys(), Object::toString);
        } else if (command instanceof DurableCommand.SetOverride set) {
            return List.of(set.key() + values(set.patch()));
        } else if (command instanceof DurableCommand.SwapOverride swap) {
            return List.of(swap.key() + values(swap.next().values()));
        } else if (command instanceof DurableCommand.RemoveOverride remove) {
            return List.of(remove.key().toString());
        } else if (command instanceof DurableCommand.SetHealth set) {
            return List.of(set.key() + " healthy=" + set.isHealthy());
        } else if (command instanceof DurableCommand.EditMetadata edit && edit.only() != null) {
            return edit.only().stream().map(Object::toString).toList();
        } else if (command instanceof DurableCommand.ConfigureCluster configure) {
            return List.of(configure.cluster());
        }
        return List.of();
    }

    /** The configurations that a command publishes, deletes or rolls back. */
    public static List<String> of(ConfigCommand command) {
        if (command instanceof ConfigCommand.Batch batch) {
            return batch.commands().stream().flatMap(each -> of(each).stream()).toList();
        } else if (command instanceof ConfigCommand.Publish publish) {
            return List.of("publish " + version(publish.key(), publish.gray()));
        } else if (command instanceof ConfigCommand.Remove remove) {
            return List.of("delete " + version(remove.key(), remove.gray()));
        } else if (command instanceof ConfigCommand.Rollback rollback) {
            return List.of("back to revision " + rollback.toRevision());
        }
        return List.of();
    }

    /** What a user, token or role is given. */
    public static List<String> of(List<Grant> grants, List<String> roles) {
        return Stream.concat(
                        grants.stream().map(AuditDetails::grant), roles.stream().map(role -> "role " + role))
                .toList();
    }

    private static String grant(Grant grant) {
        return grant.role() + " in " + grant.namespace()
                + (grant.scope() == Grant.Scope.CONFIGS ? " configurations" : "")
                + (grant.prefix().isEmpty() && grant.scope() != Grant.Scope.SERVICES ? "" : ' ' + grant.prefix() + '*');
    }

    private static String values(InstanceOverride patch) {
        return (patch.enabled() == null ? "" : " enabled=" + patch.enabled())
                + (patch.weight() == null ? "" : " weight=" + patch.weight())
                + (patch.metadata() == null ? "" : " metadata");
    }

    private static String version(ConfigKey key, String gray) {
        return key + (gray.isEmpty() ? "" : " gray=" + gray);
    }
}
