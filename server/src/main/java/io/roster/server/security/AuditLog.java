// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security;

import com.google.common.collect.EvictingQueue;
import io.roster.server.client.ClientNetwork;
import io.roster.server.outcome.Futures;
import io.roster.server.security.audit.AuditEvent;
import io.roster.server.security.audit.AuditKind;
import io.roster.server.security.audit.AuditStore;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.StringJoiner;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The audit log: changes, accesses and denied calls. Operators' changes and denials also go to a logger. Callers must
 * pass no contents, passwords or tokens. Each field is escaped and has a limited length. Thread: any; does not block.
 */
public final class AuditLog {

    /** The name of the logger. */
    public static final String LOGGER = "io.roster.audit";

    /** The action of a backup over the network. */
    public static final String BACKUP = "Backup";

    private static final Logger log = LoggerFactory.getLogger(LOGGER);

    private static final int MAX_LENGTH = 256;

    /** Further details continue in another event. */
    private static final int DETAIL_LENGTH = 1_024;

    private static final int RECENT_OPERATIONS = 500;

    private final AuditStore store = new AuditStore(System::currentTimeMillis);

    /** Guarded by itself. */
    private final Queue<AuditEvent> operations = EvictingQueue.create(RECENT_OPERATIONS);

    private final LongAdder refusals = new LongAdder();

    AuditLog() {}

    public AuditStore store() {
        return store;
    }

    /** The outcome of a future: OK, or the reason of its failure. */
    public static String outcome(@Nullable Throwable failure) {
        return failure == null ? "OK" : String.valueOf(Futures.cause(failure).getMessage());
    }

    /** The last changes by operators since the start, from memory. */
    public List<AuditEvent> recentOperations() {
        synchronized (operations) {
            return List.copyOf(operations);
        }
    }

    /**
     * Records and logs a change, once its outcome is known.
     *
     * @param details the affected parts, such as instances
     */
    public void operated(Caller caller, String action, String on, List<String> details, String outcome) {
        logOperation(record(AuditKind.CHANGE, caller, action, on, details, outcome));
    }

    /** Records a change that the server has made by itself. */
    public void changedByServer(String action, String on, List<String> details) {
        record(AuditKind.CHANGE, AuditEvent.SERVER, "", action, on, details, "OK");
    }

    /** Records and logs a step of a backup. */
    public void backedUp(Caller caller, String outcome) {
        logOperation(record(AuditKind.ACCESS, caller, BACKUP, "the server", List.of(), outcome));
    }

    /** Records a login, a logout or another access. */
    public void accessed(String caller, String from, String action, String on, String outcome) {
        record(AuditKind.ACCESS, caller, from, action, on, List.of(), outcome);
    }

    /** Records an event without logging it, and returns it. */
    public AuditEvent record(
            AuditKind kind, Caller caller, String action, String on, List<String> details, String outcome) {
        return record(kind, caller.principal().name(), caller.from(), action, on, details, outcome);
    }

    private AuditEvent record(
            AuditKind kind,
            String caller,
            String from,
            String action,
            String on,
            List<String> details,
            String outcome) {
        Iterator<String> rest = details.iterator();
        AuditEvent event;
        do {
            StringJoiner detail = new StringJoiner(", ");
            while (rest.hasNext() && detail.length() < DETAIL_LENGTH) {
                detail.add(LogText.of(rest.next(), DETAIL_LENGTH));
            }
            event = new AuditEvent(
                    store.nextPosition(),
                    kind,
                    safe(caller),
                    safe(from),
                    safe(action),
                    safe(on),
                    detail.toString(),
                    safe(outcome));
            store.add(event);
        } while (rest.hasNext());
        return event;
    }

    long refusals() {
        return refusals.sum();
    }

    /**
     * Records a refused call. The program limits such lines for each network.
     *
     * @param from the address of the caller, with or without the port
     */
    void refused(String caller, String from, String action, String on, String reason) {
        AuditEvent event = record(AuditKind.DENIED, caller, from, action, on, List.of(), reason);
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

    /** Another server has connected to this one. */
    void joined(String member, String from) {
        logOperation(record(AuditKind.CHANGE, member, from, "JoinCluster", "the cluster", List.of(), "OK"));
    }

    private void logOperation(AuditEvent event) {
        synchronized (operations) {
            operations.add(event);
        }
        log.info(
                "OPERATED caller={} from={} action={} on={}: {}",
                event.caller(),
                event.from(),
                event.action(),
                event.on(),
                event.outcome());
    }

    private static String safe(String text) {
        return LogText.of(text, MAX_LENGTH);
    }
}
