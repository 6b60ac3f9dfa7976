// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage;

import com.google.common.collect.Maps;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.MessageOrBuilder;
import io.roster.proto.storage.v1.Record;
import io.roster.proto.storage.v1.StoredCommand;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The versions of what the server stores. Each command and each file carries the lowest version that has all of its fields, so
 * an earlier server refuses only what it cannot apply. Immutable.
 */
public final class VersionTable {

    /** The version of the previous release. Members of older ones are rejected, so a cluster can always apply it. */
    public static final int OLDEST_MEMBER = 3;

    private static final int FIRST = 1;

    /**
     * A line for each field that servers of version 1 do not know: its full name, such as {@code
     * roster.storage.v1.StoredCommand.config}, and the version that brings it. A release has at most one new version. Such a
     * field must be set only if it has an effect.
     */
    private static final Map<String, Integer> LINES = Map.ofEntries(
            Map.entry("roster.storage.v1.StoredCommand.request_key", 2),
            Map.entry("roster.storage.v1.StoredCommand.any_instance", 2),
            Map.entry("roster.storage.v1.StoredCommand.end_override", 2),
            Map.entry("roster.storage.v1.StoredConfigRemoval.keeps_gray", 2),
            Map.entry("roster.storage.v1.StoredOverride.revision", 2),
            Map.entry("roster.storage.v1.StoredOverride.lasting", 2),
            Map.entry("roster.storage.v1.Record.requests", 2),
            Map.entry("roster.storage.v1.StoredRequests.keys", 2),
            Map.entry("roster.storage.v1.StoredRequests.revisions", 2),
            Map.entry("roster.storage.v1.StoredNamespace.parent", 2),
            Map.entry("roster.storage.v1.StoredNamespaceChange.removes_parent", 2),
            Map.entry("roster.storage.v1.StoredCommand.drain", 3),
            Map.entry("roster.storage.v1.StoredConfiguration.rules", 3),
            Map.entry("roster.storage.v1.StoredDeclaration.rules", 3),
            Map.entry("roster.storage.v1.StoredSettings.rules", 3),
            Map.entry("roster.storage.v1.StoredService.drains", 3),
            Map.entry("roster.storage.v1.Record.held_drains", 3),
            Map.entry("roster.storage.v1.StoredRules.slow_start", 3),
            Map.entry("roster.storage.v1.StoredRules.same_zone", 3),
            Map.entry("roster.storage.v1.StoredRules.addresses", 3),
            Map.entry("roster.storage.v1.StoredDrains.key", 3),
            Map.entry("roster.storage.v1.StoredDrains.drains", 3),
            Map.entry("roster.storage.v1.StoredDrains.revision", 3),
            Map.entry("roster.storage.v1.StoredDrain.by", 3),
            Map.entry("roster.storage.v1.StoredDrain.value", 3),
            Map.entry("roster.storage.v1.StoredDrain.namespace", 3),
            Map.entry("roster.storage.v1.StoredDrain.group", 3),
            Map.entry("roster.storage.v1.StoredDrain.cluster", 3),
            Map.entry("roster.storage.v1.StoredDrain.author", 3),
            Map.entry("roster.storage.v1.StoredDrain.reason", 3),
            Map.entry("roster.storage.v1.StoredDrain.since_ms", 3),
            Map.entry("roster.storage.v1.StoredDrain.held", 3),
            Map.entry("roster.storage.v1.StoredDrain.keeps_listed", 3),
            Map.entry("roster.storage.v1.StoredDrainCommand.action", 3),
            Map.entry("roster.storage.v1.StoredDrainCommand.drain", 3),
            Map.entry("roster.storage.v1.StoredDrainCommand.instances", 3),
            Map.entry("roster.storage.v1.StoredDrainCommand.expected_revision", 3),
            Map.entry("roster.storage.v1.StoredServiceKeys.service", 3),
            Map.entry("roster.storage.v1.StoredServiceKeys.keys", 3),
            Map.entry("roster.storage.v1.StoredCommand.at_ms", 3),
            Map.entry("roster.storage.v1.StoredCommand.revision_base", 3),
            Map.entry("roster.storage.v1.StoredService.traffic", 3),
            Map.entry("roster.storage.v1.StoredTraffic.key", 3),
            Map.entry("roster.storage.v1.StoredTraffic.in_traffic_since_ms", 3),
            Map.entry("roster.storage.v1.StoredTraffic.former_ips", 3),
            Map.entry("roster.storage.v1.StoredConfig.rollout", 3),
            Map.entry("roster.storage.v1.StoredConfig.migrated", 3),
            Map.entry("roster.storage.v1.StoredConfig.ownership", 3),
            Map.entry("roster.storage.v1.StoredConfigCommand.start_rollout", 3),
            Map.entry("roster.storage.v1.StoredConfigCommand.update_rollout", 3),
            Map.entry("roster.storage.v1.StoredConfigCommand.migrate_rollout", 3),
            Map.entry("roster.storage.v1.StoredConfigCommand.own", 3),
            Map.entry("roster.storage.v1.StoredConfigCommand.keeps_deleted", 3),
            Map.entry("roster.storage.v1.StoredOwnership.owner", 3),
            Map.entry("roster.storage.v1.StoredOwnership.sha256", 3),
            Map.entry("roster.storage.v1.StoredRollout.version", 3),
            Map.entry("roster.storage.v1.StoredRollout.base_revision", 3),
            Map.entry("roster.storage.v1.StoredRollout.steps", 3),
            Map.entry("roster.storage.v1.StoredRollout.serial", 3),
            Map.entry("roster.storage.v1.StoredRollout.progress", 3),
            Map.entry("roster.storage.v1.StoredRollout.outcome", 3),
            Map.entry("roster.storage.v1.StoredProgress.step", 3),
            Map.entry("roster.storage.v1.StoredProgress.quota", 3),
            Map.entry("roster.storage.v1.StoredProgress.places", 3),
            Map.entry("roster.storage.v1.StoredProgress.failures", 3),
            Map.entry("roster.storage.v1.StoredProgress.exclusions", 3),
            Map.entry("roster.storage.v1.StoredProgress.pause", 3),
            Map.entry("roster.storage.v1.StoredIdentity.namespace", 3),
            Map.entry("roster.storage.v1.StoredIdentity.user", 3),
            Map.entry("roster.storage.v1.StoredIdentity.app", 3),
            Map.entry("roster.storage.v1.StoredIdentity.address", 3),
            Map.entry("roster.storage.v1.StoredIdentity.process", 3),
            Map.entry("roster.storage.v1.StoredPlace.client", 3),
            Map.entry("roster.storage.v1.StoredPlace.size", 3),
            Map.entry("roster.storage.v1.StoredPlace.application", 3),
            Map.entry("roster.storage.v1.StoredPlace.services", 3),
            Map.entry("roster.storage.v1.StoredPlace.sessions", 3),
            Map.entry("roster.storage.v1.StoredPlace.chosen_ms", 3),
            Map.entry("roster.storage.v1.StoredPlace.presence", 3),
            Map.entry("roster.storage.v1.StoredPlace.alone", 3),
            Map.entry("roster.storage.v1.StoredPlace.crashes", 3),
            Map.entry("roster.storage.v1.StoredPlace.restarts", 3),
            Map.entry("roster.storage.v1.StoredPlace.successor_address", 3),
            Map.entry("roster.storage.v1.StoredFailure.client", 3),
            Map.entry("roster.storage.v1.StoredFailure.application", 3),
            Map.entry("roster.storage.v1.StoredFailure.kind", 3),
            Map.entry("roster.storage.v1.StoredFailure.detail", 3),
            Map.entry("roster.storage.v1.StoredExclusion.kind", 3),
            Map.entry("roster.storage.v1.StoredExclusion.value", 3),
            Map.entry("roster.storage.v1.StoredOutcome.kind", 3),
            Map.entry("roster.storage.v1.StoredOutcome.text", 3),
            Map.entry("roster.storage.v1.StoredOutcome.change", 3),
            Map.entry("roster.storage.v1.StoredOutcome.coded_text", 3),
            Map.entry("roster.storage.v1.StoredFailure.coded_detail", 3),
            Map.entry("roster.storage.v1.StoredSentence.code", 3),
            Map.entry("roster.storage.v1.StoredSentence.arguments", 3),
            Map.entry("roster.storage.v1.StoredSentence.text", 3),
            Map.entry("roster.storage.v1.StoredRolloutStart.publish", 3),
            Map.entry("roster.storage.v1.StoredRolloutStart.steps", 3),
            Map.entry("roster.storage.v1.StoredRolloutStart.progress", 3),
            Map.entry("roster.storage.v1.StoredRolloutUpdate.key", 3),
            Map.entry("roster.storage.v1.StoredRolloutUpdate.revision", 3),
            Map.entry("roster.storage.v1.StoredRolloutUpdate.serial", 3),
            Map.entry("roster.storage.v1.StoredRolloutUpdate.progress", 3),
            Map.entry("roster.storage.v1.StoredRolloutUpdate.outcome", 3),
            Map.entry("roster.storage.v1.StoredRolloutMigration.key", 3),
            Map.entry("roster.storage.v1.StoredRolloutMigration.revision", 3),
            Map.entry("roster.storage.v1.StoredRolloutMigration.progress", 3),
            Map.entry("roster.storage.v1.StoredOwnershipChange.key", 3),
            Map.entry("roster.storage.v1.StoredOwnershipChange.ownership", 3),
            Map.entry("roster.storage.v1.StoredOwnershipChange.condition", 3),
            Map.entry("roster.storage.v1.StoredOwnership.rollout", 4),
            Map.entry("roster.storage.v1.StoredCommand.revoke_logins", 4),
            Map.entry("roster.storage.v1.Record.revocation", 4),
            Map.entry("roster.storage.v1.StoredCommand.set_members", 4),
            Map.entry("roster.storage.v1.Record.members", 4),
            Map.entry("roster.storage.v1.StoredMembers.revision", 4),
            Map.entry("roster.storage.v1.StoredMembers.members", 4),
            Map.entry("roster.storage.v1.StoredMembers.list", 4),
            Map.entry("roster.storage.v1.StoredMembers.removed", 4),
            Map.entry("roster.storage.v1.StoredMembers.lists", 4),
            Map.entry("roster.storage.v1.StoredMemberList.member", 4),
            Map.entry("roster.storage.v1.StoredMemberList.list", 4),
            Map.entry("roster.storage.v1.StoredRollout.fail_if", 4),
            Map.entry("roster.storage.v1.StoredRollout.deadline_ms", 4),
            Map.entry("roster.storage.v1.StoredRolloutStart.fail_if", 4),
            Map.entry("roster.storage.v1.StoredRolloutStart.deadline_ms", 4),
            Map.entry("roster.storage.v1.StoredProgress.early_stops", 4),
            Map.entry("roster.storage.v1.StoredProgress.step_ms", 4),
            Map.entry("roster.storage.v1.StoredProgress.stops", 4),
            Map.entry("roster.storage.v1.StoredPlace.marks", 4),
            Map.entry("roster.storage.v1.StoredConfigCommand.take_place", 4),
            Map.entry("roster.storage.v1.StoredPlaceTaking.key", 4),
            Map.entry("roster.storage.v1.StoredPlaceTaking.revision", 4),
            Map.entry("roster.storage.v1.StoredPlaceTaking.place", 4),
            Map.entry("roster.storage.v1.StoredPlaceTaking.from", 4),
            Map.entry("roster.storage.v1.StoredRevocation.name", 4),
            Map.entry("roster.storage.v1.StoredRevocation.mark", 4),
            Map.entry("roster.storage.v1.StoredRevocation.at_ms", 4));

