// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.configs;

import com.google.common.base.Joiner;
import com.google.common.base.Splitter;
import com.google.common.cache.CacheBuilder;
import io.roster.server.cluster.member.Encoding;
import io.roster.server.cluster.member.OtherServers;
import io.roster.server.cluster.member.Question;
import io.roster.server.config.ConfigEntry;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigStore;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * The revisions that listeners have rejected. A listener's own report ends with the next version, such as a rollback.
 * Each server remembers what its listeners have reported since its start. Thread: any; no method blocks.
 */
public final class RejectedVersions {

    /** About 1 MB. The oldest are dropped. */
    private static final int MAX_REVISIONS = 10_000;

    /** A warning is not worth a long wait for a member that does not respond. */
    private static final long TIMEOUT_MS = 2_000;

    private static final Encoding<List<Long>> REVISIONS = Encoding.TEXT.as(
            Joiner.on(',')::join,
            text -> Splitter.on(',')
                    .omitEmptyStrings()
                    .splitToStream(text)
                    .map(Long::valueOf)
                    .toList());

    private final ConfigStore store;
    private final Map<Long, Boolean> revisions = CacheBuilder.newBuilder()
            .maximumSize(MAX_REVISIONS)
            .<Long, Boolean>build()
            .asMap();
    private final Question<List<Long>, List<Long>> question;

    public RejectedVersions(ConfigStore store, OtherServers others) {
        this.store = store;
        this.question = new Question<>(
                others,
                "RejectedRevisions",
                REVISIONS,
                REVISIONS,
                asked -> CompletableFuture.completedFuture(rejectedHere(asked)));
    }

    /** Records a rejection, unless the revision belongs to a configuration that the listener's key cannot get. */
    void add(ConfigKey key, long revision) {
        for (String namespace : store.configs().lineage().withAncestors(key.namespace())) {
            ConfigEntry entry = store.configs().find(key.in(namespace));
            if (entry != null && entry.version(revision) != null) {
                revisions.put(revision, true);
            }
        }
    }

    /** Those of some revisions that were rejected at any member that responds. */
    CompletableFuture<List<Long>> among(List<Long> asked) {
        if (asked.isEmpty()) {
            return CompletableFuture.completedFuture(asked);
        }
        return question.askOthersWithin(asked, TIMEOUT_MS)
                .thenApply(answers -> answers.withOwn(rejectedHere(asked)).values().stream()
                        .flatMap(List::stream)
                        .toList());
    }

    private List<Long> rejectedHere(List<Long> asked) {
        return asked.stream().filter(revisions::containsKey).toList();
    }
}
