// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.client.internal.cache;

import io.roster.client.InstanceList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The last instance lists, in memory. When it is full, it drops the least recently used ones. Loop only. */
final class RecentLists {
    /** Limits the memory if service names come from the application's input. */
    static final int MAX_SERVICES = 1_000;

    /** Limits the memory of all lists together. A larger list is not kept. */
    static final int MAX_INSTANCES = 100_000;

    private record Version(long epoch, long revision, InstanceList list) {}

    private final Map<CacheKey<?>, Version> versions = new LinkedHashMap<>(16, 0.75f, true);
    private int instances;

    @Nullable
    InstanceList get(CacheKey<?> key) {
        Version version = versions.get(key);
        return version == null ? null : version.list();
    }

    /** Returns false if a newer list is known. Only the session in use delivers lists, so another epoch is newer. */
    boolean put(CacheKey<?> key, long epoch, long revision, InstanceList list) {
        Version known = versions.get(key);
        if (known != null && known.epoch() == epoch && known.revision() > revision) {
            return false;
        }
        remove(key);
        if (list.size() <= MAX_INSTANCES) {
            versions.put(key, new Version(epoch, revision, list));
            instances += list.size();
        }
        while (versions.size() > MAX_SERVICES || instances > MAX_INSTANCES) {
            remove(versions.keySet().iterator().next());
        }
        return true;
    }

    void removeSubject(String subject) {
        for (CacheKey<?> key : List.copyOf(versions.keySet())) {
            if (key.subject().equals(subject)) {
                remove(key);
            }
        }
    }

    void clear() {
        versions.clear();
        instances = 0;
    }

    private void remove(CacheKey<?> key) {
        Version removed = versions.remove(key);
        if (removed != null) {
            instances -= removed.list().size();
        }
    }
}
