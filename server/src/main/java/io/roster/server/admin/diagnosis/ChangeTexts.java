// SPDX-FileCopyrightText: The Roster authors
// SPDX-License-Identifier: Apache-2.0
package io.roster.server.admin.diagnosis;

import io.roster.server.client.ClientInfo;
import io.roster.server.core.model.Drain;
import io.roster.server.core.model.Listing;
import io.roster.server.core.model.ServiceName;
import io.roster.server.core.state.ChangeReason;
import io.roster.server.core.state.FactChange;
import io.roster.server.core.state.ListChange;
import io.roster.server.security.audit.AuditLog;
import io.roster.server.text.CommonText;
import io.roster.server.text.DiagnosisText;
import io.roster.server.text.ListingText;
import io.roster.server.text.Sentence;
import io.roster.server.text.Template;
import io.roster.server.text.Text;
import java.time.Instant;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/** Says why an instance has entered or left traffic. Thread: any. */
record ChangeTexts(AuditLog audit) {
    /** The audit log has an operator's change within this time. */
    private static final long AUDIT_MS = 2_000;

    Sentence of(InstanceTimeline.Turn turn) {
        InstanceTimeline.Point after = turn.after();
        FactChange.OfInstance cause = turn.cause();
        Listing.Entry entry = after.entry();
        Template direction = after.takesCalls() ? DiagnosisText.ENTERED_TRAFFIC : DiagnosisText.LEFT_TRAFFIC;
        if (cause == null || (entry != null && entry.reason() == Listing.Reason.DRAINED)) {
            return direction.of(of(entry));
        }
        return direction.of(Sentence.concat(
                of(cause.reason(), after.takesCalls(), cause.clientId(), cause.app()),
                cause.reason() == ChangeReason.OVERRIDDEN ? operator(turn.service(), after.atMs()) : ""));
    }

    /** A change of the whole list, of which the facts are not known any more. */
    static Sentence of(ListChange change) {
        ClientInfo client = change.client();
        Template direction = change.after() == null ? DiagnosisText.LEFT_LIST : DiagnosisText.ENTERED_LIST;
        return direction.of(
                of(change.reason(), change.before() == null, change.clientId(), client == null ? "" : client.app()));
    }

    /** The reason for an entry of a list, or for its absence. */
    static Sentence of(Listing.@Nullable Entry entry) {
        if (entry == null) {
            return ListingText.ABSENT.of();
        }
        return switch (entry.reason()) {
            case SHADOWED -> ListingText.SHADOWED.of();
            case DRAINED -> of(entry.facts().drains().get(0));
            case DISABLED_BY_OVERRIDE -> ListingText.DISABLED_BY_OVERRIDE.of();
            case DISABLED -> ListingText.REGISTERED_DISABLED.of();
            case OTHER_VIP -> ListingText.OTHER_VIP.of();
            case RESERVE -> ListingText.RESERVE.of();
            case OTHER_CLUSTER -> ListingText.OTHER_CLUSTER.of();
            case OTHER_METADATA -> ListingText.OTHER_METADATA.of();
            case NO_PORT, HOST_NAME, INVALID_HOST, LINK_LOCAL, BESIDE_ALIAS ->
                ListingText.LEFT_OUT.of(ofUnrepresentable(entry.reason()));
            case OTHER_ZONE -> ListingText.OTHER_ZONE.of();
            case UNHEALTHY -> ListingText.UNPROTECTED.of();
            case ZERO_WEIGHT -> ListingText.ZERO_WEIGHT.of();
            case PROTECTED -> ListingText.PROTECTED.of();
            case STARTING, IN_TRAFFIC -> ListingText.IN_TRAFFIC.of();
        };
    }

    /** Why a protocol cannot represent an instance. */
    static Sentence ofUnrepresentable(Listing.Reason reason) {
        return switch (reason) {
            case NO_PORT -> ListingText.NO_PORT.of();
            case HOST_NAME -> ListingText.HOST_NAME.of();
            case INVALID_HOST -> ListingText.INVALID_HOST.of();
            case LINK_LOCAL -> ListingText.LINK_LOCAL.of();
            case BESIDE_ALIAS -> ListingText.BESIDE_ALIAS.of();
            default -> throw new IllegalStateException(reason + " applies to every protocol");
        };
    }

    static Sentence of(Drain drain) {
        Sentence drained = Sentence.concat(
                drain.isSingle() ? ListingText.DRAINED : CommonText.REMARK.of(ListingText.DRAINED, drain.selector()),
                drain.author().isEmpty() ? "" : ListingText.REQUESTED_BY.of(drain.author()),
                drain.sinceMs() == 0 ? "" : ListingText.IN_FORCE_SINCE.of(Instant.ofEpochMilli(drain.sinceMs())));
        return drain.reason().isEmpty() ? drained : CommonText.DETAIL.of(drained, drain.reason());
    }

    private static Sentence of(ChangeReason reason, boolean isNew, String clientId, String app) {
        Sentence who = CommonText.CLIENT.of(ClientInfo.isAppName(app) ? CommonText.REMARK.of(clientId, app) : clientId);
        return switch (reason) {
            case REGISTERED, SLOW_START ->
                isNew ? DiagnosisText.REGISTERED_BY.of(who) : DiagnosisText.CHANGED_BY.of(who);
            case DEREGISTERED -> DiagnosisText.DEREGISTERED_BY.of(who);
            case LOST -> DiagnosisText.WAS_LOST.of(who);
            case EXPIRED, HEARTBEATS_MISSING -> DiagnosisText.HEARTBEATS_MISSING.of();
            case CRASHED -> DiagnosisText.APPLICATION_CRASHED.of();
            case REPLACED -> DiagnosisText.OTHER_CLIENT_SERVES.of();
            case REMOVED_ELSEWHERE -> DiagnosisText.REMOVED_ELSEWHERE.of();
            case HEARTBEATS_RETURNED -> DiagnosisText.HEARTBEATS_RETURNED.of();
            case CHECK_FAILED -> DiagnosisText.CHECK_FAILED.of();
            case CHECK_PASSED -> DiagnosisText.CHECK_PASSED.of();
            case OVERRIDDEN -> DiagnosisText.OVERRIDDEN.of();
        };
    }

    private Sentence operator(ServiceName service, long changedMs) {
        return audit.recentOperations().stream()
                .filter(event -> event.on().equals(service.toString()) && Math.abs(event.atMs() - changedMs) < AUDIT_MS)
                .min(Comparator.comparingLong(event -> Math.abs(event.atMs() - changedMs)))
                .map(event -> DiagnosisText.OPERATOR_FROM.of(event.caller(), Text.host(event.from())))
                .orElse(Sentence.EMPTY);
    }
}
