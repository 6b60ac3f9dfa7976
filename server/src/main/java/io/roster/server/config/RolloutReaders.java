// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.config;

import io.roster.server.core.model.Budget;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The clients that have read the content of a rollout and do not listen yet. They may fail to start. Each counts for its
 * account; if that has no room, the client is not remembered. Thread: any; guarded by its monitor.
 */
final class RolloutReaders {

    /** A process that neither listens nor ends is forgotten so long after its last read. */
    private static final long LIFETIME_MS = TimeUnit.MINUTES.toMillis(10);

    /** The memory of a reader without its texts, by estimate. */
    private static final long READER_BYTES = 500;

    private final Budget heap;
    private final LongSupplier nowMs;

    /** In the order of their last reads. */
    private final Map<String, Session> sessions = new LinkedHashMap<>();

    private record Session(long readMs, Map<ConfigKey, ListeningClient> readers) {}

    RolloutReaders(Budget heap, LongSupplier nowMs) {
        this.heap = heap;
        this.nowMs = nowMs;
    }

    synchronized void add(String session, ConfigKey key, ListeningClient reader) {
        remove(session, key);
        if (!heap.fits(reader.client().user(), bytes(key, reader))) {
            return;
        }
        Session former = sessions.remove(session);
        Map<ConfigKey, ListeningClient> readers = former == null ? new HashMap<>(2) : former.readers();
        readers.put(key, reader);
        sessions.put(session, new Session(nowMs.getAsLong(), readers));
        heap.count(reader.client().user(), bytes(key, reader));
    }

    synchronized void remove(String session, ConfigKey key) {
        removeExpired();
        Session present = sessions.get(session);
        if (present == null) {
            return;
        }
        ListeningClient reader = present.readers().remove(key);
        if (reader != null) {
            release(key, reader);
        }
        if (present.readers().isEmpty()) {
            sessions.remove(session);
        }
    }

    /** Removes a session, and returns what it has read. */
    synchronized Map<ConfigKey, ListeningClient> removeAll(String session) {
        removeExpired();
        Session removed = sessions.remove(session);
        if (removed == null) {
            return Map.of();
        }
        removed.readers().forEach(this::release);
        return removed.readers();
    }

    private void removeExpired() {
        Iterator<Session> oldestFirst = sessions.values().iterator();
        while (oldestFirst.hasNext()) {
            Session oldest = oldestFirst.next();
            if (nowMs.getAsLong() - oldest.readMs() < LIFETIME_MS) {
                return;
            }
            oldestFirst.remove();
            oldest.readers().forEach(this::release);
        }
    }

    private void release(ConfigKey key, ListeningClient reader) {
        heap.count(reader.client().user(), -bytes(key, reader));
    }

    private static long bytes(ConfigKey key, ListeningClient reader) {
        return READER_BYTES
                + key.bytes()
                + Budget.bytes(reader.app(), reader.client().process());
    }
}
