// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.diagnosis;

import io.roster.server.admin.api.AdminContext;
import io.roster.server.client.ClientInfo;
import io.roster.server.core.model.Drain;
import io.roster.server.core.model.Listing;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.ChangeReason;
import io.roster.server.core.state.FactChange;
import io.roster.server.core.state.ListChange;
import io.roster.server.text.Text;
import java.time.Instant;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/** Says why an instance has entered or left traffic. Thread: any. */
record ChangeTexts(AdminContext context) {
    /** The audit log has an operator's change within this time. */
    private static final long AUDIT_MS = 2_000;

    String of(InstanceTimeline.Turn turn) {
        InstanceTimeline.Point after = turn.after();
        FactChange.OfInstance cause = turn.cause();
        Listing.Entry entry = after.entry();
        if (cause == null || (entry != null && entry.reason() == Listing.Reason.DRAINED)) {
            return direction(after.takesCalls()) + of(entry);
        }
        return direction(after.takesCalls())
                + of(cause.reason(), after.takesCalls(), cause.clientId(), cause.app())
                + (cause.reason() == ChangeReason.OVERRIDDEN ? operator(turn.service(), after.atMs()) : "");
    }

    /** A change of the whole list, of which the facts are not known any more. */
    static String of(ListChange change) {
        ClientInfo client = change.client();
        return (change.after() == null ? "the instance left the list: " : "the instance was listed: ")
                + of(change.reason(), change.before() == null, change.clientId(), client == null ? "" : client.app());
    }

    /** The reason for an entry of a list, or for its absence. */
    static String of(Listing.@Nullable Entry entry) {
        if (entry == null) {
            return "it is neither registered nor inherited";
        }
        return switch (entry.reason()) {
            case SHADOWED -> "a nearer namespace has instances of its own";
            case DRAINED -> of(entry.facts().drains().get(0));
            case DISABLED_BY_OVERRIDE -> "an override disables it";
            case DISABLED -> "its client has registered it as disabled";
            case RESERVE -> "it is a reserve: listed only while no other instance is healthy";
            case OTHER_CLUSTER -> "the consumer asks for other clusters";
            case OTHER_ZONE -> "the consumer gets only its own zone";
            case UNHEALTHY -> "it is unhealthy, and no protection threshold applies";
            case ZERO_WEIGHT -> "its weight is 0";
            case PROTECTED -> "it is unhealthy, but the protection threshold applies";
            case STARTING, IN_TRAFFIC -> "nothing keeps it from this consumer";
        };
    }

    static String of(Drain drain) {
        return "it is drained" + (drain.isSingle() ? "" : " (" + drain.selector() + ')')
                + (drain.author().isEmpty() ? "" : ", requested by " + drain.author())
                + (drain.sinceMs() == 0 ? "" : ", in force since " + Instant.ofEpochMilli(drain.sinceMs()))
                + (drain.reason().isEmpty() ? "" : ": " + drain.reason());
    }

    private static String of(ChangeReason reason, boolean isNew, String clientId, String app) {
        String who = "client " + clientId + (ClientInfo.isAppName(app) ? " (" + app + ')' : "");
        return switch (reason) {
            case REGISTERED, SLOW_START -> (isNew ? "registered by " : "changed by ") + who;
            case DEREGISTERED -> "deregistered by " + who;
            case LOST -> who + " was lost";
            case EXPIRED, HEARTBEATS_MISSING -> "its heartbeats were missing";
            case CRASHED -> "its program has crashed";
            case REPLACED -> "another client serves the address";
            case REMOVED_ELSEWHERE -> "removed by another server";
            case HEARTBEATS_RETURNED -> "its heartbeats have returned";
            case CHECK_FAILED -> "its health check fails";
            case CHECK_PASSED -> "its health check passes";
            case OVERRIDDEN -> "changed by an operator";
        };
    }

    private static String direction(boolean takesCalls) {
        return takesCalls ? "the instance came into traffic: " : "the instance left traffic: ";
    }

    private String operator(ServiceName service, long changedMs) {
        return context.access().audit().recentOperations().stream()
                .filter(event -> event.on().equals(service.toString()) && Math.abs(event.atMs() - changedMs) < AUDIT_MS)
                .min(Comparator.comparingLong(event -> Math.abs(event.atMs() - changedMs)))
                .map(event -> " (" + event.caller() + " from " + Text.host(event.from()) + ')')
                .orElse("");
    }
}
