// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import io.roster.proto.storage.v1.StoredClusterConfiguration;
import io.roster.proto.storage.v1.StoredCommand;
import io.roster.proto.storage.v1.StoredConfiguration;
import io.roster.proto.storage.v1.StoredDeclaration;
import io.roster.proto.storage.v1.StoredHealth;
import io.roster.proto.storage.v1.StoredInstances;
import io.roster.proto.storage.v1.StoredKey;
import io.roster.proto.storage.v1.StoredKeys;
import io.roster.proto.storage.v1.StoredMetadataEdit;
import io.roster.proto.storage.v1.StoredNamespaceChange;
import io.roster.proto.storage.v1.StoredOverride;
import io.roster.proto.storage.v1.StoredOverrides;
import io.roster.proto.storage.v1.StoredRemoval;
import io.roster.proto.storage.v1.StoredTokenRevocation;
import io.roster.server.config.ConfigCommand;
import io.roster.server.config.HistoryLimits;
import io.roster.server.core.command.DrainCommand;
import io.roster.server.core.command.DurableCommand;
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
import io.roster.server.core.command.InstanceMatch;
import io.roster.server.core.command.NamespaceCommand;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.ServiceName;
import io.roster.server.security.authentication.AccountCommand;
import io.roster.server.storage.format.AccountMapper;
import io.roster.server.storage.format.ConfigMapper;
import io.roster.server.storage.format.StoredMapper;
import io.roster.server.storage.format.TrafficMapper;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Converts commands to their stored messages and back. Stateless; thread: any. */
final class CommandMapper {

    private CommandMapper() {}

    /** An entry without its origin and number. */
    static StoredCommand.Builder stored(DurableCommand<?> command) {
        StoredCommand.Builder stored = StoredCommand.newBuilder().setService(StoredMapper.name(command.service()));
        if (command instanceof RegisterPersistentInstances register) {
            StoredInstances.Builder instances =
                    StoredInstances.newBuilder().setByAddress(register.match() == InstanceMatch.ADDRESS);
            register.instances().forEach(instance -> instances.addInstances(StoredMapper.claim(instance, 0, 0)));
            stored.setRegister(instances);
        } else if (command instanceof DeregisterPersistentInstances deregister) {
            stored.setDeregister(StoredKeys.newBuilder()
                    .setByAddress(deregister.match() == InstanceMatch.ADDRESS)
                    .addAllKeys(stored(deregister.keys())));
        } else if (command instanceof SetHealth health) {
            stored.setHealth(StoredHealth.newBuilder()
                    .setKey(StoredMapper.key(health.key()))
                    .setHealthy(health.isHealthy()));
        } else if (command instanceof SetOverride override) {
            stored.setAnyInstance(override.condition() != SetOverride.Condition.INSTANCE_REGISTERED)
                    .setSetOverride(StoredMapper.override(override.key(), override.patch()).toBuilder()
                            .setLasting(override.condition() == SetOverride.Condition.LASTING));
        } else if (command instanceof RemoveOverride override) {
            Long revision = override.expectedRevision();
            StoredKey key = StoredMapper.key(override.key());
            if (revision == null) {
                stored.setRemoveOverride(key);
            } else {
                stored.setEndOverride(StoredOverride.newBuilder().setKey(key).setRevision(revision));
            }
        } else if (command instanceof DurableCommand.SwapOverride swap) {
            stored.getSwapOverrideBuilder()
                    .setExpected(StoredMapper.override(swap.key(), swap.expected()))
                    .setNext(StoredMapper.override(swap.key(), swap.next()));
        } else if (command instanceof ReplaceOverrides replace) {
            StoredOverrides.Builder overrides = StoredOverrides.newBuilder().addAllRemoved(stored(replace.removed()));
            replace.overrides().forEach((key, value) -> overrides.addOverrides(StoredMapper.override(key, value)));
            stored.setReplaceOverrides(overrides);
        } else if (command instanceof EditMetadata edit) {
            stored.setAnyInstance(edit.isChecked()).setEditMetadata(stored(edit));
        } else if (command instanceof ConfigureService configure) {
            stored.setConfigure(stored(configure));
        } else if (command instanceof ConfigureCluster configure) {
            stored.setConfigureCluster(stored(configure));
        } else if (command instanceof DeclareService declare) {
            stored.setDeclare(stored(declare));
        } else if (command instanceof RemoveService remove) {
            StoredRemoval.Builder removal = stored.getRemoveServiceBuilder();
            Optional.ofNullable(remove.expectedRevision()).ifPresent(removal::setExpectedRevision);
        }
        return stored;
    }

