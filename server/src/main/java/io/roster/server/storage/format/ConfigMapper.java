// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.format;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.roster.proto.storage.v1.StoredConfig;
import io.roster.proto.storage.v1.StoredConfigBatch;
import io.roster.proto.storage.v1.StoredConfigChange;
import io.roster.proto.storage.v1.StoredConfigCommand;
import io.roster.proto.storage.v1.StoredConfigCondition;
import io.roster.proto.storage.v1.StoredConfigKey;
import io.roster.proto.storage.v1.StoredConfigPublish;
import io.roster.proto.storage.v1.StoredConfigQuota;
import io.roster.proto.storage.v1.StoredConfigRemoval;
import io.roster.proto.storage.v1.StoredConfigRollback;
import io.roster.proto.storage.v1.StoredConfigVersion;
import io.roster.proto.storage.v1.StoredGray;
import io.roster.proto.storage.v1.StoredGrayRule;
import io.roster.proto.storage.v1.StoredOwnership;
import io.roster.proto.storage.v1.StoredOwnershipChange;
import io.roster.server.config.ConfigAttributes;
import io.roster.server.config.ConfigChange;
import io.roster.server.config.ConfigCommand;
import io.roster.server.config.ConfigEntry;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigQuota;
import io.roster.server.config.ConfigVersion;
import io.roster.server.config.ContentDigest;
import io.roster.server.config.GrayRule;
import io.roster.server.config.GrayVersion;
import io.roster.server.config.HistoryLimits;
import io.roster.server.config.HistoryRule;
import io.roster.server.config.HistorySize;
import io.roster.server.config.Ownership;
import java.util.List;
import java.util.Optional;

/** Converts between configurations and their stored messages, without checks. Stateless; thread: any. */
public final class ConfigMapper {

    private static final AttributeFields OF_PUBLISH = AttributeFields.all(StoredConfigPublish.getDescriptor());
    private static final AttributeFields OF_VERSION = AttributeFields.all(StoredConfigVersion.getDescriptor());

    private ConfigMapper() {}

    public static StoredConfigKey stored(ConfigKey key) {
        return StoredConfigKey.newBuilder()
                .setNamespace(key.namespace())
                .setGroup(key.group())
                .setDataId(key.dataId())
                .build();
    }

    public static ConfigKey key(StoredConfigKey stored) {
        return new ConfigKey(stored.getNamespace(), stored.getGroup(), stored.getDataId());
    }

    static StoredConfigChange stored(ConfigChange change) {
        return StoredConfigChange.newBuilder()
                .setAuthor(change.author())
                .setAddress(change.address())
                .setMessage(change.message())
                .setAtMs(change.atMs())
                .build();
    }

    static ConfigChange change(StoredConfigChange stored) {
        return new ConfigChange(stored.getAuthor(), stored.getAddress(), stored.getMessage(), stored.getAtMs());
    }

    private static StoredGrayRule stored(GrayRule rule) {
        return StoredGrayRule.newBuilder()
                .setKind(rule.kind().name())
                .setExpression(rule.expression())
                .setPriority(rule.priority())
                .build();
    }

    private static GrayRule rule(StoredGrayRule stored) {
        GrayRule.Kind kind = StoredMapper.constant(GrayRule.Kind.class, stored.getKind());
        if (kind == GrayRule.Kind.PERCENT && !stored.getExpression().matches("[0-9]{1,3}")) {
            throw new IllegalArgumentException(
                    "percent of clients: " + stored.getExpression() + " (expected: 0 to 100)");
        }
        return new GrayRule(kind, stored.getExpression(), stored.getPriority());
    }

    private static StoredConfigCondition stored(ConfigCommand.Condition condition) {
        StoredConfigCondition.Builder stored = StoredConfigCondition.newBuilder();
        Optional.ofNullable(condition.revision()).ifPresent(stored::setRevision);
        Optional.ofNullable(condition.md5()).ifPresent(stored::setMd5);
        return stored.build();
    }

