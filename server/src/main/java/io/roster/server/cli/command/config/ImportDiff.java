// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.config;

import io.roster.proto.v1.ConfigKey;
import io.roster.proto.v1.Configuration;
import io.roster.proto.v1.ImportConfigsRequest;
import io.roster.proto.v1.ImportConfigsResponse;
import io.roster.proto.v1.ImportedConfig;
import io.roster.proto.v1.ImportedConfig.Effect;
import io.roster.server.cli.command.common.CommandException;
import io.roster.server.cli.command.common.Connection;
import io.roster.server.cli.command.common.Table;
import io.roster.server.config.ContentDigest;
import io.roster.server.config.archive.ConfigArchive;
import io.roster.server.outcome.RegistryException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The differences that the dry run of an import has found. Its response has no contents, so this reads the archive as
 * the server did, and finds each content by its MD5.
 */
record ImportDiff(ImportConfigsRequest request, ImportConfigsResponse result) {

    void print(Connection server, PrintWriter out) {
        Map<String, byte[]> contents = contentsByMd5();
        for (ImportedConfig each : result.getConfigsList()) {
            if (differs(each)) {
                print(server, each, contents, out);
            }
        }
    }

    private Map<String, byte[]> contentsByMd5() {
        Set<String> existing = result.getConfigsList().stream()
                .filter(ImportDiff::exists)
                .map(each -> name(each.getKey()))
                .collect(Collectors.toSet());
        Map<String, byte[]> contents = new HashMap<>();
        try {
            ConfigArchive.read(
                            request.getArchive().toByteArray(),
                            new ConfigArchive.Target(
                                    request.getNamespace(), request.getGroup(), request.getSourceNamespace()),
                            (group, dataId) -> existing.contains(group + '/' + dataId))
                    .items()
                    .forEach(each ->
                            contents.put(ContentDigest.of(each.content()).md5Text(), each.content()));
        } catch (RegistryException unreadable) {
            throw new CommandException("the differences cannot be shown: " + unreadable.text());
        }
        return contents;
    }

    /** The configurations that stop an import count too. */
    private boolean differs(ImportedConfig config) {
        return switch (config.getEffect()) {
            case EFFECT_ADDED, EFFECT_REPLACED -> true;
            case EFFECT_SKIPPED -> result.getRefused() && exists(config);
            default -> false;
        };
    }

    private static void print(Connection server, ImportedConfig config, Map<String, byte[]> contents, PrintWriter out) {
        String name = name(config.getKey());
        byte[] imported = contents.get(config.getMd5());
        if (imported == null) {
            out.println("\\ Not shown, because the server reads the file differently: " + Table.printable(name));
            return;
        }
        Configuration stored = exists(config) ? stored(server, config.getKey()) : Configuration.getDefaultInstance();
        new ContentDiff(
                        stored.getRevision() == 0 ? "/dev/null" : name + " revision " + stored.getRevision(),
                        stored.getContent(),
                        name,
                        new String(imported, StandardCharsets.UTF_8))
                .print(out);
    }

    private static Configuration stored(Connection server, ConfigKey key) {
        ConfigVersions versions = ConfigVersions.read(server, key);
        return versions.withContent(server, versions.stable());
    }

    private static boolean exists(ImportedConfig config) {
        return config.getEffect() != Effect.EFFECT_ADDED
                && config.getEffect() != Effect.EFFECT_UNSPECIFIED
                && !config.getDeleted();
    }

    private static String name(ConfigKey key) {
        return key.getGroup() + '/' + key.getDataId();
    }
}
