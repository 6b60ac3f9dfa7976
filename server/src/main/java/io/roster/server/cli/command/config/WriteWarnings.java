// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.cli.command.config;

import com.google.common.collect.Lists;
import com.google.common.collect.Streams;
import io.roster.proto.v1.ConfigKey;
import io.roster.proto.v1.ConfigWrite;
import io.roster.proto.v1.GetWriteWarningsRequest;
import io.roster.proto.v1.GetWriteWarningsResponse;
import io.roster.server.admin.configs.WriteWarningsCall;
import io.roster.server.cli.command.common.Connection;
import io.roster.server.cli.command.common.Hints;
import io.roster.server.cli.command.common.Invocation;
import io.roster.server.config.ContentDigest;
import io.roster.server.text.ConfigText;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Prints the server's warnings about a write. If the server gives none, the command goes on. Used by one thread. */
record WriteWarnings(Connection server, Invocation invocation) {

    static ConfigWrite.Builder write(ConfigKey key, String content) {
        return ConfigWrite.newBuilder()
                .setKey(key)
                .setMd5(ContentDigest.of(content.getBytes(StandardCharsets.UTF_8))
                        .md5Text());
    }

    /** Warns about a rollout that is about to start. */
    void beforeRollout(ConfigKey key, String content) {
        Optional<ConfigVersions> before = ConfigVersions.tryRead(server, key);
        before.ifPresent(this::remainingGrays);
        boolean creates =
                before.filter(versions -> versions.stable().getRevision() == 0).isPresent();
        print(List.of(write(key, content).setCreates(creates).build()), 0);
    }

    /** @param revision that of the write; 0 before it, and for a dry run */
    void print(List<ConfigWrite> writes, long revision) {
        List<ConfigWrite> newFirst = writes.stream()
                .sorted(Comparator.comparing(each -> !each.getCreates()))
                .toList();
        boolean isFirst = true;
        for (List<ConfigWrite> page : Lists.partition(newFirst, WriteWarningsCall.MAX_WRITES)) {
            GetWriteWarningsRequest.Builder request =
                    GetWriteWarningsRequest.newBuilder().addAllWrites(page).setRevision(revision);
            if (!isFirst) {
                // These names would be compared with those that the same write has created.
                request.getWritesBuilderList().forEach(ConfigWrite.Builder::clearCreates);
            }
            Optional<GetWriteWarningsResponse> found =
                    Hints.read(server.configs(), configs -> configs.getWriteWarnings(request.build()));
            if (found.isEmpty()) {
                return;
            }
            Streams.forEachPair(
                    page.stream(),
                    found.get().getEntriesList().stream(),
                    (write, entry) -> entry.getWarningsList().forEach(text -> warn(write.getKey(), text)));
            isFirst = false;
        }
    }

    void endsRollout(ConfigKey key) {
        warn(key, "This change ends its running rollout.");
    }

    void endsInheritance(ConfigKey key, String ancestor) {
        warn(key, "It no longer inherits changes from namespace " + ancestor + '.');
    }

    /** Names the gray versions whose clients do not get a new stable version. */
    void remainingGrays(ConfigVersions versions) {
        versions.grayNames()
                .forEach(gray ->
                        warn(versions.key(), ConfigText.GRAY_STAYS.of(gray).text()));
    }

    private void warn(ConfigKey key, String text) {
        invocation.warn(ConfigCopy.path(key) + ": " + text);
    }
}