    private static ConfigCommand.Condition condition(StoredConfigCondition stored) {
        return new ConfigCommand.Condition(
                stored.hasRevision() ? (Long) stored.getRevision() : null, stored.hasMd5() ? stored.getMd5() : null);
    }

    /** A command with the limits of the history after it. */
    public static StoredConfigCommand stored(ConfigCommand command, HistoryLimits limits) {
        StoredConfigCommand.Builder stored = stored(command).toBuilder();
        HistorySize budget = limits.budget();
        if (budget != null) {
            stored.getBudgetBuilder().setMemory(budget.memory()).setDisk(budget.disk());
        }
        return stored.setMaxVersions(limits.versions())
                .setMaxAgeMs(limits.ageMs())
                .setKeepsDeleted(limits.rule() == HistoryRule.FROM_PUBLICATION_OR_DELETION)
                .setAgesFromEnd(limits.rule() == HistoryRule.FROM_END)
                .setByNamespace(limits.isByNamespace())
                .build();
    }

    public static HistoryLimits limits(StoredConfigCommand stored) {
        HistorySize budget = stored.hasBudget()
                ? new HistorySize(
                        stored.getBudget().getMemory(), stored.getBudget().getDisk())
                : null;
        return stored.getMaxVersions() == 0
                ? HistoryLimits.DEFAULT
                : new HistoryLimits(
                        stored.getMaxVersions(),
                        stored.getMaxAgeMs(),
                        historyRule(stored),
                        budget,
                        stored.getByNamespace());
    }

    private static HistoryRule historyRule(StoredConfigCommand stored) {
        if (stored.getAgesFromEnd()) {
            return HistoryRule.FROM_END;
        }
        return stored.getKeepsDeleted() ? HistoryRule.FROM_PUBLICATION_OR_DELETION : HistoryRule.FROM_PUBLICATION;
    }

    private static StoredConfigCommand stored(ConfigCommand command) {
        StoredConfigCommand.Builder stored = StoredConfigCommand.newBuilder();
        if (command instanceof ConfigCommand.Publish publish) {
            return stored.setPublish(stored(publish)).build();
        } else if (command instanceof ConfigCommand.Remove remove) {
            return stored.setRemove(StoredConfigRemoval.newBuilder()
                            .setKey(stored(remove.key()))
                            .setGray(remove.gray())
                            .setKeepsGray(remove.keepsGray())
                            .setCondition(stored(remove.condition()))
                            .setChange(stored(remove.change())))
                    .build();
        } else if (command instanceof ConfigCommand.Rollback rollback) {
            return stored.setRollback(StoredConfigRollback.newBuilder()
                            .setKey(stored(rollback.key()))
                            .setToRevision(rollback.toRevision())
                            .setCondition(stored(rollback.condition()))
                            .setChange(stored(rollback.change())))
                    .build();
        } else if (command instanceof ConfigCommand.StartRollout start) {
            return stored.setStartRollout(RolloutMapper.stored(start)).build();
        } else if (command instanceof ConfigCommand.UpdateRollout update) {
            return stored.setUpdateRollout(RolloutMapper.stored(update)).build();
        } else if (command instanceof ConfigCommand.TakePlace take) {
            return stored.setTakePlace(RolloutMapper.stored(take)).build();
        } else if (command instanceof ConfigCommand.MigrateRollout migrate) {
            return stored.setMigrateRollout(RolloutMapper.stored(migrate)).build();
        } else if (command instanceof ConfigCommand.Own own) {
            return stored.setOwn(stored(own)).build();
        } else if (command instanceof ConfigCommand.SetQuota set) {
            return stored.setQuota(stored(set.quota())).build();
        }
        StoredConfigBatch.Builder batch = StoredConfigBatch.newBuilder();
        ((ConfigCommand.Batch) command).commands().forEach(each -> batch.addCommands(stored(each)));
        return stored.setBatch(batch).build();
    }

