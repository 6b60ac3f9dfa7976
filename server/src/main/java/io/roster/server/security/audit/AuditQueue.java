// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.audit;

import io.roster.server.core.model.Budget;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** The events of one budget that are not on disk. Guarded by its own lock; thread: any. */
final class AuditQueue {

    /** About 10,000 ordinary events of one caller. Those of others still fit then. */
    private static final int MAX_BYTES = 4 << 20;

    private final Deque<AuditEvent> events = new ArrayDeque<>();
    private final Budget memory =
            new Budget("bytes of audit events", (long) (MAX_BYTES / Budget.MOST), Budget.MOST, "repair the disk");
    private long lost;
    private long lostSinceMs;

    /** Adds an event. Returns false, and counts it as lost, if its caller has used up its share. */
    synchronized boolean offer(AuditEvent event) {
        if (memory.fits(event.caller(), 1)) {
            add(event);
            return true;
        }
        if (lost++ == 0) {
            lostSinceMs = event.atMs();
        }
        return false;
    }

    /** Adds an event, and drops the oldest ones beyond a count. */
    synchronized void addEvicting(AuditEvent event, int maxCount) {
        add(event);
        removeOldest(events.size() - maxCount);
    }

    /** Adds an event that reports the losses since the last such event. Returns false if there were none. */
    synchronized boolean addGap(AuditKind kind, AuditEvent.Position position) {
        if (lost == 0) {
            return false;
        }
        String outcome = lost + " events were lost since " + Instant.ofEpochMilli(lostSinceMs);
        add(new AuditEvent(position, kind, AuditEvent.SERVER, "", "EventsLost", "the audit log", "", outcome));
        lost = 0;
        return true;
    }

    synchronized List<AuditEvent> events() {
        return List.copyOf(events);
    }

    synchronized boolean isEmpty() {
        return events.isEmpty();
    }

    synchronized void removeOldest(int count) {
        for (int i = 0; i < count; i++) {
            AuditEvent removed = events.remove();
            memory.count(removed.caller(), -removed.bytes());
        }
    }

    private void add(AuditEvent event) {
        events.add(event);
        memory.count(event.caller(), event.bytes());
    }
}
