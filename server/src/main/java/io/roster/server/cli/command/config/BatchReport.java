// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.config;

import io.roster.proto.v1.AppliedConfig;
import io.roster.proto.v1.ApplyConfigsResponse;
import io.roster.proto.v1.ConfigKey;
import io.roster.proto.v1.ConfigWrite;
import io.roster.proto.v1.ImportConfigsResponse;
import io.roster.proto.v1.ImportedConfig;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Prints what an apply or an import has done, and the warnings about it. Used by one thread. */
final class BatchReport {

    private final Map<WriteEffect, List<ConfigKey>> keys = new EnumMap<>(WriteEffect.class);
    private final List<ConfigWrite> writes = new ArrayList<>();
    private final List<ConfigKey> endedRollouts = new ArrayList<>();
    private final long revision;

    BatchReport(ApplyConfigsResponse result, ConfigDirectory files) {
        revision = result.getRevision();
        Map<String, String> contents = new HashMap<>();
        files.entries().forEach(each -> contents.put(each.group() + '/' + each.dataId(), each.content()));
        for (AppliedConfig each : result.getConfigsList()) {
            ConfigWrite.Builder write =
                    WriteWarnings.write(each.getKey(), contents.getOrDefault(ConfigApplyCommand.name(each), ""));
            switch (each.getEffect()) {
                case EFFECT_ADD -> add(WriteEffect.CREATED, write);
                case EFFECT_REPLACE -> add(WriteEffect.UPDATED, write);
                case EFFECT_UNCHANGED, EFFECT_ADOPT -> add(WriteEffect.UNCHANGED, write);
                case EFFECT_DELETE -> add(WriteEffect.DELETED, write);
                default -> {}
            }
        }
    }

    BatchReport(ImportConfigsResponse result) {
        revision = result.getRevision();
        for (ImportedConfig each : result.getConfigsList()) {
            ConfigWrite.Builder write =
                    ConfigWrite.newBuilder().setKey(each.getKey()).setMd5(each.getMd5());
            switch (each.getEffect()) {
                case EFFECT_ADDED -> add(WriteEffect.CREATED, write);
                case EFFECT_REPLACED -> add(WriteEffect.UPDATED, write);
                case EFFECT_UNCHANGED -> add(WriteEffect.UNCHANGED, write);
                default -> {}
            }
            if (each.getEndsRollout()) {
                endedRollouts.add(each.getKey());
            }
        }
    }

    /** Also for a dry run. */
    void warn(WriteWarnings warnings) {
        endedRollouts.forEach(warnings::endsRollout);
        warnings.print(writes, revision);
    }

    /** Only after the write has succeeded. */
    void print(PrintWriter out) {
        keys.forEach((effect, all) -> effect.print(all, out));
    }

    private void add(WriteEffect effect, ConfigWrite.Builder write) {
        keys.computeIfAbsent(effect, first -> new ArrayList<>()).add(write.getKey());
        if (effect == WriteEffect.CREATED || effect == WriteEffect.UPDATED) {
            writes.add(write.setCreates(effect == WriteEffect.CREATED).build());
        }
    }
}
