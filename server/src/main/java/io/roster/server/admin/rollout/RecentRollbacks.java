// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.rollout;

import com.google.common.collect.Iterables;
import io.roster.proto.v1.RollbackList;
import io.roster.server.admin.api.Sentences;
import io.roster.server.admin.configs.ConfigEncoder;
import io.roster.server.config.ConfigChange;
import io.roster.server.config.ConfigEntry;
import io.roster.server.config.ConfigKey;
import io.roster.server.config.ConfigStore;
import io.roster.server.config.Rollout;
import io.roster.server.config.Rollout.Outcome;
import io.roster.server.loop.ServerClock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Derives the automatic rollbacks that need attention from the stored outcomes. Thread: any but an event loop. */
public record RecentRollbacks(ConfigStore store, ServerClock clock) {

    private static final long SHOWN_MS = TimeUnit.DAYS.toMillis(1);
    private static final int MAX_SHOWN = 100;

    /** Those of the last day whose configurations were not published or deleted since, the newest first. */
    public RollbackList list(Predicate<ConfigKey> wanted) {
        long nowMs = clock.wallClockMs();
        List<RollbackList.Entry> found = new ArrayList<>();
        for (ConfigEntry entry : store.configs().all()) {
            Rollout rollout = entry.rollout();
            Outcome end = rollout == null ? null : rollout.outcome();
            if (rollout != null
                    && end != null
                    && end.kind() == Outcome.Kind.ROLLED_BACK
                    && Math.abs(nowMs - end.change().atMs()) < SHOWN_MS
                    && entry.currentRevision() == rollout.baseRevision()
                    && entry.deletedRevision() < rollout.revision()
                    && wanted.test(entry.key())) {
                found.add(message(entry.key(), rollout, end.change()));
            }
        }
        found.sort(Comparator.comparingLong(RollbackList.Entry::getAtMs).reversed());
        return RollbackList.newBuilder()
                .addAllRollbacks(Iterables.limit(found, MAX_SHOWN))
                .setTotal(found.size())
                .build();
    }

    private static RollbackList.Entry message(ConfigKey key, Rollout rollout, ConfigChange end) {
        RollbackList.Entry.Builder entry = RollbackList.Entry.newBuilder()
                .setConfig(ConfigEncoder.key(key))
                .setRevision(rollout.revision())
                .setAtMs(end.atMs());
        Sentences.set(new RolloutTexts(rollout).message(end), entry::setMessage, entry::setCodedMessage);
        return entry.build();
    }
}
