// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.storage.raft;

import io.roster.proto.storage.v1.Record;
import io.roster.proto.storage.v1.StoredRequests;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The keys of the latest commands that have taken effect, so that a repeated request has no second one. Thread: any. */
final class AppliedRequests {

    /** About 5 MB. It never changes: the same log must always have the same effect. */
    static final int MAX_KEYS = 50_000;

    private final Map<Long, Long> oldestFirst = new LinkedHashMap<>();

    /** The revision of the change with this key; null if there was none. */
    synchronized @Nullable Long revision(long key) {
        return oldestFirst.get(key);
    }

    /** A command has taken effect. The key 0 is none. */
    synchronized void add(long key, long revision) {
        if (key != 0) {
            oldestFirst.put(key, revision);
            if (oldestFirst.size() > MAX_KEYS) {
                oldestFirst.remove(oldestFirst.keySet().iterator().next());
            }
        }
    }

    /** None if there are no keys. */
    synchronized List<Record> records() {
        return oldestFirst.isEmpty()
                ? List.of()
                : List.of(Record.newBuilder()
                        .setRequests(StoredRequests.newBuilder()
                                .addAllKeys(oldestFirst.keySet())
                                .addAllRevisions(oldestFirst.values()))
                        .build());
    }

    /** Replaces all keys. */
    synchronized void restore(StoredRequests stored) {
        if (stored.getKeysCount() != stored.getRevisionsCount()) {
            throw new IllegalArgumentException("keys of requests (expected: a revision for each)");
        }
        oldestFirst.clear();
        for (int i = 0; i < stored.getKeysCount(); i++) {
            add(stored.getKeys(i), stored.getRevisions(i));
        }
    }
}
