// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.security.audit;

import com.google.common.base.Ticker;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.EvictingQueue;
import io.roster.server.client.ClientNetwork;
import io.roster.server.outcome.Futures;
import io.roster.server.security.principal.Caller;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The audit log: changes, accesses and denied calls. Operators' changes and denials also go to a logger. Callers must
 * pass no contents, passwords or tokens. Each field is escaped and has a limited length. Only what took effect uses the
 * budget of its kind; everything else uses that of denials. Thread: any; does not block.
 */
public final class AuditLog {

    /** The name of the logger. */
    public static final String LOGGER = "io.roster.audit";

    /** The action of a backup over the network. */
    public static final String BACKUP = "Backup";

    private static final Logger log = LoggerFactory.getLogger(LOGGER);

    private static final String OK = "OK";

    /** A stream can last for months, so its bound is for this time. */
    private static final Duration RENEWAL = Duration.ofMinutes(1);

    private static final int MAX_REQUESTS = 10_000;

    private static final int RECENT_OPERATIONS = 500;

    private final AuditStore store;

    /** Guarded by itself. */
    private final Queue<AuditEvent> operations = EvictingQueue.create(RECENT_OPERATIONS);

    private final LongAdder refusals = new LongAdder();

    /** By the identity of the caller: each request and each stream has an object of its own. */
    private final Cache<Caller, AuditRequest> requests;

    public AuditLog() {
        this(Ticker.systemTicker(), System::currentTimeMillis);
    }

    /** @param wallMs gives the events their time of day */
    public AuditLog(Ticker clock, LongSupplier wallMs) {
        this.store = new AuditStore(wallMs);
        this.requests = CacheBuilder.newBuilder()
                .weakKeys()
                .maximumSize(MAX_REQUESTS)
                .expireAfterWrite(RENEWAL)
                .ticker(clock)
                .build();
    }

    public AuditStore store() {
        return store;
    }

    /** The outcome of a future: OK, or the reason of its failure. */
    public static String outcome(@Nullable Throwable failure) {
        return failure == null ? OK : String.valueOf(Futures.cause(failure).getMessage());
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

    /** Records and logs a change of which some parts may have failed, while the others took effect. */
    public void operatedInParts(Caller caller, String action, String on, String outcome) {
        logOperation(request(caller).record(AuditKind.CHANGE, AuditBudget.CHANGES, action, on, List.of(), outcome));
    }

    /** Records a change that the server has made by itself. */
    public void changedByServer(String action, String on, List<String> details) {
        record(AuditKind.CHANGE, new AuditRequest(store, AuditEvent.SERVER, ""), action, on, details, OK);
    }

    /** Records and logs a step of a backup. Data may have left also if it fails. */
    public void backedUp(Caller caller, String outcome) {
        logOperation(
                request(caller).record(AuditKind.ACCESS, AuditBudget.ACCESS, BACKUP, "the server", List.of(), outcome));
    }

    /** Records an export of configurations. */
    public void exported(Caller caller, String action, List<String> names, String outcome) {
        String on = "export of " + names.size() + " configurations";
        request(caller).record(AuditKind.ACCESS, budget(AuditBudget.EXPORTS, outcome), action, on, names, outcome);
    }

    /** Records a login, which has no caller yet. */
    public void accessed(String caller, String from, String action, String on, String outcome) {
        record(AuditKind.ACCESS, new AuditRequest(store, caller, from), action, on, List.of(), outcome);
    }

    /** Records an event without logging it, and returns it without its details. */
    public AuditEvent record(
            AuditKind kind, Caller caller, String action, String on, List<String> details, String outcome) {
        return record(kind, request(caller), action, on, details, outcome);
    }

    private static AuditEvent record(
            AuditKind kind, AuditRequest request, String action, String on, List<String> details, String outcome) {
        return request.record(kind, budget(AuditBudget.of(kind), outcome), action, on, details, outcome);
    }

    private static AuditBudget budget(AuditBudget ofSuccess, String outcome) {
        return outcome.equals(OK) ? ofSuccess : AuditBudget.DENIED;
    }

    private AuditRequest request(Caller caller) {
        // Guava's computeIfAbsent takes a lock even if the entry is there.
        AuditRequest known = requests.getIfPresent(caller);
        if (known != null) {
            return known;
        }
        return requests.asMap()
                .computeIfAbsent(
                        caller,
                        first -> new AuditRequest(store, caller.principal().name(), caller.from()));
    }

    public long refusals() {
        return refusals.sum();
    }

    /** Records a refused call. The program limits such lines for each network. */
    public void refused(Caller caller, String action, String on, String reason) {
        logRefusal(record(AuditKind.DENIED, caller, action, on, List.of(), reason));
    }

    /**
     * The same for a request that has no caller, since its credentials are not valid.
     *
     * @param from the address of the caller, with or without the port
     */
    public void refused(String caller, String from, String action, String on, String reason) {
        logRefusal(record(AuditKind.DENIED, new AuditRequest(store, caller, from), action, on, List.of(), reason));
    }

    private void logRefusal(AuditEvent event) {
        refusals.increment();
        log.warn(
                ClientNetwork.logMarker(event.from()),
                // Fixed text: log filters and alerts match it.
                "REFUSED caller={} from={} action={} on={}: {}",
                event.caller(),
                event.from(),
                event.action(),
                event.on(),
                event.outcome());
    }

    /** Another server has connected to this one. */
    public void joined(String member, String from) {
        logOperation(record(
                AuditKind.CHANGE, new AuditRequest(store, member, from), "JoinCluster", "the cluster", List.of(), OK));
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
}
