// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.config;

import com.google.protobuf.Message;
import io.roster.proto.v1.ConfigKey;
import io.roster.proto.v1.ConfigWrite;
import io.roster.proto.v1.Configuration;
import io.roster.proto.v1.DeleteConfigResponse;
import io.roster.proto.v1.PublishConfigResponse;
import io.roster.server.cli.command.common.Connection;
import io.roster.server.cli.command.common.ServerCommand;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Prints what a write has done to one configuration. Create it just before the write, because the replaced version may
 * then leave the history. The history after the write adds the changes of other users in between. Used by one thread.
 */
final class WriteReport {

    private final ServerCommand command;
    private final Connection server;
    private final ConfigKey key;
    private final Optional<ConfigVersions> before;
    private final WriteWarnings warnings;

    WriteReport(ServerCommand command, Connection server, ConfigKey key) {
        this.command = command;
        this.server = server;
        this.key = key;
        this.before = ConfigVersions.tryRead(server, key);
        this.warnings = new WriteWarnings(server, command.invocation);
    }

    void published(PublishConfigResponse response, String content, PrintWriter out) {
        Optional<String> ancestor = before.filter(ConfigVersions::isInherited).map(ConfigVersions::ancestor);
        boolean creates = print(response, "", out) == WriteEffect.CREATED && ancestor.isEmpty();
        ancestor.ifPresent(namespace -> warnings.endsInheritance(key, namespace));
        warnings.print(
                List.of(WriteWarnings.write(key, content).setCreates(creates).build()), response.getRevision());
    }

    /** The history had this name already, so it is not compared with others. */
    void restored(PublishConfigResponse response, long toRevision, PrintWriter out) {
        print(response, " Rolled back to revision " + toRevision + '.', out);
        warnings.print(
                List.of(ConfigWrite.newBuilder()
                        .setKey(key)
                        .setToRevision(toRevision)
                        .build()),
                response.getRevision());
    }

    void deleted(DeleteConfigResponse response, PrintWriter out) {
        print(response, WriteEffect.DELETED, "", out);
    }

    private WriteEffect print(PublishConfigResponse response, String detail, PrintWriter out) {
        WriteEffect effect = effect(response.getRevision());
        // Fixed text: scripts read the revision from it.
        print(response, effect, detail + " Published as revision " + response.getRevision() + '.', out);
        before.ifPresent(warnings::remainingGrays);
        return effect;
    }

    private void print(Message response, WriteEffect effect, String details, PrintWriter out) {
        command.print(response, effect.of(key) + details, out);
        out.flush();
        if (before.filter(ConfigVersions::isRollingOut).isPresent()) {
            warnings.endsRollout(key);
        }
    }

    private WriteEffect effect(long revision) {
        NavigableMap<Long, Configuration> known = new TreeMap<>();
        Stream.concat(before.stream(), ConfigVersions.tryRead(server, key).stream())
                .flatMap(versions -> versions.stableHistory().stream())
                .forEach(each -> known.put(each.getRevision(), each));
        Configuration written = known.get(revision);
        Map.Entry<Long, Configuration> replaced = known.lowerEntry(revision);
        if (written == null || (replaced == null && before.isEmpty())) {
            return WriteEffect.UNKNOWN;
        }
        if (replaced == null || replaced.getValue().getRemoved()) {
            return WriteEffect.CREATED;
        }
        return values(written).equals(values(replaced.getValue())) ? WriteEffect.UNCHANGED : WriteEffect.UPDATED;
    }

    private static List<String> values(Configuration version) {
        return List.of(
                version.getMd5(),
                version.getType(),
                version.getApp(),
                version.getTags(),
                version.getDescription(),
                version.getEncryptedDataKey());
    }
}