    private static List<StoredKey> stored(Collection<InstanceKey> keys) {
        return keys.stream().map(StoredMapper::key).toList();
    }

    private static StoredMetadataEdit stored(EditMetadata edit) {
        return StoredMetadataEdit.newBuilder()
                .setEvery(edit.only() == null)
                .addAllOnly(edit.only() == null ? List.of() : stored(edit.only()))
                .setRemove(edit.edit() == EditMetadata.Edit.REMOVE)
                .putAllEntries(edit.entries())
                .build();
    }

    private static StoredConfiguration stored(ConfigureService configure) {
        StoredConfiguration.Builder stored = StoredConfiguration.newBuilder();
        Optional.ofNullable(configure.protectionThreshold()).ifPresent(stored::setProtectionThreshold);
        Optional.ofNullable(configure.healthChecked()).ifPresent(stored::setHealthChecked);
        Optional.ofNullable(configure.expectedRevision()).ifPresent(stored::setExpectedRevision);
        TrafficMapper.stored(configure.rules()).ifPresent(stored::setRules);
        if (configure.declared() != null) {
            stored.setDeclared(StoredMapper.metadata(configure.declared()))
                    .setSelector(StoredMapper.metadata(configure.selector()));
        }
        return stored.build();
    }

    private static StoredClusterConfiguration stored(ConfigureCluster configure) {
        StoredClusterConfiguration.Builder stored = StoredClusterConfiguration.newBuilder()
                .setCluster(configure.cluster())
                .setSettings(StoredMapper.cluster(configure.settings()));
        Optional.ofNullable(configure.expectedRevision()).ifPresent(stored::setExpectedRevision);
        return stored.build();
    }

    private static StoredDeclaration stored(DeclareService declare) {
        StoredDeclaration.Builder stored = StoredDeclaration.newBuilder()
                .putAllMetadata(declare.metadata())
                .putAllSelector(declare.selector())
                .setProtectionThreshold(declare.protectionThreshold())
                .setCondition(stored(declare.condition()));
        TrafficMapper.stored(declare.rules()).ifPresent(stored::setRules);
        Optional.ofNullable(declare.expectedRevision()).ifPresent(stored::setExpectedRevision);
        return stored.build();
    }

    private static StoredDeclaration.Condition stored(DeclareService.Condition condition) {
        return switch (condition) {
            case ALWAYS -> StoredDeclaration.Condition.CONDITION_ALWAYS;
            case NEW -> StoredDeclaration.Condition.CONDITION_NEW;
            case EXISTING -> StoredDeclaration.Condition.CONDITION_EXISTING;
        };
    }

    private static DeclareService.Condition condition(StoredDeclaration.Condition stored) {
        return switch (stored) {
            case CONDITION_NEW -> DeclareService.Condition.NEW;
            case CONDITION_EXISTING -> DeclareService.Condition.EXISTING;
            case CONDITION_ALWAYS -> DeclareService.Condition.ALWAYS;
            case UNRECOGNIZED -> throw new IllegalArgumentException("an unknown condition");
        };
    }

    static StoredCommand.Builder stored(NamespaceCommand command) {
        StoredCommand.Builder stored = StoredCommand.newBuilder();
        if (command instanceof NamespaceCommand.Put put) {
            StoredNamespaceChange.Builder change = StoredNamespaceChange.newBuilder()
                    .setNamespace(StoredMapper.namespace(put.namespace()))
                    .setRemovesParent(put.removesParent())
                    .setCondition(stored(put.condition()));
            if (put.expected() != null) {
                change.setExpected(StoredMapper.namespace(put.expected()));
            }
            return stored.setPutNamespace(change);
        }
        return stored.setRemoveNamespace(command.id());
    }

    static StoredCommand.Builder stored(AccountCommand command) {
        StoredCommand.Builder stored = StoredCommand.newBuilder();
        if (command instanceof AccountCommand.PutAccount put) {
            return stored.setPutAccount(AccountMapper.stored(put.account()));
        } else if (command instanceof AccountCommand.RemoveAccount remove) {
            return stored.setRemoveAccount(remove.name());
        } else if (command instanceof AccountCommand.RevokeLogins revoke) {
            return stored.setRevokeLogins(AccountMapper.stored(revoke.revocation()));
        } else if (command instanceof AccountCommand.RevokeLoginsBeyondLimit revoke) {
            return stored.setRevokeLoginsBeyondLimit(AccountMapper.stored(revoke.revocation()));
        } else if (command instanceof AccountCommand.LogOut end) {
            return stored.setLogOut(AccountMapper.stored(end.logout()));
        } else if (command instanceof AccountCommand.RevokeToken revoke) {
            return stored.setRevokeToken(
                    StoredTokenRevocation.newBuilder().setName(revoke.name()).addAllSha256(revoke.digests()));
        } else if (command instanceof AccountCommand.PutRole put) {
            return stored.setPutRole(AccountMapper.stored(put.role()));
        }
        return stored.setRemoveRole(((AccountCommand.RemoveRole) command).name());
    }

