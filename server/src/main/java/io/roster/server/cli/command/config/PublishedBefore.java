// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.config;

import io.roster.proto.v1.AppliedConfig;
import io.roster.proto.v1.AppliedConfig.Conflict;
import io.roster.proto.v1.AppliedConfig.Effect;
import io.roster.proto.v1.ApplyConfigsRequest;
import io.roster.proto.v1.ConfigFile;
import io.roster.proto.v1.ConfigKey;
import io.roster.proto.v1.ListConfigsRequest;
import io.roster.server.cli.command.common.Connection;
import io.roster.server.cli.command.config.ConfigDirectory.UsualFile;
import io.roster.server.config.ConfigRules;
import io.roster.server.core.model.ServiceName;
import io.roster.server.outcome.RegistryException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Asks a server what was published from a directory before. No call lists owners, so it learns them from dry runs. It
 * uses only what release 0.4 has.
 */
record PublishedBefore(Connection server, String namespace) {

    /** Whether a file has a configuration that the user may read. */
    boolean exists(UsualFile file) {
        return hasValidName(file)
                && server.configs().list(firstNamed(file)).getConfigsList().stream()
                        .anyMatch(each -> isOf(file, each.getKey()));
    }

    /** The owner's configurations that exist, as GROUP/NAME. The group and the name are those of any real file. */
    Set<String> owned(String owner, String group, String dataId) {
        return dryRun(owner, group, dataId, List.of()).stream()
                .filter(each -> each.getEffect() == Effect.EFFECT_ORPHANED)
                .map(ConfigApplyCommand::name)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /**
     * Those of some files that the owner has applied, as GROUP/NAME, also if somebody has deleted them since.
     *
     * @param takesOver whether the files of other owners count too
     */
    Set<String> applied(String owner, List<UsualFile> files, boolean takesOver) {
        List<UsualFile> known =
                files.stream().filter(file -> exists(file) || isDeleted(file)).toList();
        if (known.isEmpty()) {
            return Set.of();
        }
        UsualFile any = known.get(0);
        Set<String> applied = owned(owner, any.group(), any.dataId());
        for (AppliedConfig each : dryRun(owner, any.group(), any.dataId(), known)) {
            boolean wasDeleted =
                    each.getEffect() == Effect.EFFECT_ADD && each.getConflict() == Conflict.CONFLICT_MANUAL_CHANGE;
            if (wasDeleted || (takesOver && each.getConflict() == Conflict.CONFLICT_OTHER_OWNER)) {
                applied.add(ConfigApplyCommand.name(each));
            }
        }
        return applied;
    }

    private boolean isDeleted(UsualFile file) {
        return hasValidName(file)
                && server.configs().listDeleted(firstNamed(file)).getConfigsList().stream()
                        .anyMatch(each -> isOf(file, each.getDeletion().getKey()));
    }

    private static boolean hasValidName(UsualFile file) {
        try {
            ConfigRules.key("", file.group(), file.dataId());
            return true;
        } catch (RegistryException invalid) {
            return false;
        }
    }

    /** Lists are sorted, so a name comes before all others that begin with it. */
    private ListConfigsRequest firstNamed(UsualFile file) {
        return ListConfigsRequest.newBuilder()
                .setNamespace(namespace.isEmpty() ? ServiceName.DEFAULT_NAMESPACE : namespace)
                .setGroup(file.group())
                .setDataIdPrefix(file.dataId())
                .setPageSize(1)
                .build();
    }

    private static boolean isOf(UsualFile file, ConfigKey key) {
        return key.getDataId().equals(file.dataId());
    }

    /** It has one more file, which is invalid, so that no quota rejects it. The user may read a name that begins like a real one. */
    private List<AppliedConfig> dryRun(String owner, String group, String dataId, List<UsualFile> files) {
        ApplyConfigsRequest.Builder request = ApplyConfigsRequest.newBuilder()
                .setNamespace(namespace)
                .setOwner(owner)
                .setCheckOnly(true);
        request.addFilesBuilder()
                .setGroup(group)
                .setDataId(dataId.substring(0, Math.min(dataId.length(), 200)) + ".roster-dry-run.json")
                .setContent("{");
        files.stream()
                .map(file -> ConfigFile.newBuilder()
                        .setGroup(file.group())
                        .setDataId(file.dataId())
                        .setContent(validContent(file))
                        .build())
                .distinct()
                .forEach(request::addFiles);
        return ConfigApplyCommand.send(server, request.build()).getConfigsList();
    }

    /** A syntax error would hide every other conflict of a file. */
    private static String validContent(UsualFile file) {
        return switch (Objects.requireNonNullElse(ConfigRules.typeOf(file.dataId()), "")) {
            case "json" -> "{}";
            case "xml" -> "<a/>";
            default -> "# A dry run.";
        };
    }
}
