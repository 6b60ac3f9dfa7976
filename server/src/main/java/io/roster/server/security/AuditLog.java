// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security;

import com.google.common.collect.EvictingQueue;
import com.google.common.collect.Lists;
import io.roster.server.client.ClientNetwork;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The audit log: one line for each refused call and each change by an operator. It has its own logger name, so that it
 * can be written to a separate file. It contains no secrets. Each part of a line is escaped and has a limited length.
 * Thread: any.
 */
public final class AuditLog {

    /** The name of the logger. */
    public static final String LOGGER = "io.roster.audit";

    private static final Logger log = LoggerFactory.getLogger(LOGGER);

    private static final int MAX_LENGTH = 256;

    /** The events of each kind that operators can list; about 1 KB each. */
    private static final int KEPT = 500;

    /** Guarded by itself, as {@link #refused}. An attack must not push the changes of operators out. */
    private final Queue<AuditEvent> done = EvictingQueue.create(KEPT);

    private final Queue<AuditEvent> refused = EvictingQueue.create(KEPT);

    private final LongAdder refusals = new LongAdder();

    AuditLog() {}

    long refusals() {
        return refusals.sum();
    }

    private static void keep(Queue<AuditEvent> events, AuditEvent event) {
        synchronized (events) {
            events.add(event);
        }
    }

    /** The last events, the newest first. */
    List<AuditEvent> recent() {
        List<AuditEvent> all = new ArrayList<>();
        for (Queue<AuditEvent> events : List.of(done, refused)) {
            synchronized (events) {
                all.addAll(events);
            }
        }
        all.sort(Comparator.comparingLong(AuditEvent::atMs));
        return Lists.reverse(all);
    }

    /**
     * Records a refused call. The program limits such lines for each network.
     *
     * @param from the address of the caller, with or without the port
     */
    void refused(String caller, String from, String action, String on, String reason) {
        AuditEvent event = event(caller, from, action, on, reason, true);
        keep(refused, event);
        refusals.increment();
        log.warn(
                ClientNetwork.logMarker(from),
                "REFUSED caller={} from={} action={} on={}: {}",
                event.caller(),
                event.from(),
                event.action(),
                event.on(),
                event.outcome());
    }

    void done(Caller caller, String action, String on, String outcome) {
        done(event(caller.principal().name(), caller.from(), action, on, outcome, false));
    }

    /** Another server has connected to this one. */
    void joined(String member, String from) {
        done(event(member, from, "JoinCluster", "the cluster", "OK", false));
    }

    private void done(AuditEvent event) {
        keep(done, event);
        log.info(
                "OPERATED caller={} from={} action={} on={}: {}",
                event.caller(),
                event.from(),
                event.action(),
                event.on(),
                event.outcome());
    }

    private static AuditEvent event(
            String caller, String from, String action, String on, String outcome, boolean isRefused) {
        return new AuditEvent(
                System.currentTimeMillis(), safe(caller), safe(from), safe(action), safe(on), safe(outcome), isRefused);
    }

    private static String safe(String text) {
        return LogText.of(text, MAX_LENGTH);
    }
}