    /**
     * Decodes the command in an entry.
     *
     * @throws IllegalArgumentException if it is malformed
     */
    static StateChange change(StoredCommand stored) {
        return switch (stored.getBodyCase()) {
            case PUT_NAMESPACE, REMOVE_NAMESPACE -> {
                NamespaceCommand command = namespaceCommand(stored);
                yield (state, index) -> {
                    state.apply(command);
                    return Effect.at(index);
                };
            }
            case PUT_ACCOUNT,
                    REMOVE_ACCOUNT,
                    PUT_ROLE,
                    REMOVE_ROLE,
                    REVOKE_LOGINS,
                    REVOKE_LOGINS_BEYOND_LIMIT,
                    REVOKE_TOKEN,
                    LOG_OUT -> {
                AccountCommand command = accountCommand(stored);
                yield (state, index) -> {
                    state.apply(command, index);
                    return Effect.at(index);
                };
            }
            case CONFIG -> {
                ConfigCommand command = ConfigMapper.command(stored.getConfig());
                HistoryLimits limits = ConfigMapper.limits(stored.getConfig());
                yield (state, index) -> Effect.at(state.apply(command, limits));
            }
            case DRAIN -> {
                DrainCommand command = TrafficMapper.command(stored.getDrain());
                yield (state, index) -> Effect.of(state.services().apply(command), null);
            }
            case SET_MEMBERS -> (state, index) -> state.apply(stored.getSetMembers());
            case RESTORE -> (state, index) -> state.apply(stored.getRestore());
            default -> {
                DurableCommand<?> command = command(stored);
                long base = stored.getRevisionBase();
                yield (state, index) -> state.services().apply(command, base + index);
            }
        };
    }

    static NamespaceCommand namespaceCommand(StoredCommand stored) {
        if (stored.hasRemoveNamespace()) {
            return new NamespaceCommand.Remove(stored.getRemoveNamespace());
        }
        StoredNamespaceChange put = stored.getPutNamespace();
        return new NamespaceCommand.Put(
                StoredMapper.namespace(put.getNamespace()),
                condition(put.getCondition()),
                put.getRemovesParent(),
                put.hasExpected() ? StoredMapper.namespace(put.getExpected()) : null);
    }

    static AccountCommand accountCommand(StoredCommand stored) {
        return switch (stored.getBodyCase()) {
            case PUT_ACCOUNT -> new AccountCommand.PutAccount(AccountMapper.account(stored.getPutAccount()));
            case REMOVE_ACCOUNT -> new AccountCommand.RemoveAccount(stored.getRemoveAccount());
            case PUT_ROLE -> new AccountCommand.PutRole(AccountMapper.role(stored.getPutRole()));
            case REMOVE_ROLE -> new AccountCommand.RemoveRole(stored.getRemoveRole());
            case LOG_OUT -> new AccountCommand.LogOut(AccountMapper.logout(stored.getLogOut()));
            case REVOKE_LOGINS -> new AccountCommand.RevokeLogins(AccountMapper.revocation(stored.getRevokeLogins()));
            case REVOKE_LOGINS_BEYOND_LIMIT ->
                new AccountCommand.RevokeLoginsBeyondLimit(
                        AccountMapper.revocation(stored.getRevokeLoginsBeyondLimit()));
            case REVOKE_TOKEN ->
                new AccountCommand.RevokeToken(
                        stored.getRevokeToken().getName(),
                        stored.getRevokeToken().getSha256List());
            default -> throw new IllegalArgumentException("no command about accounts: " + stored.getBodyCase());
        };
    }

    static StoredCommand.Builder stored(DrainCommand command) {
        return StoredCommand.newBuilder().setDrain(TrafficMapper.stored(command));
    }

    static StoredCommand.Builder stored(ConfigCommand command, HistoryLimits limits) {
        return StoredCommand.newBuilder().setConfig(ConfigMapper.stored(command, limits));
    }