    static StoredConfigPublish stored(ConfigCommand.Publish publish) {

        StoredConfigPublish.Builder stored = StoredConfigPublish.newBuilder()
                .setKey(stored(publish.key()))
                .setGray(publish.gray())
                .setContent(UnsafeByteOperations.unsafeWrap(publish.content()))
                .setCondition(stored(publish.condition()))
                .setChange(stored(publish.change()));
        if (publish.rule() != null) {
            stored.setRule(stored(publish.rule()));
        }
        OF_PUBLISH.write(stored, publish.attributes()::get);
        return stored.build();
    }

    public static ConfigCommand command(StoredConfigCommand stored) {
        return switch (stored.getBodyCase()) {
            case PUBLISH -> publish(stored.getPublish());
            case REMOVE ->
                new ConfigCommand.Remove(
                        key(stored.getRemove().getKey()),
                        stored.getRemove().getGray(),
                        condition(stored.getRemove().getCondition()),
                        change(stored.getRemove().getChange()),
                        stored.getRemove().getKeepsGray());
            case ROLLBACK ->
                new ConfigCommand.Rollback(
                        key(stored.getRollback().getKey()),
                        stored.getRollback().getToRevision(),
                        condition(stored.getRollback().getCondition()),
                        change(stored.getRollback().getChange()));
            case START_ROLLOUT -> RolloutMapper.command(stored.getStartRollout());
            case UPDATE_ROLLOUT -> RolloutMapper.command(stored.getUpdateRollout());
            case TAKE_PLACE -> RolloutMapper.command(stored.getTakePlace());
            case MIGRATE_ROLLOUT -> RolloutMapper.command(stored.getMigrateRollout());
            case OWN -> own(stored.getOwn());
            case QUOTA -> new ConfigCommand.SetQuota(quota(stored.getQuota()));
            case BATCH ->
                new ConfigCommand.Batch(stored.getBatch().getCommandsList().stream()
                        .map(ConfigMapper::partOfBatch)
                        .toList());
            case BODY_NOT_SET -> throw new IllegalArgumentException("a change of configurations without a kind");
        };
    }

    private static ConfigCommand partOfBatch(StoredConfigCommand stored) {
        if (stored.hasQuota()) {
            throw new IllegalArgumentException("a quota among other changes (expected: a command of its own)");
        }
        return command(stored);
    }

    static ConfigCommand.Publish publish(StoredConfigPublish stored) {
        return new ConfigCommand.Publish(
                key(stored.getKey()),
                stored.getGray(),
                stored.hasRule() ? rule(stored.getRule()) : null,
                stored.getContent().toByteArray(),
                OF_PUBLISH.patch(stored),
                condition(stored.getCondition()),
                change(stored.getChange()));
    }

    private static StoredOwnershipChange stored(ConfigCommand.Own own) {
        StoredOwnershipChange.Builder stored =
                StoredOwnershipChange.newBuilder().setKey(stored(own.key())).setCondition(stored(own.condition()));
        if (own.ownership() != null) {
            stored.setOwnership(stored(own.ownership()));
        }
        return stored.build();
    }

    private static ConfigCommand own(StoredOwnershipChange stored) {
        return new ConfigCommand.Own(
                key(stored.getKey()),
                stored.hasOwnership() ? ownership(stored.getOwnership()) : null,
                condition(stored.getCondition()));
    }

    private static StoredOwnership stored(Ownership ownership) {
        return StoredOwnership.newBuilder()
                .setOwner(ownership.owner())
                .setSha256(ownership.sha256())
                .setRollout(ownership.rollout())
                .build();
    }

    private static Ownership ownership(StoredOwnership stored) {
        return new Ownership(stored.getOwner(), stored.getSha256(), stored.getRollout());
    }

    public static StoredConfigQuota stored(ConfigQuota quota) {
        return StoredConfigQuota.newBuilder()
                .setNamespace(quota.namespace())
                .setGroup(quota.group())
                .setConfigs(quota.configs())
                .setContentBytes(quota.contentBytes())
                .build();
    }