    /** The versions that this server knows. */
    public static final VersionTable KNOWN = new VersionTable(LINES);

    private final Map<String, Integer> lines;
    private final int newest;

    /** The types of messages that can contain a field of the table: all others need not be searched. */
    private final Set<Descriptor> types = new HashSet<>();

    /** Of each such type, the fields that are in the table or can contain one. Each command is searched for them. */
    private final Map<Descriptor, List<FieldDescriptor>> newerFields;

    VersionTable(Map<String, Integer> lines) {
        this.lines = lines;
        this.newest = lines.values().stream().reduce(FIRST, Math::max);
        List<Descriptor> all = Stream.of(StoredCommand.getDescriptor(), Record.getDescriptor())
                .flatMap(type -> type.getFile().getMessageTypes().stream())
                .flatMap(type -> Stream.concat(Stream.of(type), type.getNestedTypes().stream()))
                .toList();
        int before;
        do {
            before = types.size();
            all.stream()
                    .filter(type -> type.getFields().stream().anyMatch(this::canBeNewer))
                    .forEach(types::add);
        } while (types.size() > before);
        newerFields = Maps.toMap(
                types,
                type -> type.getFields().stream().filter(this::canBeNewer).toList());
    }

    private boolean canBeNewer(FieldDescriptor field) {
        return has(field) || (isMessage(field) && types.contains(field.getMessageType()));
    }