    /** The command about a service in an entry. */
    static DurableCommand<?> command(StoredCommand stored) {
        ServiceName service = StoredMapper.name(stored.getService());
        return switch (stored.getBodyCase()) {
            case REGISTER ->
                new RegisterPersistentInstances(
                        service,
                        stored.getRegister().getInstancesList().stream()
                                .map(StoredMapper::persistentInstance)
                                .toList(),
                        match(stored.getRegister().getByAddress()));
            case DEREGISTER ->
                new DeregisterPersistentInstances(
                        service,
                        stored.getDeregister().getKeysList().stream()
                                .map(StoredMapper::key)
                                .toList(),
                        match(stored.getDeregister().getByAddress()));
            case HEALTH ->
                new SetHealth(
                        service,
                        StoredMapper.key(stored.getHealth().getKey()),
                        stored.getHealth().getHealthy());
            case SET_OVERRIDE ->
                new SetOverride(
                        service,
                        StoredMapper.key(stored.getSetOverride().getKey()),
                        StoredMapper.override(stored.getSetOverride()),
                        stored.getSetOverride().getLasting()
                                ? SetOverride.Condition.LASTING
                                : stored.getAnyInstance()
                                        ? SetOverride.Condition.ALWAYS
                                        : SetOverride.Condition.INSTANCE_REGISTERED);
            case SWAP_OVERRIDE ->
                new DurableCommand.SwapOverride(
                        service,
                        StoredMapper.key(stored.getSwapOverride().getNext().getKey()),
                        StoredMapper.attributed(stored.getSwapOverride().getExpected()),
                        StoredMapper.attributed(stored.getSwapOverride().getNext()));
            case END_OVERRIDE ->
                new RemoveOverride(
                        service,
                        StoredMapper.key(stored.getEndOverride().getKey()),
                        stored.getEndOverride().getRevision());
            case REMOVE_OVERRIDE -> new RemoveOverride(service, StoredMapper.key(stored.getRemoveOverride()));
            case REPLACE_OVERRIDES -> {
                StoredOverrides replace = stored.getReplaceOverrides();
                yield new ReplaceOverrides(
                        service,
                        replace.getOverridesList().stream()
                                .collect(Collectors.toMap(
                                        override -> StoredMapper.key(override.getKey()),
                                        StoredMapper::override,
                                        (first, second) -> second)),
                        replace.getRemovedList().stream().map(StoredMapper::key).collect(Collectors.toSet()));
            }
            case EDIT_METADATA -> {
                StoredMetadataEdit edit = stored.getEditMetadata();
                yield new EditMetadata(
                        service,
                        edit.getEvery()
                                ? null
                                : edit.getOnlyList().stream()
                                        .map(StoredMapper::key)
                                        .collect(Collectors.toSet()),
                        edit.getRemove() ? EditMetadata.Edit.REMOVE : EditMetadata.Edit.PUT,
                        edit.getEntriesMap(),
                        stored.getAnyInstance());
            }
            case CONFIGURE -> {
                StoredConfiguration configure = stored.getConfigure();
                yield new ConfigureService(
                        service,
                        configure.hasProtectionThreshold() ? (Double) configure.getProtectionThreshold() : null,
                        configure.hasHealthChecked() ? (Boolean) configure.getHealthChecked() : null,
                        configure.hasDeclared() ? configure.getDeclared().getEntriesMap() : null,
                        configure.getSelector().getEntriesMap(),
                        TrafficMapper.rules(configure.getRules()),
                        configure.hasExpectedRevision() ? (Long) configure.getExpectedRevision() : null);
            }
            case CONFIGURE_CLUSTER -> {
                StoredClusterConfiguration configure = stored.getConfigureCluster();
                yield new ConfigureCluster(
                        service,
                        configure.getCluster(),
                        StoredMapper.cluster(configure.getSettings()),
                        configure.hasExpectedRevision() ? (Long) configure.getExpectedRevision() : null);
            }
            case DECLARE -> {
                StoredDeclaration declare = stored.getDeclare();
                yield new DeclareService(
                        service,
                        declare.getMetadataMap(),
                        declare.getSelectorMap(),
                        TrafficMapper.rules(declare.getRules()),
                        declare.getProtectionThreshold(),
                        condition(declare.getCondition()),
                        declare.hasExpectedRevision() ? (Long) declare.getExpectedRevision() : null);
            }
            case REMOVE_SERVICE -> {
                StoredRemoval remove = stored.getRemoveService();
                yield new RemoveService(
                        service, remove.hasExpectedRevision() ? (Long) remove.getExpectedRevision() : null);
            }
            default -> throw new IllegalArgumentException("no command about a service: " + stored.getBodyCase());
        };
    }

    private static InstanceMatch match(boolean byAddress) {
        return byAddress ? InstanceMatch.ADDRESS : InstanceMatch.KEY;
    }
}