    public static ConfigQuota quota(StoredConfigQuota stored) {
        return new ConfigQuota(stored.getNamespace(), stored.getGroup(), stored.getConfigs(), stored.getContentBytes());
    }

    public static StoredConfig stored(ConfigEntry entry) {
        StoredConfig.Builder stored = StoredConfig.newBuilder()
                .setKey(stored(entry.key()))
                .setCreated(entry.created())
                .setCurrent(entry.currentRevision())
                .setMigrated(entry.isMigrated());
        if (entry.rollout() != null) {
            stored.setRollout(RolloutMapper.stored(entry.rollout()));
        }
        if (entry.ownership() != null) {
            stored.setOwnership(stored(entry.ownership()));
        }
        for (GrayVersion gray : entry.grays()) {
            stored.addGrays(StoredGray.newBuilder()
                    .setName(gray.name())
                    .setRule(stored(gray.rule()))
                    .setRevision(gray.version().revision()));
        }
        entry.history().forEach(version -> stored.addHistory(stored(version)));
        return stored.build();
    }

    static StoredConfigVersion stored(ConfigVersion version) {

        StoredConfigVersion.Builder stored = StoredConfigVersion.newBuilder()
                .setRevision(version.revision())
                .setGray(version.gray())
                .setChange(stored(version.change()));
        OF_VERSION.write(stored, version.attributes()::get);
        ContentDigest content = version.content();
        if (content != null) {
            stored.setLength(content.length())
                    .setSha256(ByteString.copyFrom(content.sha256()))
                    .setMd5(ByteString.copyFrom(content.md5()));
        }
        return stored.build();
    }

    /**
     * A configuration.
     *
     * @throws IllegalArgumentException if a version is missing or malformed
     */
    public static ConfigEntry entry(StoredConfig stored) {
        if (stored.getHistoryCount() == 0) {
            throw new IllegalArgumentException("configuration " + key(stored.getKey()) + " has no versions");
        }
        List<ConfigVersion> history =
                stored.getHistoryList().stream().map(ConfigMapper::version).toList();
        List<GrayVersion> grays = stored.getGraysList().stream()
                .map(gray ->
                        new GrayVersion(gray.getName(), rule(gray.getRule()), inForce(history, gray.getRevision())))
                .toList();
        return new ConfigEntry(
                key(stored.getKey()),
                stored.getCreated(),
                stored.getCurrent() == 0 ? null : inForce(history, stored.getCurrent()),
                grays,
                history,
                stored.hasRollout() ? RolloutMapper.rollout(stored.getRollout(), history) : null,
                stored.getMigrated(),
                stored.hasOwnership() ? ownership(stored.getOwnership()) : null);
    }

    static ConfigVersion inForce(List<ConfigVersion> history, long revision) {
        return history.stream()
                .filter(version -> version.revision() == revision && !version.isRemoval())
                .findAny()
                .orElseThrow(() -> new IllegalArgumentException("revision in force: " + revision
                        + " (expected: a revision in the history that is not a deletion)"));
    }

    private static ContentDigest digest(StoredConfigVersion stored) {
        if (stored.getSha256().size() != 32 || stored.getMd5().size() != 16 || stored.getLength() < 0) {
            throw new IllegalArgumentException("digests of revision " + stored.getRevision() + ": "
                    + stored.getSha256().size() + " and " + stored.getMd5().size() + " bytes (expected: 32 and 16)");
        }
        return ContentDigest.of(
                stored.getLength(),
                stored.getSha256().toByteArray(),
                stored.getMd5().toByteArray());
    }

    static ConfigVersion version(StoredConfigVersion stored) {
        ConfigAttributes attributes = OF_VERSION.values(stored);
        return new ConfigVersion(
                stored.getRevision(),
                stored.getGray(),
                stored.getSha256().isEmpty() ? null : digest(stored),
                attributes.equals(ConfigAttributes.NONE) ? ConfigAttributes.NONE : attributes,
                change(stored.getChange()));
    }
}