    private static boolean isMessage(FieldDescriptor field) {
        return field.getJavaType() == FieldDescriptor.JavaType.MESSAGE;
    }

    /** Whether a field has a line in the table. */
    boolean has(FieldDescriptor field) {
        return lines.containsKey(field.getFullName());
    }

    /** The newest version. */
    public int newest() {
        return newest;
    }

    /** The lowest version that has all fields of a message. */
    public int of(MessageOrBuilder message) {
        int version = FIRST;
        for (FieldDescriptor field : newerFields.getOrDefault(message.getDescriptorForType(), List.of())) {
            if (field.isRepeated() ? message.getRepeatedFieldCount(field) == 0 : !message.hasField(field)) {
                continue;
            }
            version = Math.max(version, lines.getOrDefault(field.getFullName(), FIRST));
            if (isMessage(field) && newerFields.containsKey(field.getMessageType())) {
                for (Object part : values(Map.entry(field, message.getField(field)))) {
                    version = Math.max(version, of((Message) part));
                }
            }
        }
        return version;
    }

    private static List<?> values(Map.Entry<FieldDescriptor, Object> field) {
        return field.getValue() instanceof List<?> all ? all : List.of(field.getValue());
    }

    /** Whether this server knows all fields of a message. Takes longer than reading it. */
    public static boolean isKnown(Message message) {
        return message.getUnknownFields().asMap().isEmpty()
                && message.getAllFields().entrySet().stream()
                        .flatMap(field -> values(field).stream())
                        .allMatch(value -> !(value instanceof Message part) || isKnown(part));
    }
}
