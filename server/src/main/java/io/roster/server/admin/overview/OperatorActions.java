// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.overview;

import com.google.common.collect.Iterables;
import io.roster.proto.v1.GetTimelineResponse;
import io.roster.proto.v1.TimelineEvent;
import io.roster.server.admin.api.Sentences;
import io.roster.server.security.audit.AuditEvent;
import io.roster.server.security.audit.AuditKind;
import io.roster.server.security.audit.AuditLog;
import io.roster.server.security.audit.AuditSearch;
import io.roster.server.security.audit.AuditTargets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The latest actions of operators on this server. An open page asks often, so the audit files are read only after
 * a change. Thread: any but an event loop.
 */
final class OperatorActions {

    private static final int MAX_KEPT = 500;

    private final AuditLog audit;

    /** The last search, and the newest operation before it. Guarded by this. */
    private @Nullable AuditSearch searched;

    private @Nullable AuditEvent newest;

    OperatorActions(AuditLog audit) {
        this.audit = audit;
    }

    synchronized GetTimelineResponse since(long sinceMs, Visibility visible) {
        List<AuditEvent> recent = audit.recentOperations();
        // Also if the newest one has left the memory: actions may have gone with it.
        int seen = newest == null ? -1 : recent.indexOf(newest);
        boolean isStale = (seen < 0 && !recent.isEmpty())
                || recent.stream().skip(seen + 1L).anyMatch(OperatorActions::isShown);
        newest = Iterables.getLast(recent, null);
        AuditSearch search = searched;
        if (search == null || isStale || !search.problem().isEmpty()) {
            search = new AuditSearch(
                    sinceMs, new AuditEvent.Position(Long.MAX_VALUE, 0), List.of(), OperatorActions::isShown, MAX_KEPT);
            audit.store().search(AuditKind.CHANGE, search);
            searched = search;
        }
        return GetTimelineResponse.newBuilder()
                .setAuditUnreadable(!search.problem().isEmpty())
                .addAllEvents(search.events().stream()
                        .filter(event -> concerns(event, visible))
                        .map(OperatorActions::message)
                        .toList())
                .build();
    }

    private static boolean isShown(AuditEvent event) {
        return !event.caller().equals(AuditEvent.SERVER)
                && !event.action().equals("JoinCluster")
                && !event.action().endsWith("PersistentInstances")
                && !event.outcome().equals("requested")
                && !isInConfigHistory(event);
    }

    private static boolean isInConfigHistory(AuditEvent event) {
        return event.outcome().equals("OK")
                && AuditTargets.hasRevision(event)
                && (event.action().endsWith("StartRollout") || !event.action().endsWith("Rollout"))
                && !event.action().endsWith("Quota");
    }

    private static boolean concerns(AuditEvent event, Visibility visible) {
        String namespace = AuditTargets.namespaceOf(event);
        return namespace == null || visible.hasNamespace(namespace);
    }

    private static TimelineEvent message(AuditEvent event) {
        TimelineEvent.Builder message = TimelineEvent.newBuilder().setAtMs(event.atMs());
        message.getActionBuilder()
                .setId(event.position().id())
                .setCaller(event.caller())
                .setAction(event.action())
                .setTarget(event.on())
                .setDetail(event.detail())
                .setOutcome(event.outcome())
                .setCodedOutcome(Sentences.encodeAuditOutcome(event.outcome()));
        return message.build();
    }
}
