// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.diagnosis;

import io.roster.server.core.model.Instance;
import io.roster.server.core.model.InstanceKey;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.ListChange;
import io.roster.server.core.state.Registry;
import io.roster.server.core.state.ServiceHistory;
import io.roster.server.outcome.RegistryException;
import io.roster.server.security.AccessControl;
import io.roster.server.security.AuditEvent;
import io.roster.server.security.Caller;
import io.roster.server.security.Role;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * What has happened lately. Each method authorizes its caller first; a refusal is thrown as a {@link RegistryException}.
 * Thread: any; no method blocks.
 */
public final class HistoryOperations {

    private final Registry registry;
    private final AccessControl access;

    public HistoryOperations(Registry registry, AccessControl access) {
        this.registry = registry;
        this.access = access;
    }

    /** The recent changes of the list of a service, the newest first. */
    public CompletableFuture<ServiceHistory> changes(Caller caller, ServiceName service) {
        access.authorize(caller, Role.OPERATE, service, "ListChanges");
        return registry.histories().of(service);
    }

    /**
     * The list of a service as consumers saw it at an earlier time. Fails with FAILED_PRECONDITION if it is not known any more.
     *
     * @param atMs wall clock, milliseconds since 1970
     */
    public CompletableFuture<List<Instance>> listAt(Caller caller, ServiceName service, long atMs) {
        access.authorize(caller, Role.OPERATE, service, "ListInstancesAt");
        // Read first: a later change is then undone although the list does not contain it, which has no effect.
        List<Instance> now = List.copyOf(registry.snapshot(service).all().instances());
        return registry.histories().of(service).thenApply(history -> {
            if (atMs < history.knownSinceMs()) {
                throw RegistryException.precondition("at_ms: " + Instant.ofEpochMilli(atMs) + " (expected: not before "
                        + Instant.ofEpochMilli(history.knownSinceMs())
                        + "; earlier changes are not known any more)");
            }
            return undo(now, history.changes(), atMs);
        });
    }

    private static List<Instance> undo(List<Instance> now, List<ListChange> newestFirst, long atMs) {
        Map<InstanceKey, Instance> list = new TreeMap<>();
        now.forEach(instance -> list.put(instance.key(), instance));
        for (ListChange change : newestFirst) {
            if (change.atMs() <= atMs) {
                break;
            }
            Instance before = change.before();
            if (before == null) {
                list.remove(change.key());
            } else {
                list.put(change.key(), before);
            }
        }
        return List.copyOf(list.values());
    }

    /** The last changes by operators and the last refused calls, the newest first. */
    public List<AuditEvent> auditEvents(Caller caller) {
        access.authorizeAll(caller, Role.OPERATE, "ListAuditEvents");
        return access.recentEvents();
    }
}
